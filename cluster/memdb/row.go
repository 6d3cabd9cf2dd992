package memdb

import (
	"reflect"
	"strings"
)

// A Row is a store's handle to a row of any type. It provides the row's keys.
type Row struct {
	row interface { // the [Unpacked] or [packedRow] that embeds this handle
		Key(index int) string
		keys() cachedKeys // in all indexes
		keyPrefix(index int) KeyStart
	}
}

// Key returns the row's key in an index. It returns "" if the index does not include the row, or if
// x is nil.
func (x *Row) Key(index int) string {
	if x == nil {
		return ""
	}
	return x.row.Key(index)
}

// An Unpacked row holds its record as it is. Its keys are computed on demand, because storing them would take a
// fifth of the memory.
type Unpacked[T any] struct {
	Row
	tb     *Table[T]
	Record T
}

// Key is like [Row.Key].
func (x *Unpacked[T]) Key(index int) string { return x.tb.keyAt(index, &x.Record) }

func (x *Unpacked[T]) keyPrefix(index int) KeyStart {
	if of := x.tb.schema().keyPrefixes[index]; of != nil {
		return of(&x.Record)
	}
	return KeyStart{}
}

func (x *Unpacked[T]) keys() cachedKeys { return x.tb.keys(&x.Record) }

// recordOf returns the record of a row, unpacking it if necessary.
func (tb *Table[T]) recordOf(x *Row) *T {
	if r, whole := x.row.(*Unpacked[T]); whole {
		return &r.Record
	}
	return x.row.(*packedRow[T]).unpack()
}

// buildRow builds the row for rec in r, packed if the table says so.
func (tb *Table[T]) buildRow(r Source, rec *T) *Row {
	if tb.ShouldPack != nil && tb.ShouldPack(rec) {
		return tb.packRow(r, rec)
	}
	return (&Unpacked[T]{tb: tb, Record: *rec}).finalize()
}

// finalize finalizes an unpacked row and returns its handle.
func (x *Unpacked[T]) finalize() *Row {
	x.row = x
	x.tb.coalesceStrings(&x.Record)
	return &x.Row
}

// NewRow returns an empty row for [Table.PrepareLoad], reusing one whose record was packed if possible.
func (tb *Table[T]) NewRow() *Unpacked[T] {
	if x, there := tb.spare.Get().(*Unpacked[T]); there {
		return x
	}
	return &Unpacked[T]{tb: tb}
}

// coalesceStrings moves the strings of an unpublished record into one allocation. Otherwise the garbage
// collector would have to visit a dozen per record.
func (tb *Table[T]) coalesceStrings(rec *T) {
	if tb.Strings == nil {
		return
	}
	size := 0
	tb.Strings(rec, func(s string) string {
		size += len(s)
		return s
	})
	var all strings.Builder
	all.Grow(size)
	tb.Strings(rec, func(s string) string {
		at := all.Len()
		all.WriteString(s)
		return all.String()[at:]
	})
}

// Share returns known if it is equal to own, and otherwise own. Records that hold the result need only one copy.
func Share[V any](own, known *V) *V {
	if reflect.DeepEqual(own, known) {
		return known
	}
	return own
}
