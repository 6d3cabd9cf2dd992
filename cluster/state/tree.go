package state

import (
	"encoding/binary"
	"sort"
	"strings"
	"sync"

	"github.com/tidwall/btree"
)

// trees is an in-memory [store] with one B-tree per index. Copies share unchanged nodes.
type trees struct {
	by       []tree
	counters map[string]*btree.Map[string, int64] // counter name -> key -> value
}

func newTrees(indexes int, counts []string) store {
	all := trees{make([]tree, indexes), make(map[string]*btree.Map[string, int64], len(counts))}
	for i := range all.by {
		all.by[i] = newTree(i)
	}
	for _, name := range counts {
		all.counters[name] = btree.NewMap[string, int64](degree)
	}
	return all
}

func (t trees) copy() store {
	next := trees{make([]tree, len(t.by)), make(map[string]*btree.Map[string, int64], len(t.counters))}
	for i, x := range t.by {
		next.by[i] = tree{x.Copy(), x.indexNumber, x.lastSet}
	}
	for name, x := range t.counters {
		next.counters[name] = x.Copy()
	}
	return next
}

func (t trees) get(index int, k string) *rowHandle {
	wanted := searchKeys.Get().(*searchKey)
	defer searchKeys.Put(wanted)
	x, _ := t.by[index].Get(wanted.slot(k))
	return x.rowHandle
}

func (t trees) ascend(index int, from, end string, step func(*rowHandle) bool) {
	// Compare the first rows with end. For longer ranges it is cheaper to look up the end once.
	const compared = 24
	first, beyond := searchKeys.Get().(*searchKey), searchKeys.Get().(*searchKey)
	defer searchKeys.Put(first)
	defer searchKeys.Put(beyond)
	tree, stop, steps := t.by[index], beyond.slot(end), 0
	var last *rowHandle
	tree.Ascend(first.slot(from), func(x slot) bool {
		if steps++; end != "" && steps <= compared && !tree.Less(x, stop) {
			return false
		}
		if steps == compared {
			last = tree.first(end)
		}
		return x.rowHandle != last && step(x.rowHandle)
	})
}

func (t trees) descend(index int, before, prefix string, step func(*rowHandle) bool) {
	tree := t.by[index]
	if before == "" {
		end := tree.last(prefix)
		tree.Reverse(func(x slot) bool { return x.rowHandle != end && step(x.rowHandle) })
		return
	}
	first, end := tree.last(before), tree.last(prefix)
	if first == nil || first == end || !strings.HasPrefix(first.key(index), prefix) {
		return
	}
	tree.Descend(tree.slot(first), func(x slot) bool { return x.rowHandle != end && step(x.rowHandle) })
}

func (t trees) walk(index int, from string) func() *rowHandle {
	it, begun := t.by[index].Iter(), false
	return func() *rowHandle {
		there := false
		if begun {
			there = it.Next()
		} else {
			there, begun = it.Seek(searchSlot(from)), true
		}
		if !there {
			return nil
		}
		return it.Item().rowHandle
	}
}

func (t trees) len(index int) int { return t.by[index].Len() }

func (t trees) skipRows(index int, from, end string, n int) (last string, passed int) {
	tree := t.by[index]
	at := tree.before(from)
	n = min(n, tree.Len()-at)
	if x, there := tree.GetAt(at + n - 1); there && end != "" && x.key(index) >= end {
		n = tree.before(end) - at
	}
	if n <= 0 {
		return "", 0
	}
	x, _ := tree.GetAt(at + n - 1)
	return x.key(index), n
}

func (t trees) set(to *rowHandle) *rowHandle {
	from, _ := t.by[0].SetHint(t.by[0].slot(to), &t.by[0].lastSet)
	t.move(from.rowHandle, to)
	return from.rowHandle
}

func (t trees) remove(id string) *rowHandle {
	from, _ := t.by[0].Delete(searchSlot(id))
	t.move(from.rowHandle, nil)
	return from.rowHandle
}

// move replaces one row with another in all trees but the first. Either may be nil.
func (t trees) move(from, to *rowHandle) {
	before := make(cachedKeys, len(t.by))
	if from != nil {
		before = from.row.keys()
	}
	for i, tree := range t.by[1:] {
		if k := before[i+1]; k != "" && k != to.key(i+1) {
			tree.Delete(searchSlot(k))
		}
		if to.key(i+1) != "" {
			tree.SetHint(tree.slot(to), &t.by[i+1].lastSet)
		}
	}
}

func (t trees) count(name, k string) int64 {
	n, _ := t.counters[name].Get(k)
	return n
}

func (t trees) add(name, k string, n int64) {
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

func (t trees) counts(name, from string, step func(k string, n int64) bool) {
	t.counters[name].Ascend(from, step)
}

// tree holds the rows of a table in the order of one index. It is not generic in the record type,
// because each instantiation would compile thousands of functions.
type tree struct {
	*btree.BTreeG[slot]
	indexNumber int            // number of its index
	lastSet     btree.PathHint // in many indexes the next row belongs beside the last, which saves building keys
}

// A slot is an element of a tree. It holds the first bytes of the key, which decide most
// comparisons without the cache miss of loading the row.
type slot struct {
	head uint64
	*rowHandle
}

// A rowHandle is a store's handle to a row of any type. It provides the row's keys.
type rowHandle struct {
	row interface { // the [row] or [packedRow] that embeds this handle
		key(index int) string
		keys() cachedKeys // in all indexes
		keyPrefix(index int) keyStart
	}
}

// key returns the row's key in an index. It returns "" if the index does not include the row, or if
// x is nil.
func (x *rowHandle) key(index int) string {
	if x == nil {
		return ""
	}
	return x.row.key(index)
}

// A keyStart is the start of a key: first, a zero byte, and rest. Records already hold these strings,
// so most comparisons need not build the key. An empty first means that the prefix is unknown.
type keyStart struct{ first, rest string }

// keyStartOf splits a full key.
func keyStartOf(k string) keyStart {
	first, rest, _ := strings.Cut(k, "\x00")
	return keyStart{first, rest}
}

// compare compares two prefixes. It returns 0 if they do not determine the order.
func (a keyStart) compare(b keyStart) int {
	if a.first == "" || b.first == "" {
		return 0
	}
	if a.first != b.first {
		return strings.Compare(a.first, b.first)
	}
	n := min(len(a.rest), len(b.rest))
	return strings.Compare(a.rest[:n], b.rest[:n])
}

// degree limits the size of tree nodes, some of which each write copies.
const degree = 16

func newTree(place int) tree {
	less := func(a, b slot) bool {
		if a.head != b.head {
			return a.head < b.head
		}
		if k, ok := a.row.(*searchKey); ok {
			return k.compare(b.rowHandle, place) < 0
		}
		if k, ok := b.row.(*searchKey); ok {
			return k.compare(a.rowHandle, place) > 0
		}
		if order := a.row.keyPrefix(place).compare(b.row.keyPrefix(place)); order != 0 {
			return order < 0
		}
		return a.key(place) < b.key(place)
	}
	return tree{btree.NewBTreeGOptions(less, btree.Options{Degree: degree, NoLocks: true}), place, btree.PathHint{}}
}

func (t tree) slot(x *rowHandle) slot { return slot{head(x.key(t.indexNumber)), x} }

// searchSlot returns a slot for looking up k.
func searchSlot(k string) slot { return new(searchKey).slot(k) }

// searchKeys serves the most frequent searches. A list makes thousands of them.
var searchKeys = sync.Pool{New: func() any { return new(searchKey) }}

// slot resets k, and returns a slot for looking up text.
func (k *searchKey) slot(text string) slot {
	*k = searchKey{text: text, start: keyStartOf(text)}
	k.row = k
	return slot{head(text), &k.rowHandle}
}

// searchKey is a search key that belongs to no row. It is not safe for concurrent use.
type searchKey struct {
	rowHandle
	text  string
	start keyStart
	// A tree compares twice to find out that two keys are equal.
	last  *rowHandle
	order int // against last
}

func (k *searchKey) key(int) string { return k.text }

func (k *searchKey) keyPrefix(int) keyStart { return k.start }

func (k *searchKey) keys() cachedKeys { return cachedKeys{k.text} }

// compare compares k with the key of a row.
func (k *searchKey) compare(x *rowHandle, index int) int {
	if x == k.last {
		return k.order
	}
	start := x.row.keyPrefix(index)
	if order := k.start.compare(start); order != 0 {
		return order
	}
	if start.first != "" && k.start.first != "" && len(k.start.rest) < len(start.rest) {
		return -1 // a search key is often a prefix of many keys
	}
	k.last, k.order = x, strings.Compare(k.text, x.key(index))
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
func (t tree) first(k string) (found *rowHandle) {
	if k != "" {
		t.Ascend(searchSlot(k), func(x slot) bool {
			found = x.rowHandle
			return false
		})
	}
	return found
}

// last returns the last row whose key is less than k, or nil.
func (t tree) last(k string) (found *rowHandle) {
	if k != "" {
		t.Descend(searchSlot(k), func(x slot) bool {
			if x.key(t.indexNumber) == k {
				return true
			}
			found = x.rowHandle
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
		return x.head > h || x.head == h && x.key(t.indexNumber) >= k
	})
}
