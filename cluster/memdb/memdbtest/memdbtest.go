// Package memdbtest has a reference implementation of [memdb.Store], for tests.
package memdbtest

import (
	"maps"
	"slices"
	"strings"

	"malla/cluster/memdb"
)

// plain is a [memdb.Store] that is right at first sight: a map with the lines of a table, all
// of which are looked at and sorted for every question.
type plain struct {
	lines map[string]*memdb.Row       // by their ids
	sums  map[string]map[string]int64 // name of a count -> key -> amount
}

// NewPlain returns a store to compare others with. It is slow, but simple.
func NewPlain(_ int, counts []string) memdb.Store {
	p := plain{map[string]*memdb.Row{}, map[string]map[string]int64{}}
	for _, name := range counts {
		p.sums[name] = map[string]int64{}
	}
	return p
}

func (p plain) Copy() memdb.Store {
	next := plain{maps.Clone(p.lines), map[string]map[string]int64{}}
	for name, sums := range p.sums {
		next.sums[name] = maps.Clone(sums)
	}
	return next
}

// in are the lines that stand in an index, in order.
func (p plain) in(index int) (all []*memdb.Row) {
	by := map[string]*memdb.Row{}
	for _, x := range p.lines {
		if k := x.Key(index); k != "" {
			by[k] = x
		}
	}
	for _, k := range slices.Sorted(maps.Keys(by)) {
		all = append(all, by[k])
	}
	return all
}

// from are those whose key is at least k.
func (p plain) from(index int, k string) []*memdb.Row {
	return slices.DeleteFunc(p.in(index), func(x *memdb.Row) bool { return x.Key(index) < k })
}

func (p plain) Get(index int, k string) *memdb.Row {
	if all := p.from(index, k); len(all) > 0 && all[0].Key(index) == k {
		return all[0]
	}
	return nil
}

func (p plain) Ascend(index int, from, end string, step func(*memdb.Row) bool) {
	for _, x := range p.from(index, from) {
		if end != "" && x.Key(index) >= end || !step(x) {
			return
		}
	}
}

func (p plain) Descend(index int, before, prefix string, step func(*memdb.Row) bool) {
	for _, x := range slices.Backward(p.in(index)) {
		if before != "" && x.Key(index) >= before {
			continue
		}
		if !strings.HasPrefix(x.Key(index), prefix) || !step(x) {
			return
		}
	}
}

func (p plain) Walk(index int, from string) func() *memdb.Row {
	rest := p.from(index, from)
	return func() (x *memdb.Row) {
		if len(rest) > 0 {
			x, rest = rest[0], rest[1:]
		}
		return x
	}
}

func (p plain) Len(index int) int { return len(p.in(index)) }

// Skip stops at every third line, as a store does that counts only some.
func (p plain) Skip(index int, from, end string, n int) (last string, passed int) {
	var all []string
	p.Ascend(index, from, end, func(x *memdb.Row) bool {
		all = append(all, x.Key(index))
		return len(all) < n
	})
	if passed = min(len(all), max(n, 0)) / 3 * 3; passed > 0 {
		last = all[passed-1]
	}
	return last, passed
}

func (p plain) BulkLoad(by [][]memdb.Slot, _ []bool) {
	for _, x := range by[0] {
		p.Set(x.Row)
	}
}

func (p plain) Set(x *memdb.Row) *memdb.Row {
	old := p.lines[x.Key(0)]
	p.lines[x.Key(0)] = x
	return old
}

func (p plain) Remove(id string) *memdb.Row {
	old := p.lines[id]
	delete(p.lines, id)
	return old
}

func (p plain) Count(name, k string) int64 { return p.sums[name][k] }

func (p plain) Add(name, k string, n int64) {
	if k != "" {
		p.sums[name][k] += n
	}
}

func (p plain) Counts(name, from string, step func(k string, n int64) bool) {
	for _, k := range slices.Sorted(maps.Keys(p.sums[name])) {
		if k >= from && p.sums[name][k] != 0 && !step(k, p.sums[name][k]) {
			return
		}
	}
}
