package memdb

import "strings"

// Get returns the record with the given key, or nil. If several have the key, it returns the one
// with the lowest ID.
func (tb *Table[T]) Get(r Source, index string, k string) *T {
	if tb.Indexes[index].Unique {
		all := tb.rows(r)
		if x := all.Get(all.indexNumbers[index], k); x != nil {
			return tb.recordOf(x)
		}
		return nil
	}
	for rec := range tb.Each(r, index, k) {
		return rec
	}
	return nil
}

// Each yields the records whose key begins with prefix, in order.
func (tb *Table[T]) Each(r Source, index string, prefix string) func(yield func(*T) bool) {
	return tb.From(r, index, prefix, prefix)
}

// From yields the records with keys from k on that begin with prefix, in order. k must begin with
// prefix.
func (tb *Table[T]) From(r Source, index string, prefix, k string) func(yield func(*T) bool) {
	return func(yield func(*T) bool) {
		if !strings.HasPrefix(k, prefix) {
			panic("key without its prefix") // a bug in the caller: the range could include unrelated records
		}
		all := tb.rows(r)
		all.Ascend(all.indexNumbers[index], k, PrefixEnd(prefix), func(x *Row) bool { return yield(tb.recordOf(x)) })
	}
}

// EachBackward is like Each, in reverse order.
func (tb *Table[T]) EachBackward(r Source, index string, prefix string) func(yield func(*T) bool) {
	return func(yield func(*T) bool) {
		all := tb.rows(r)
		all.Descend(all.indexNumbers[index], PrefixEnd(prefix), prefix, func(x *Row) bool { return yield(tb.recordOf(x)) })
	}
}

// A Range selects records from one index of a table.
type Range[T any] struct {
	Index, Prefix string        // index name and key prefix
	Filter        func(*T) bool // nil matches all. Keys are computed only for matches
}

// step adapts a callback for records to one for the store's rows. place is the number of the index.
func (tb *Table[T]) step(w Range[T], place int, step func(key string, rec *T) bool) func(*Row) bool {
	return func(x *Row) bool {
		rec := tb.recordOf(x)
		return w.Filter != nil && !w.Filter(rec) || step(x.Key(place), rec)
	}
}

// Walk calls step with the records whose key is at least k, in order.
func (tb *Table[T]) Walk(r Source, w Range[T], k string, step func(key string, rec *T) bool) {
	all := tb.rows(r)
	place := all.indexNumbers[w.Index]
	all.Ascend(place, k, PrefixEnd(w.Prefix), tb.step(w, place, step))
}

// WalkBack calls step with the records whose key is less than k, in reverse order. An empty k
// starts at the end.
func (tb *Table[T]) WalkBack(r Source, w Range[T], k string, step func(key string, rec *T) bool) {
	all := tb.rows(r)
	place := all.indexNumbers[w.Index]
	all.Descend(place, k, w.Prefix, tb.step(w, place, step))
}

// Groups yields the distinct values of the first parts string components that follow prefix in an
// index, in order. It starts after the keys that continue with after, and visits one record per
// group.
func (tb *Table[T]) Groups(r Source, index string, prefix, after string, parts int) func(yield func([]string) bool) {
	return func(yield func([]string) bool) {
		all := tb.rows(r)
		place, k := all.indexNumbers[index], prefix
		if after != "" {
			k = PrefixEnd(prefix + after)
		}
		first := func() (at string) {
			if k == "" {
				return ""
			}
			all.Ascend(place, k, PrefixEnd(prefix), func(x *Row) bool {
				at = x.Key(place)
				return false
			})
			return at
		}
		for at := first(); at != ""; at = first() {
			rest := at[len(prefix):]
			names, length := make([]string, parts), len(prefix)
			for i := range names {
				names[i], rest, _ = strings.Cut(rest, "\x00")
				length += len(names[i]) + 1
			}
			if !yield(names) {
				return
			}
			k = PrefixEnd(at[:length])
		}
	}
}

// Seek returns an iterator over an index that starts at the first key that is at least k. It
// returns nil at the end.
func (tb *Table[T]) Seek(r Source, index string, k string) (next func() *T) {
	all := tb.rows(r)
	lines := all.Walk(all.indexNumbers[index], k)
	return func() *T {
		if x := lines(); x != nil {
			return tb.recordOf(x)
		}
		return nil
	}
}

// Count returns the value of the named counter for key k.
func (tb *Table[T]) Count(r Source, name string, k string) int {
	return int(tb.Sum(r, name, k))
}

// Sum returns the value of the named sum for key k.
func (tb *Table[T]) Sum(r Source, name string, k string) int64 {
	return tb.rows(r).Store.Count(name, k)
}

// Total returns the named sum over all keys.
func (tb *Table[T]) Total(r Source, name string) (all int64) {
	tb.rows(r).Counts(name, "", func(_ string, n int64) bool {
		all += n
		return true
	})
	return all
}

// EachCount calls step with the keys of a counter from k on and their values, in order. It leaves out zeros.
func (tb *Table[T]) EachCount(r Source, name, k string, step func(k string, n int64) bool) {
	tb.rows(r).Counts(name, k, step)
}

// Len returns the number of records.
func (tb *Table[T]) Len(r Source) int { return tb.rows(r).Len(0) }

// IndexLen returns the number of records in an index.
func (tb *Table[T]) IndexLen(r Source, index string) int {
	all := tb.rows(r)
	return all.Len(all.indexNumbers[index])
}

// SkipQuickly is like Skip, but may skip fewer records, or none, if it would have to count them one by one.
func (tb *Table[T]) SkipQuickly(r Source, index, from, end string, n int) (last string, passed int) {
	all := tb.rows(r)
	return all.Skip(all.indexNumbers[index], from, end, n)
}

// Skip skips n records with keys in [from, end), or all of them. An empty end is unbounded. It returns the last
// key skipped and the number of records.
func (tb *Table[T]) Skip(r Source, index, from, end string, n int) (last string, passed int) {
	if last, passed = tb.SkipQuickly(r, index, from, end, n); passed >= n {
		return last, passed
	}
	if passed > 0 {
		from = PrefixEnd(last)
	}
	all := tb.rows(r)
	place := all.indexNumbers[index]
	var x *Row
	all.Ascend(place, from, end, func(next *Row) bool {
		x = next
		passed++
		return passed < n
	})
	if x != nil {
		last = x.Key(place)
	}
	return last, passed
}
