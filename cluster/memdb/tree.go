package memdb

import (
	"encoding/binary"
	"sort"
	"strings"
	"sync"

	"github.com/tidwall/btree"
)

// trees is an in-memory [Store] with one B-tree per index. Copies share unchanged nodes.
type trees struct {
	by       []tree
	counters map[string]*btree.Map[string, int64] // counter name -> key -> value
}

// NewTrees returns an empty store with that many indexes and those counters.
func NewTrees(indexes int, counts []string) Store {
	all := trees{make([]tree, indexes), make(map[string]*btree.Map[string, int64], len(counts))}
	for i := range all.by {
		all.by[i] = newTree(i)
	}
	for _, name := range counts {
		all.counters[name] = btree.NewMap[string, int64](degree)
	}
	return all
}

func (t trees) Copy() Store {
	next := trees{make([]tree, len(t.by)), make(map[string]*btree.Map[string, int64], len(t.counters))}
	for i, x := range t.by {
		next.by[i] = tree{x.Copy(), x.indexNumber, x.lastSet}
	}
	for name, x := range t.counters {
		next.counters[name] = x.Copy()
	}
	return next
}

func (t trees) Get(index int, k string) *Row {
	wanted := searchKeys.Get().(*searchKey)
	defer searchKeys.Put(wanted)
	x, _ := t.by[index].Get(wanted.slot(k))
	return x.Row
}

func (t trees) Ascend(index int, from, end string, step func(*Row) bool) {
	// Compare the first rows with end. For longer ranges it is cheaper to look up the end once.
	const compared = 24
	first, beyond := searchKeys.Get().(*searchKey), searchKeys.Get().(*searchKey)
	defer searchKeys.Put(first)
	defer searchKeys.Put(beyond)
	tree, stop, steps := t.by[index], beyond.slot(end), 0
	var last *Row
	tree.Ascend(first.slot(from), func(x Slot) bool {
		if steps++; end != "" && steps <= compared && !tree.Less(x, stop) {
			return false
		}
		if steps == compared {
			last = tree.first(end)
		}
		return x.Row != last && step(x.Row)
	})
}

func (t trees) Descend(index int, before, prefix string, step func(*Row) bool) {
	tree := t.by[index]
	if before == "" {
		end := tree.last(prefix)
		tree.Reverse(func(x Slot) bool { return x.Row != end && step(x.Row) })
		return
	}
	first, end := tree.last(before), tree.last(prefix)
	if first == nil || first == end || !strings.HasPrefix(first.Key(index), prefix) {
		return
	}
	tree.Descend(tree.slot(first), func(x Slot) bool { return x.Row != end && step(x.Row) })
}

func (t trees) Walk(index int, from string) func() *Row {
	it, begun := t.by[index].Iter(), false
	return func() *Row {
		there := false
		if begun {
			there = it.Next()
		} else {
			there, begun = it.Seek(searchSlot(from)), true
		}
		if !there {
			return nil
		}
		return it.Item().Row
	}
}

func (t trees) Len(index int) int { return t.by[index].Len() }

func (t trees) Skip(index int, from, end string, n int) (last string, passed int) {
	tree := t.by[index]
	at := tree.before(from)
	n = min(n, tree.Len()-at)
	if x, there := tree.GetAt(at + n - 1); there && end != "" && x.Key(index) >= end {
		n = tree.before(end) - at
	}
	if n <= 0 {
		return "", 0
	}
	x, _ := tree.GetAt(at + n - 1)
	return x.Key(index), n
}

func (t trees) Set(to *Row) *Row {
	from, _ := t.by[0].SetHint(t.by[0].slot(to), &t.by[0].lastSet)
	t.move(from.Row, to)
	return from.Row
}

func (t trees) Remove(id string) *Row {
	from, _ := t.by[0].Delete(searchSlot(id))
	t.move(from.Row, nil)
	return from.Row
}

// move replaces one row with another in all trees but the first. Either may be nil.
func (t trees) move(from, to *Row) {
	before := make(cachedKeys, len(t.by))
	if from != nil {
		before = from.row.keys()
	}
	for i, tree := range t.by[1:] {
		if k := before[i+1]; k != "" && k != to.Key(i+1) {
			tree.Delete(searchSlot(k))
		}
		if to.Key(i+1) != "" {
			tree.SetHint(tree.slot(to), &t.by[i+1].lastSet)
		}
	}
}

func (t trees) Count(name, k string) int64 {
	n, _ := t.counters[name].Get(k)
	return n
}

func (t trees) Add(name, k string, n int64) {
	if k == "" {
		return
	}
	before, _ := t.counters[name].Get(k)
	if before+n == 0 {
		t.counters[name].Delete(k)
		return
	}
	t.counters[name].Set(k, before+n)
}

func (t trees) Counts(name, from string, step func(k string, n int64) bool) {
	t.counters[name].Ascend(from, step)
}

// tree holds the rows of a table in the order of one index. It is not generic in the record type,
// because each instantiation would compile thousands of functions.
type tree struct {
	*btree.BTreeG[Slot]
	indexNumber int            // number of its index
	lastSet     btree.PathHint // in many indexes the next row belongs beside the last, which saves building keys
}

// A Slot is an element of a tree. It holds the first bytes of the key, which decide most
// comparisons without the cache miss of loading the row.
type Slot struct {
	head uint64
	*Row
}

// degree limits the size of tree nodes, some of which each write copies.
const degree = 16

func newTree(place int) tree {
	less := func(a, b Slot) bool {
		if a.head != b.head {
			return a.head < b.head
		}
		if k, ok := a.row.(*searchKey); ok {
			return k.compare(b.Row, place) < 0
		}
		if k, ok := b.row.(*searchKey); ok {
			return k.compare(a.Row, place) > 0
		}
		if order := a.row.keyPrefix(place).compare(b.row.keyPrefix(place)); order != 0 {
			return order < 0
		}
		return a.Key(place) < b.Key(place)
	}
	return tree{btree.NewBTreeGOptions(less, btree.Options{Degree: degree, NoLocks: true}), place, btree.PathHint{}}
}

func (t tree) slot(x *Row) Slot { return Slot{head(x.Key(t.indexNumber)), x} }

// searchSlot returns a slot for looking up k.
func searchSlot(k string) Slot { return new(searchKey).slot(k) }

// searchKeys serves the most frequent searches. A list makes thousands of them.
var searchKeys = sync.Pool{New: func() any { return new(searchKey) }}

// slot resets k, and returns a slot for looking up text.
func (k *searchKey) slot(text string) Slot {
	*k = searchKey{text: text, start: keyStartOf(text)}
	k.row = k
	return Slot{head(text), &k.Row}
}

// searchKey is a search key that belongs to no row. It is not safe for concurrent use.
type searchKey struct {
	Row
	text  string
	start KeyStart
	// A tree compares twice to find out that two keys are equal.
	last  *Row
	order int // against last
}

func (k *searchKey) Key(int) string { return k.text }

func (k *searchKey) keyPrefix(int) KeyStart { return k.start }

func (k *searchKey) keys() cachedKeys { return cachedKeys{k.text} }

// compare compares k with the key of a row.
func (k *searchKey) compare(x *Row, index int) int {
	if x == k.last {
		return k.order
	}
	start := x.row.keyPrefix(index)
	if order := k.start.compare(start); order != 0 {
		return order
	}
	if start.First != "" && k.start.First != "" && len(k.start.Rest) < len(start.Rest) {
		return -1 // a search key is often a prefix of many keys
	}
	k.last, k.order = x, strings.Compare(k.text, x.Key(index))
	return k.order
}

const headSize = 8

// head returns the first bytes of a key as a number with the same sort order.
func head(k string) uint64 {
	var first [headSize]byte
	copy(first[:], k)
	return binary.BigEndian.Uint64(first[:])
}

// first returns the first row whose key is at least k. It returns nil if there is none or if k is
// empty.
func (t tree) first(k string) (found *Row) {
	if k != "" {
		t.Ascend(searchSlot(k), func(x Slot) bool {
			found = x.Row
			return false
		})
	}
	return found
}

// last returns the last row whose key is less than k, or nil.
func (t tree) last(k string) (found *Row) {
	if k != "" {
		t.Descend(searchSlot(k), func(x Slot) bool {
			if x.Key(t.indexNumber) == k {
				return true
			}
			found = x.Row
			return false
		})
	}
	return found
}

// before returns the number of rows whose key is less than k.
func (t tree) before(k string) int {
	h := head(k)
	return sort.Search(t.Len(), func(i int) bool {
		x, _ := t.GetAt(i)
		return x.head > h || x.head == h && x.Key(t.indexNumber) >= k
	})
}
