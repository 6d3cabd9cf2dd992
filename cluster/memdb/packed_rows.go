package memdb

import (
	"reflect"
	"sync"
)

// A packedRow is a row whose record is packed into a few bytes of a block. It is used for records
// that are numerous and rarely read; each read decodes a copy. The encoding is private to this
// process.
type packedRow[T any] struct {
	Row
	block  *recordBlock
	at     uint32 // offset in the block
	length uint32
}

func (tb *Table[T]) packRow(r Source, rec *T) *Row {
	room := bufferPool.Get().(*[]byte)
	defer bufferPool.Put(room)
	*room = appendChecksum(tb.schema().codec.write((*room)[:0], reflect.ValueOf(rec).Elem()))
	b, at := tb.rows(r).blocks.put(*room)
	x := &packedRow[T]{block: b, at: uint32(at), length: uint32(len(*room))}
	x.row = x
	return &x.Row
}

// unpack decodes the record.
func (x *packedRow[T]) unpack() *T {
	rec := new(T)
	x.table().schema().codec.read(&PackedReader{x.block.read(int(x.at), int(x.length))}, reflect.ValueOf(rec).Elem())
	return rec
}

func (x *packedRow[T]) table() *Table[T] { return x.block.owner.table.(*Table[T]) }

func (x *packedRow[T]) keyPrefix(int) KeyStart { return KeyStart{} }

func (x *packedRow[T]) Key(index int) string { return x.table().keyAt(index, x.unpack()) }

func (x *packedRow[T]) keys() cachedKeys { return x.table().keys(x.unpack()) }

var bufferPool = sync.Pool{New: func() any { return new([]byte) }}
