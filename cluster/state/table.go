package state

import (
	"encoding/binary"
	"maps"
	"math/bits"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"malla/blobs"
)

// table defines one kind of record: its indexes, counters and hooks.
type table[T any] struct {
	name        string
	indexes     map[string]index[T]                  // must include "id"
	counts      map[string]func(*T) string           // counter name -> key under which a record is counted, or ""
	sums        map[string]func(*T) (string, int64)  // sum name -> key and amount of a record; names must differ from those of counts
	blobsOf     func(*T) blobRefs                    // blobs that a record references; may be nil
	keyPrefixes map[string]func(*T) keyStart         // index name -> prefix of a record's key; optional
	prepare     func(*T, *records)                   // completes a record before it is published; may be nil
	shouldPack  func(*T) bool                        // selects the records that are stored packed; may be nil
	departure   func(old, next *T) (Departure, bool) // where a record was, and whether it has left; may be nil
	added       func(*tx, *T)                        // is called after a command has added a record; may be nil

	once    sync.Once // guards the field below
	derived schema[T]
	spare   sync.Pool // reusable rows whose records were packed
}

// index orders records of type T bytewise by a key. Records with an empty key are left out.
type index[T any] struct {
	unique bool
	key    func(*T) string
}

// blobRefs lists the blobs that a record references, which keeps them from being deleted.
type blobRefs [4]blobs.Ref

// records holds all tables at one log index. Once published it is immutable, and later versions
// share its unchanged parts.
type records struct {
	newStore     func(indexes int, counts []string) store // creates an empty store for a table
	rows         map[string]*rows                         // by table name
	own          map[string]bool                          // tables that are not shared with another version and may be modified
	blobsChanged uint64                                   // index of the last log entry that changed which blobs are referenced

	requests   requestCache
	departures departureLog
}

// rows holds the records of a table.
type rows struct {
	store
	indexNumbers map[string]int // index name -> its number in the store
	changed      uint64         // index of the last log entry that wrote to the table
	blocks       *blockStore    // packed records, shared by all versions; nil if the table packs none
}

// A store keeps the rows of a table in the order of each index. Indexes are numbered, and "id" is
// 0.
type store interface {
	copy() store // the copy can be modified independently

	get(index int, k string) *rowHandle                                   // the row with exactly that key, or nil
	ascend(index int, from, end string, step func(*rowHandle) bool)       // ascends over [from, end); an empty end is unbounded
	descend(index int, before, prefix string, step func(*rowHandle) bool) // descends from the last key below before (if empty, the last key) while keys have prefix
	walk(index int, from string) func() *rowHandle                        // returns an ascending iterator, which returns nil at the end
	len(index int) int

	// skipRows skips at most n rows in [from, end), and returns the last key skipped and the number of
	// rows. It may skip fewer, or none, if it would have to count them one by one.
	skipRows(index int, from, end string, n int) (last string, passed int)

	bulkLoad(by [][]slot, long []bool) // the store must be empty: see [tableLoad]
	set(x *rowHandle) (old *rowHandle) // replaces the row with the same ID, if any
	remove(id string) (old *rowHandle) // returns nil if there is no such row

	count(name, k string) int64
	add(name, k string, n int64)
	counts(name, from string, step func(k string, n int64) bool) // visits the non-zero counters
}

// A row is a record in a store. Its keys are computed on demand, because storing them would take a
// fifth of the memory.
type row[T any] struct {
	rowHandle
	tb  *table[T]
	rec T
}

func (x *row[T]) key(index int) string { return x.tb.keyAt(index, &x.rec) }

func (x *row[T]) keyPrefix(index int) keyStart {
	if of := x.tb.schema().keyPrefixes[index]; of != nil {
		return of(&x.rec)
	}
	return keyStart{}
}

func (x *row[T]) keys() cachedKeys { return x.tb.keys(&x.rec) }

// recordOf returns the record of a row, unpacking it if necessary.
func (tb *table[T]) recordOf(x *rowHandle) *T {
	if r, whole := x.row.(*row[T]); whole {
		return &r.rec
	}
	return x.row.(*packedRow[T]).unpack()
}

// A schema holds the values that are derived from a table's definition.
type schema[T any] struct {
	order        []index[T]          // by index number; "id" is first
	indexNumbers map[string]int      // index name -> its number
	keyPrefixes  []func(*T) keyStart // by index number
	codec        typeCodec           // codec for packed records
}

func (tb *table[T]) schema() *schema[T] {
	tb.once.Do(func() {
		tb.derived = schema[T]{order: []index[T]{tb.indexes["id"]}, indexNumbers: map[string]int{"id": 0}}
		for _, name := range slices.Sorted(maps.Keys(tb.indexes)) {
			if name != "id" {
				tb.derived.indexNumbers[name] = len(tb.derived.order)
				tb.derived.order = append(tb.derived.order, tb.indexes[name])
			}
		}
		tb.derived.keyPrefixes = make([]func(*T) keyStart, len(tb.indexes))
		for name, of := range tb.keyPrefixes {
			tb.derived.keyPrefixes[tb.derived.indexNumbers[name]] = of
		}
		if tb.shouldPack != nil {
			tb.derived.codec = codecFor(reflect.TypeFor[T]())
		}
	})
	return &tb.derived
}

func newRecords(room func(indexes int, counts []string) store) *records {
	r := &records{newStore: room, rows: map[string]*rows{}}
	for _, tb := range slices.Concat(tables...) {
		tb.create(r)
	}
	return r
}

// next returns a copy-on-write successor of r.
func (r *records) next() *records {
	next := *r
	next.rows, next.own = maps.Clone(r.rows), map[string]bool{}
	return &next
}

func (tb *table[T]) create(r *records) {
	counts := slices.Concat(slices.Collect(maps.Keys(tb.counts)), slices.Collect(maps.Keys(tb.sums)))
	all := &rows{store: r.newStore(len(tb.indexes), counts), indexNumbers: tb.schema().indexNumbers}
	if tb.shouldPack != nil {
		all.blocks = &blockStore{table: tb}
	}
	r.rows[tb.name] = all
}

func (tb *table[T]) rows(r *records) *rows { return r.rows[tb.name] }

// copying is held while a store is copied. That marks the original as shared, and a draft may copy
// it at the same time as a log entry.
var copying sync.Mutex

// writable returns the rows of a table for modification, copying them first if they are shared.
func (r *records) writable(name string) *rows {
	old := r.rows[name]
	if r.own[name] {
		return old
	}
	copying.Lock()
	all := &rows{old.store.copy(), old.indexNumbers, old.changed, old.blocks}
	copying.Unlock()
	r.rows[name], r.own[name] = all, true
	return all
}

// key joins parts into a key that sorts like the parts. Strings end with a zero byte, so that no
// key is a prefix of another.
func key(parts ...any) string {
	var room [160]byte
	k := room[:0]
	for _, p := range parts {
		switch p := p.(type) {
		case uint64:
			k = binary.BigEndian.AppendUint64(k, p)
		case string:
			k = append(append(k, p...), 0)
		case varUint:
			n := (bits.Len64(uint64(p)) + 7) / 8
			k = append(k, byte(n))
			for ; n > 0; n-- {
				k = append(k, byte(p>>(8*(n-1))))
			}
		case blobs.Ref:
			k = append(k, p[:]...)
		default:
			panic("unsupported type of key part") // a bug in this package that any test finds
		}
	}
	return string(k)
}

// A varUint is a number that is encoded in a key as a length byte and only its significant bytes.
type varUint uint64

// numberOf returns a short number that replaces a user ID in keys. A store compares the first bytes
// of keys first, and the ID would fill these for all of a user's records. The numbers are stable
// within this process, local to it, and unordered.
func numberOf(user UserID) varUint {
	if n, there := numbers.Load(user); there {
		return n.(varUint)
	}
	n, _ := numbers.LoadOrStore(UserID(strings.Clone(string(user))), varUint(lastNumber.Add(1)))
	return n.(varUint)
}

var (
	numbers    sync.Map // UserID -> small
	lastNumber atomic.Uint64
)

// keyIn returns the key of rec in the named index, or "" if the index does not include it.
func (tb *table[T]) keyIn(name string, rec *T) string {
	return tb.keyAt(tb.schema().indexNumbers[name], rec)
}

// keyAt is like keyIn, but takes the number of the index.
func (tb *table[T]) keyAt(index int, rec *T) string {
	order := tb.schema().order
	k := order[index].key(rec)
	if order[index].unique || k == "" {
		return k
	}
	return k + order[0].key(rec)
}

// keys returns the keys of rec in all indexes.
func (tb *table[T]) keys(rec *T) cachedKeys {
	keys := make(cachedKeys, len(tb.indexes))
	for i := range keys {
		keys[i] = tb.keyAt(i, rec)
	}
	return keys
}

// cachedKeys caches the keys of a row while it is inserted.
type cachedKeys []string

func (keys cachedKeys) key(index int) string { return keys[index] }

func (keys cachedKeys) keyPrefix(index int) keyStart { return keyStartOf(keys[index]) }

func (keys cachedKeys) keys() cachedKeys { return keys }

// buildRow builds the row for rec in r, packed if the table says so.
func (tb *table[T]) buildRow(r *records, rec *T) *rowHandle {
	if tb.shouldPack != nil && tb.shouldPack(rec) {
		return tb.packRow(r, rec)
	}
	return (&row[T]{tb: tb, rec: *rec}).finalize()
}

// finalize finalizes an unpacked row and returns its handle.
func (x *row[T]) finalize() *rowHandle {
	x.row = x
	coalesceStrings(&x.rec)
	return &x.rowHandle
}

// newRow returns an empty row, reusing one whose record was packed if possible.
func (tb *table[T]) newRow() *row[T] {
	if x, there := tb.spare.Get().(*row[T]); there {
		return x
	}
	return &row[T]{tb: tb}
}

// get returns the record with the given key, or nil. If several have the key, it returns the one
// with the lowest ID.
func (tb *table[T]) get(r *records, index string, k string) *T {
	if tb.indexes[index].unique {
		all := tb.rows(r)
		if x := all.get(all.indexNumbers[index], k); x != nil {
			return tb.recordOf(x)
		}
		return nil
	}
	for rec := range tb.each(r, index, k) {
		return rec
	}
	return nil
}

// each yields the records whose key begins with prefix, in order.
func (tb *table[T]) each(r *records, index string, prefix string) func(yield func(*T) bool) {
	return tb.from(r, index, prefix, prefix)
}

// from yields the records with keys from k on that begin with prefix, in order. k must begin with
// prefix.
func (tb *table[T]) from(r *records, index string, prefix, k string) func(yield func(*T) bool) {
	return func(yield func(*T) bool) {
		if !strings.HasPrefix(k, prefix) {
			panic("key without its prefix") // a bug in this package: the range could include another user's records
		}
		all := tb.rows(r)
		all.ascend(all.indexNumbers[index], k, prefixEnd(prefix), func(x *rowHandle) bool { return yield(tb.recordOf(x)) })
	}
}

// eachBackward is like each, in reverse order.
func (tb *table[T]) eachBackward(r *records, index string, prefix string) func(yield func(*T) bool) {
	return func(yield func(*T) bool) {
		all := tb.rows(r)
		all.descend(all.indexNumbers[index], prefixEnd(prefix), prefix, func(x *rowHandle) bool { return yield(tb.recordOf(x)) })
	}
}

// An indexRange selects records from one index of a table.
type indexRange[T any] struct {
	index, prefix string        // index name and key prefix
	filter        func(*T) bool // filter; nil matches all. Keys are computed only for matches
}

// step adapts a callback for records to one for the store's rows. place is the number of the index.
func (tb *table[T]) step(w indexRange[T], place int, step func(key string, rec *T) bool) func(*rowHandle) bool {
	return func(x *rowHandle) bool {
		rec := tb.recordOf(x)
		return w.filter != nil && !w.filter(rec) || step(x.key(place), rec)
	}
}

// walk calls step with the records whose key is at least k, in order.
func (tb *table[T]) walk(r *records, w indexRange[T], k string, step func(key string, rec *T) bool) {
	all := tb.rows(r)
	place := all.indexNumbers[w.index]
	all.ascend(place, k, prefixEnd(w.prefix), tb.step(w, place, step))
}

// walkBack calls step with the records whose key is less than k, in reverse order. An empty k
// starts at the end.
func (tb *table[T]) walkBack(r *records, w indexRange[T], k string, step func(key string, rec *T) bool) {
	all := tb.rows(r)
	place := all.indexNumbers[w.index]
	all.descend(place, k, w.prefix, tb.step(w, place, step))
}

// groups yields the distinct values of the first parts string components that follow prefix in an
// index, in order. It starts after the keys that continue with after, and visits one record per
// group.
func (tb *table[T]) groups(r *records, index string, prefix, after string, parts int) func(yield func([]string) bool) {
	return func(yield func([]string) bool) {
		all := tb.rows(r)
		place, k := all.indexNumbers[index], prefix
		if after != "" {
			k = prefixEnd(prefix + after)
		}
		first := func() (at string) {
			if k == "" {
				return ""
			}
			all.ascend(place, k, prefixEnd(prefix), func(x *rowHandle) bool {
				at = x.key(place)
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
			k = prefixEnd(at[:length])
		}
	}
}

// prefixEnd returns the first key after all keys that begin with prefix, or "" if there is none.
func prefixEnd(prefix string) string {
	k := []byte(prefix)
	for len(k) > 0 && k[len(k)-1] == 0xff {
		k = k[:len(k)-1]
	}
	if len(k) > 0 {
		k[len(k)-1]++
	}
	return string(k)
}

// seek returns an iterator over an index that starts at the first key that is at least k. It
// returns nil at the end.
func (tb *table[T]) seek(r *records, index string, k string) (next func() *T) {
	all := tb.rows(r)
	lines := all.walk(all.indexNumbers[index], k)
	return func() *T {
		if x := lines(); x != nil {
			return tb.recordOf(x)
		}
		return nil
	}
}

// count returns the value of the named counter for key k.
func (tb *table[T]) count(r *records, name string, k string) int {
	return int(tb.sum(r, name, k))
}

// sum returns the value of the named sum for key k.
func (tb *table[T]) sum(r *records, name string, k string) int64 {
	return tb.rows(r).store.count(name, k)
}

// total returns the named sum over all keys.
func (tb *table[T]) total(r *records, name string) (all int64) {
	tb.rows(r).counts(name, "", func(_ string, n int64) bool {
		all += n
		return true
	})
	return all
}

// put inserts rec, replacing the record with the same ID.
func (tb *table[T]) put(t *tx, rec *T) {
	t.writes++
	if tb.change(t.records, t.index, tb.keyIn("id", rec), rec) == nil && tb.added != nil {
		tb.added(t, rec)
	}
}

// drop removes rec.
func (tb *table[T]) drop(t *tx, rec *T) {
	t.writes++
	tb.change(t.records, t.index, tb.keyIn("id", rec), nil)
}

// change inserts or replaces the record whose key in the "id" index is id. A nil rec removes it. It returns the old record, or nil.
func (tb *table[T]) change(r *records, index uint64, id string, rec *T) (old *T) {
	if rec != nil && tb.prepare != nil {
		tb.prepare(rec, r)
	}
	all := r.writable(tb.name)
	all.changed = index
	var from *rowHandle
	if rec != nil {
		to := tb.buildRow(r, rec)
		stays := to.row
		to.row = tb.keys(rec) // otherwise each comparison would recompute them
		from = all.set(to)
		to.row = stays
	} else {
		from = all.remove(id)
	}
	if from != nil {
		old = tb.recordOf(from)
	}
	if old != nil {
		tb.tally(old, -1, all.add)
	}
	if rec != nil {
		tb.tally(rec, 1, all.add)
	}
	if tb.referencedBlobs(old) != tb.referencedBlobs(rec) {
		r.blobsChanged = index
	}
	if old != nil && tb.departure != nil {
		if d, left := tb.departure(old, rec); left {
			r.departures.add(d, index)
		}
	}
	return old
}

// tally adds n times the record's contribution to each counter and sum.
func (tb *table[T]) tally(rec *T, n int64, add func(name, k string, n int64)) {
	for name, by := range tb.counts {
		add(name, by(rec), n)
	}
	for name, by := range tb.sums {
		k, amount := by(rec)
		add(name, k, n*amount)
	}
}

func (tb *table[T]) referencedBlobs(rec *T) blobRefs {
	if rec == nil || tb.blobsOf == nil {
		return blobRefs{}
	}
	return tb.blobsOf(rec)
}

// tx is the transaction in which the commands of one log entry are applied.
type tx struct {
	*records
	index  uint64 // of the log entry
	writes int    // number of writes so far

	merging bool // the command was made offline; see [SyncChanges]
	draft   bool // the result is only shown; see [View.Draft]
}

// view returns the state including the transaction's changes so far.
func (t *tx) view() *View { return &View{records: t.records, index: t.index} }
