package state

import (
	"slices"

	"malla/blobs"
	"malla/cluster/memdb"
)

// A table is a [memdb.Table], with what else happens when a command writes to it.
type table[T any] struct {
	memdb.Table[T]
	blobsOf   func(*T) blobRefs                    // blobs that a record references; may be nil
	departure func(old, next *T) (Departure, bool) // where a record was, and whether it has left; may be nil
	added     func(*tx, *T)                        // is called after a command has added a record; may be nil
}

// blobRefs lists the blobs that a record references, which keeps them from being deleted.
type blobRefs [4]blobs.Ref

// records holds all tables at one log index. Once published it is immutable, and later versions
// share its unchanged parts.
type records struct {
	memdb.Version
	blobsChanged uint64 // index of the last log entry that changed which blobs are referenced
	requests     requestCache
	departures   departureLog
}

func newRecords(newStore func(indexes int, counts []string) memdb.Store) *records {
	r := &records{Version: memdb.New(newStore, blockSize)}
	for _, tb := range slices.Concat(tables...) {
		tb.create(r)
	}
	return r
}

// next returns a copy-on-write successor of r.
func (r *records) next() *records {
	next := *r
	next.Version = r.Next()
	return &next
}

// put inserts rec, replacing the record with the same ID.
func (tb *table[T]) put(t *tx, rec *T) {
	t.writes++
	if tb.insert(t.records, t.index, rec) == nil && tb.added != nil {
		tb.added(t, rec)
	}
}

// drop removes rec.
func (tb *table[T]) drop(t *tx, rec *T) {
	t.writes++
	tb.remove(t.records, t.index, tb.Key("id", rec))
}

// insert is like put for a write that is not a command. It returns the old record, or nil.
func (tb *table[T]) insert(r *records, index uint64, rec *T) (old *T) {
	old = tb.Set(r, index, rec)
	tb.noteChange(r, index, old, rec)
	return old
}

// remove is like drop for a write that is not a command. id is the key in the "id" index.
func (tb *table[T]) remove(r *records, index uint64, id string) {
	tb.noteChange(r, index, tb.Delete(r, index, id), nil)
}

// noteChange records that next has replaced old. Either may be nil.
func (tb *table[T]) noteChange(r *records, index uint64, old, next *T) {
	if tb.referencedBlobs(old) != tb.referencedBlobs(next) {
		r.blobsChanged = index
	}
	if old != nil && tb.departure != nil {
		if d, left := tb.departure(old, next); left {
			r.departures.add(d, index)
		}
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
