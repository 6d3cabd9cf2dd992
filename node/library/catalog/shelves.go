package catalog

import (
	"cmp"
	"iter"

	"malla/cluster/state"
)

// An Order is a sort order for which the catalog has an index. Equal entries are sorted by title.
type Order int

// The orders.
const (
	ByTitle Order = iota
	ByAdded
	ByYear
	ByDuration
	BySize
	ByRecorded // for home videos
	orders     // their number
)

// Compare compares two entries.
func (o Order) Compare(a, b *Entry) (n int) {
	switch o {
	case ByAdded:
		n = cmp.Compare(a.added, b.added)
	case ByYear:
		n = cmp.Compare(a.Year, b.Year)
	case ByDuration:
		n = cmp.Compare(a.main.Duration, b.main.Duration)
	case BySize:
		n = cmp.Compare(a.main.Size, b.main.Size)
	case ByRecorded:
		n = cmp.Compare(a.main.recorded, b.main.recorded)
	}
	switch {
	case n != 0:
		return n
	case a.sortKey != b.sortKey:
		return cmp.Compare(a.sortKey, b.sortKey)
	case a.Year != b.Year:
		return cmp.Compare(a.Year, b.Year)
	case a.Owner != b.Owner:
		return cmp.Compare(a.Owner, b.Owner)
	case a.Kind != b.Kind: // a series comes before its episodes
		return cmp.Compare(b.Kind, a.Kind)
	case a.number != b.number:
		return cmp.Compare(a.number, b.number)
	}
	return cmp.Or(cmp.Compare(a.main.name, b.main.name), cmp.Compare(a.main.ID, b.main.ID))
}

type shelfKey struct {
	owner state.UserID
	kind  string
}

// A shelf holds one owner's entries of one kind, in each order. A nil shelf is empty.
type shelf [orders]entryTree

// copy returns a shelf that can be modified without affecting s.
func (s *shelf) copy() *shelf {
	next := new(shelf)
	for o := range orders {
		if s != nil {
			next[o] = copyTree(s[o])
			continue
		}
		next[o] = newEntryTree(o)
	}
	return next
}

func (s *shelf) add(e *Entry) {
	for _, tree := range s {
		tree.Set(e)
	}
}

func (s *shelf) remove(e *Entry) {
	for _, tree := range s {
		tree.Delete(e)
	}
}

func (s *shelf) len() int {
	if s == nil {
		return 0
	}
	return s[ByTitle].Len()
}

// A Sort is an order with a direction.
type Sort struct {
	Order
	Backward bool
}

// Compare compares two entries.
func (by Sort) Compare(a, b *Entry) int {
	if by.Backward {
		a, b = b, a
	}
	return by.Order.Compare(a, b)
}

// all yields the entries of a shelf that is not nil.
func (s *shelf) all(by Sort) iter.Seq[*Entry] {
	if by.Backward {
		return s[by.Order].Reverse
	}
	return s[by.Order].Scan
}
