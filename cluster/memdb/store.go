package memdb

// A Store keeps the rows of a table in the order of each index. Indexes are numbered, and "id" is
// 0.
type Store interface {
	Copy() Store // the copy can be modified independently

	Get(index int, k string) *Row                                   // the row with exactly that key, or nil
	Ascend(index int, from, end string, step func(*Row) bool)       // ascends over [from, end); an empty end is unbounded
	Descend(index int, before, prefix string, step func(*Row) bool) // descends from the last key below before (if empty, the last key) while keys have prefix
	Walk(index int, from string) func() *Row                        // returns an ascending iterator, which returns nil at the end
	Len(index int) int

	// Skip skips at most n rows in [from, end), and returns the last key skipped and the number of
	// rows. It may skip fewer, or none, if it would have to count them one by one.
	Skip(index int, from, end string, n int) (last string, passed int)

	BulkLoad(by [][]Slot, long []bool) // the store must be empty: see [Load]
	Set(x *Row) (old *Row)             // replaces the row with the same ID, if any
	Remove(id string) (old *Row)       // returns nil if there is no such row

	Count(name, k string) int64
	Add(name, k string, n int64)
	Counts(name, from string, step func(k string, n int64) bool) // visits the non-zero counters
}
