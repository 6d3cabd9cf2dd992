package catalog

import (
	"cmp"

	"github.com/tidwall/btree"
)

// The trees of a Catalog are behind interfaces. Go compiles all methods of a generic type again in each package that can
// reach it, even through an unexported field. For btree that takes a second, in every package of the API and in each of its tests.

const degree = 16

// A sortedMap is a [btree.Map].
type sortedMap[K cmp.Ordered, V any] interface {
	Get(K) (V, bool)
	Set(K, V) (V, bool)
	Delete(K) (V, bool)
	Len() int
	Scan(yield func(K, V) bool)
}

func newSortedMap[K cmp.Ordered, V any]() sortedMap[K, V] { return btree.NewMap[K, V](degree) }

// copyMap returns a map that can be modified without affecting m.
func copyMap[K cmp.Ordered, V any](m sortedMap[K, V]) sortedMap[K, V] {
	return m.(*btree.Map[K, V]).Copy()
}

// An entryTree is a [btree.BTreeG] of entries.
type entryTree interface {
	Set(*Entry) (*Entry, bool)
	Delete(*Entry) (*Entry, bool)
	Len() int
	Scan(yield func(*Entry) bool)
	Reverse(yield func(*Entry) bool)
}

func newEntryTree(o Order) entryTree {
	return btree.NewBTreeGOptions(func(a, b *Entry) bool { return o.Compare(a, b) < 0 }, btree.Options{Degree: degree, NoLocks: true})
}

// copyTree returns a tree that can be modified without affecting t.
func copyTree(t entryTree) entryTree { return t.(*btree.BTreeG[*Entry]).Copy() }
