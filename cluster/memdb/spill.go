package memdb

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
)

// blockStore holds the packed records of a table in blocks. Full blocks are moved to the spill file if
// there is one.
type blockStore struct {
	table      any                               // the *Table that owns the records
	blockSize  int                               // bytes
	writeBlock func([]byte) (io.ReaderAt, error) // writes a block to the spill file; if nil, all stay in memory
	fail       func(error)                       // called when a record cannot be read back

	mu       sync.Mutex     // guards the fields below
	open     *recordBlock   // receives the next record
	used     int            // bytes used in the open block
	full     []*recordBlock // waiting to be spilled
	spillDue bool           // another block has filled up since the last attempt to spill
}

// A recordBlock is a block of consecutive packed records. It is freed when no record refers to it.
type recordBlock struct {
	owner   *blockStore
	text    atomic.Pointer[[]byte] // nil once spilled
	spilled io.ReaderAt            // reads the spilled block
}

// SpillTo makes all versions keep full blocks of packed records outside of memory. It must be called before there
// are any records.
//
// The function keep stores a block and returns a reader that must work as long as it is referenced. If keep fails,
// the block stays in memory. If a block cannot be read back, fail is called and the reading goroutine exits:
// continuing would wrongly report that the record does not exist.
func (r *Version) SpillTo(keep func([]byte) (io.ReaderAt, error), fail func(error)) {
	for _, tb := range r.rows {
		if tb.blocks != nil {
			tb.blocks.writeBlock, tb.blocks.fail = keep, fail
		}
	}
}

// Spill moves the full blocks of all tables out of memory. Only one goroutine may call it.
func (r *Version) Spill() {
	for _, tb := range r.rows {
		if tb.blocks != nil {
			tb.blocks.spill()
		}
	}
}

// put appends a packed record and returns its block and offset.
func (all *blockStore) put(text []byte) (b *recordBlock, at int) {
	all.mu.Lock()
	defer all.mu.Unlock()
	least := 1 << 10
	if all.open == nil || all.used+len(text) > all.blockSize {
		if all.open != nil {
			least = all.blockSize // the table is large
		}
		if all.open != nil && all.writeBlock != nil && all.used <= all.blockSize { // otherwise it holds one oversized record
			all.full, all.spillDue = append(all.full, all.open), true
		}
		all.open, all.used = &recordBlock{owner: all}, 0
		all.open.text.Store(new([]byte))
	}
	b, at = all.open, all.used
	room := *b.text.Load()
	if all.used += len(text); all.used > len(room) {
		// Readers may still use the old slice, whose content stays valid.
		larger := make([]byte, max(all.used, min(2*len(room), all.blockSize), least))
		copy(larger, room[:at])
		b.text.Store(&larger)
		room = larger
	}
	copy(room[at:], text)
	return b, at
}

// spill moves full blocks out of memory. One goroutine calls it between writes, because doing
// this in put would make others wait for the disk.
func (all *blockStore) spill() {
	all.mu.Lock()
	full := all.full
	if !all.spillDue {
		full = nil
	}
	all.spillDue = false
	all.mu.Unlock()
	if len(full) == 0 {
		return
	}
	gone := 0
	for _, b := range full {
		away, err := all.writeBlock(*b.text.Load())
		if err != nil {
			break // the rest is retried when the next block is full
		}
		b.spilled = away
		b.text.Store(nil)
		gone++
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	all.full = slices.Delete(all.full, 0, gone)
}

// read returns the packed record at the given offset.
func (b *recordBlock) read(at, length int) string {
	if text := b.text.Load(); text != nil {
		return string((*text)[at : at+length])
	}
	text := make([]byte, length)
	_, err := b.spilled.ReadAt(text, int64(at))
	if err == nil && !checksumValid(text) {
		err = errors.New("it is corrupt")
	}
	if err != nil {
		b.owner.fail(err)
		runtime.Goexit()
	}
	return string(text)
}

const checksumSize = 4

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// appendChecksum appends a checksum to text.
func appendChecksum(text []byte) []byte {
	return binary.BigEndian.AppendUint32(text, crc32.Checksum(text, castagnoli))
}

func checksumValid(text []byte) bool {
	end := len(text) - checksumSize
	return binary.BigEndian.Uint32(text[end:]) == crc32.Checksum(text[:end], castagnoli)
}
