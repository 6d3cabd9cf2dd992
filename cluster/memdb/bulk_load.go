package memdb

import (
	"cmp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/btree"
)

// This file bulk-loads records into empty tables, as when a node starts. Rows are prepared on
// all processors, and all trees are built concurrently from sorted rows instead of by single
// inserts.

// A Load holds records that are prepared for loading into an empty table.
type Load struct {
	by       [][]Slot                    // per index: its rows, in ID order
	longKeys []bool                      // per index: whether some keys are longer than eight bytes
	sums     map[string]map[string]int64 // counter name -> key -> amount
}

func newTableLoad(indexes int) *Load {
	return &Load{by: make([][]Slot, indexes), longKeys: make([]bool, indexes), sums: map[string]map[string]int64{}}
}

func (f *Load) add(name, k string, n int64) {
	if f.sums[name] == nil {
		f.sums[name] = map[string]int64{}
	}
	if k != "" {
		f.sums[name][k] += n
	}
}

// joinLoads concatenates parts in order.
func joinLoads(parts []*Load) *Load {
	all := newTableLoad(len(parts[0].by))
	for i := range all.by {
		n := 0
		for _, f := range parts {
			n += len(f.by[i])
		}
		all.by[i] = make([]Slot, 0, n)
		for _, f := range parts {
			all.by[i] = append(all.by[i], f.by[i]...)
			all.longKeys[i] = all.longKeys[i] || f.longKeys[i]
			f.by[i] = nil
		}
	}
	for _, f := range parts {
		for name, sums := range f.sums {
			for k, n := range sums {
				all.add(name, k, n)
			}
		}
	}
	return all
}

// PrepareLoad prepares rows from [Table.NewRow] for loading, and takes them over. It calls visit with each record.
// The tables that Prepare reads must be complete in r. Several goroutines may call it at once.
func (tb *Table[T]) PrepareLoad(r Source, recs []*Unpacked[T], visit func(*T)) *Load {
	f := newTableLoad(len(tb.Indexes))
	for i := range f.by {
		f.by[i] = make([]Slot, 0, len(recs))
	}
	for i := range recs {
		read := recs[i]
		recs[i] = nil
		rec := &read.Record
		if tb.Prepare != nil {
			tb.Prepare(rec, r)
		}
		var x *Row
		pressed := tb.ShouldPack != nil && tb.ShouldPack(rec)
		if pressed {
			x = tb.packRow(r, rec)
		} else {
			x = read.finalize()
		}
		tb.slots(f, rec, x)
		tb.tally(rec, 1, f.add)
		visit(rec)
		if pressed {
			*read = Unpacked[T]{tb: tb}
			tb.spare.Put(read)
		}
	}
	return f
}

// slots adds a row to each index of f that includes it.
func (tb *Table[T]) slots(f *Load, rec *T, x *Row) {
	order := tb.schema().order
	id := order[0].Key(rec)
	for i, index := range order {
		k := index.Key(rec)
		if k == "" {
			continue
		}
		if i > 0 && len(k) > headSize {
			f.longKeys[i] = true
		}
		first := head(k)
		if !index.Unique && len(k) < headSize {
			first = head(k + id)
		}
		f.by[i] = append(f.by[i], Slot{first, x})
	}
}

// BulkLoad loads all records of the table into r, where the table must be empty.
func (tb *Table[T]) BulkLoad(r Source, stamp uint64, parts []*Load) {
	f := joinLoads(parts)
	all := r.version().writable(tb.Name)
	all.changed = stamp
	all.Store.BulkLoad(f.by, f.longKeys)
	for name, sums := range f.sums {
		for k, n := range sums {
			all.Add(name, k, n)
		}
	}
}

func (t trees) BulkLoad(by [][]Slot, long []bool) {
	var loops sync.WaitGroup
	defer loops.Wait()
	next := make(chan int, len(by))
	for i := range by {
		next <- i
	}
	close(next)
	for range runtime.GOMAXPROCS(0) {
		loops.Go(func() {
			for i := range next {
				sortSlots(by[i], i, long[i])
				t.by[i].bulkLoad(by[i])
				by[i] = nil
			}
		})
	}
}

// sortSlots sorts rows by their keys in an index. It computes each key at most once. If no key is
// long, it computes none, because rows with the same head are already in ID order.
func sortSlots(all []Slot, index int, long bool) {
	type placed struct {
		Slot
		before int
	}
	lines := make([]placed, len(all))
	for i, x := range all {
		lines[i] = placed{x, i}
	}
	slices.SortFunc(lines, func(a, b placed) int {
		if a.head != b.head {
			return cmp.Compare(a.head, b.head)
		}
		return cmp.Compare(a.before, b.before)
	})
	for i, x := range lines {
		all[i] = x.Slot
	}
	for long && len(all) > 0 {
		n := 1
		for n < len(all) && all[n].head == all[0].head {
			n++
		}
		if n > 1 {
			sortSlotsByKey(all[:n], index)
		}
		all = all[n:]
	}
}

// sortSlotsByKey sorts rows with the same head by their full keys.
func sortSlotsByKey(all []Slot, index int) {
	type keyed struct {
		key string
		Slot
	}
	same := make([]keyed, len(all))
	for i, x := range all {
		same[i] = keyed{x.Key(index), x}
	}
	slices.SortFunc(same, func(a, b keyed) int { return strings.Compare(a.key, b.key) })
	for i, x := range same {
		all[i] = x.Slot
	}
}

// bulkLoad loads sorted rows. Inserting them in order would split each full tree node and leave it half
// empty forever. So every other row is inserted in a second pass, into the space that is left. Each
// node then has degree*2-2 rows, which fills its allocation, and the next row is in its parent.
func (t tree) bulkLoad(all []Slot) {
	const each = 2*degree - 1
	numbered := func(i int) Slot { return Slot{uint64(i), all[i].Row} } // avoids computing keys
	for i := range all {
		if i%each%2 == 0 {
			t.Load(numbered(i))
		}
	}
	var hint btree.PathHint
	for i := range all {
		if i%each%2 == 1 {
			t.SetHint(numbered(i), &hint)
		}
	}
	t.WalkMut(func(some []Slot) bool {
		for i := range some {
			some[i].head = all[some[i].head].head
		}
		return true
	})
}
