package memdb

import (
	"maps"
	"reflect"
	"slices"
	"sync"
)

// A Table defines one kind of record: its indexes and counters. Its records are in a [Version]. Its fields must
// not change after the first use.
type Table[T any] struct {
	Name        string
	Indexes     Indexes[T]                          // must include "id"
	Counts      map[string]func(*T) string          // counter name -> key under which a record is counted, or ""
	Sums        map[string]func(*T) (string, int64) // sum name -> key and amount of a record; names must differ from those of Counts
	KeyPrefixes map[string]func(*T) KeyStart        // index name -> prefix of a record's key; optional
	Prepare     func(*T, Source)                    // completes a record before it is published; may be nil
	ShouldPack  func(*T) bool                       // selects the records that are stored packed; may be nil

	// Strings replaces each of a record's own strings with the result of keep, so that they share one allocation. It may be nil.
	Strings func(rec *T, keep func(string) string)

	once    sync.Once // guards the field below
	derived schema[T]
	spare   sync.Pool // reusable rows whose records were packed
}

// Indexes holds the indexes of a table by name.
type Indexes[T any] map[string]Index[T]

// An Index orders records of type T bytewise by a key. Records with an empty key are left out.
type Index[T any] struct {
	Unique bool
	Key    func(*T) string
}

// Unique returns an index in which no two records have the same key. The caller makes sure of that.
func Unique[T any](key func(*T) string) Index[T] { return Index[T]{true, key} }

// Sorted returns an index in which records with the same key are in ID order.
func Sorted[T any](key func(*T) string) Index[T] { return Index[T]{false, key} }

// A schema holds the values that are derived from a table's definition.
type schema[T any] struct {
	order        []Index[T]          // by index number; "id" is first
	indexNumbers map[string]int      // index name -> its number
	keyPrefixes  []func(*T) KeyStart // by index number
	codec        typeCodec           // codec for packed records
}

func (tb *Table[T]) schema() *schema[T] {
	tb.once.Do(func() {
		tb.derived = schema[T]{order: []Index[T]{tb.Indexes["id"]}, indexNumbers: map[string]int{"id": 0}}
		for _, name := range slices.Sorted(maps.Keys(tb.Indexes)) {
			if name != "id" {
				tb.derived.indexNumbers[name] = len(tb.derived.order)
				tb.derived.order = append(tb.derived.order, tb.Indexes[name])
			}
		}
		tb.derived.keyPrefixes = make([]func(*T) KeyStart, len(tb.Indexes))
		for name, of := range tb.KeyPrefixes {
			tb.derived.keyPrefixes[tb.derived.indexNumbers[name]] = of
		}
		if tb.ShouldPack != nil {
			tb.derived.codec = codecFor(reflect.TypeFor[T]())
		}
	})
	return &tb.derived
}

// tally adds n times the record's contribution to each counter and sum.
func (tb *Table[T]) tally(rec *T, n int64, add func(name, k string, n int64)) {
	for name, by := range tb.Counts {
		add(name, by(rec), n)
	}
	for name, by := range tb.Sums {
		k, amount := by(rec)
		add(name, k, n*amount)
	}
}

// Create adds the table to r without records, or empties it.
func (tb *Table[T]) Create(r Source) {
	v := r.version()
	counts := slices.Concat(slices.Collect(maps.Keys(tb.Counts)), slices.Collect(maps.Keys(tb.Sums)))
	all := &rows{Store: v.newStore(len(tb.Indexes), counts), indexNumbers: tb.schema().indexNumbers}
	if tb.ShouldPack != nil {
		all.blocks = &blockStore{table: tb, blockSize: v.blockSize}
	}
	v.rows[tb.Name] = all
}

func (tb *Table[T]) rows(r Source) *rows { return r.version().rows[tb.Name] }

// Changed returns the stamp of the last write to the table.
func (tb *Table[T]) Changed(r Source) uint64 { return tb.rows(r).changed }

// MarkChanged counts as a write with that stamp, although no record changes.
func (tb *Table[T]) MarkChanged(r Source, stamp uint64) {
	r.version().writable(tb.Name).changed = stamp
}

// Set inserts a copy of rec, replacing the record with the same ID. It returns that record, or nil.
func (tb *Table[T]) Set(r Source, stamp uint64, rec *T) (old *T) {
	if tb.Prepare != nil {
		tb.Prepare(rec, r)
	}
	all := r.version().writable(tb.Name)
	all.changed = stamp
	to := tb.buildRow(r, rec)
	stays := to.row
	to.row = tb.keys(rec) // otherwise each comparison would recompute them
	from := all.Set(to)
	to.row = stays
	old = tb.release(all, from)
	tb.tally(rec, 1, all.Add)
	return old
}

// Delete removes the record whose key in the "id" index is id. It returns that record, or nil.
func (tb *Table[T]) Delete(r Source, stamp uint64, id string) (old *T) {
	all := r.version().writable(tb.Name)
	all.changed = stamp
	return tb.release(all, all.Remove(id))
}

// release subtracts a row that has left the store from the counters, and returns its record. x may be nil.
func (tb *Table[T]) release(all *rows, x *Row) *T {
	if x == nil {
		return nil
	}
	old := tb.recordOf(x)
	tb.tally(old, -1, all.Add)
	return old
}
