package state

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"

	"malla/cluster/memdb"
	"malla/cluster/quickjson"
)

// Restore replaces the state with the snapshot read from from. Existing views are unaffected, and
// share unchanged records with the new state. On error the state is unchanged. The error is
// [ErrSnapshot] for a damaged snapshot, [ErrTooOld] for a newer format level, and [ErrNeedsEmptyState] if
// the snapshot must be read into a new State.
func (s *State) Restore(from io.Reader) error {
	in := bufio.NewReaderSize(from, 1<<16)
	var header snapshotHeader
	line, err := in.ReadBytes('\n')
	if err != nil || json.Unmarshal(line, &header) != nil || !strings.HasPrefix(header.Format, snapshotFormats) {
		return fmt.Errorf("%w: no header of a known format", ErrSnapshot)
	}
	if header.Format != snapshotFormat {
		return fmt.Errorf("the snapshot has format %q, but this node supports %q: %w", header.Format, snapshotFormat, ErrTooOld)
	}
	l := &loader{
		in:      in,
		sum:     crc32.Update(0, castagnoli, line),
		work:    make(chan *batch),
		ordered: make(chan *batch, 4*runtime.GOMAXPROCS(0)),
		quit:    make(chan struct{}),
	}
	l.old = s.View().records
	r := l.old.next()
	err = l.load(r, header)
	switch {
	case errors.Is(err, errUnknownTable) && header.Level > Level, err == nil && header.Level > Level:
		return fmt.Errorf("the snapshot has format level %d, but this node supports only level %d: %w", header.Level, Level, ErrTooOld)
	case errors.Is(err, ErrNeedsEmptyState):
		return err
	case err != nil:
		return fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	r.requests.sort()
	r.departures = departureLog{lostUpTo: header.Index}
	s.publish(r, header.Index, new(localValues))
	return nil
}

var errUnknownTable = errors.New("unknown table")

// A loader decodes the records of a snapshot in parallel, and inserts them into their tables from
// one goroutine.
type loader struct {
	in      *bufio.Reader
	old     *records // the current state
	sum     uint32
	work    chan *batch   // batches for any worker to decode
	ordered chan *batch   // the same batches, in snapshot order
	quit    chan struct{} // closed to stop early
	err     error         // read error; valid once ordered is closed
}

// A batch is a run of snapshot lines of one table.
type batch struct {
	begin    string // common prefix of the lines
	text     []byte // the lines
	lines    int
	table    anyTable
	turn     chan struct{} // closed when all earlier tables are complete
	recs     []any
	same     []bool     // per record: the state already has it unchanged
	prepared *tableLoad // replaces recs if the table is bulk-loaded
	err      error
	done     chan struct{} // closed when the result or err is set
}

const batchSize = 256 // lines

// bufferPool is a pool of buffers. The text of a snapshot is three times as large as its records, and
// would otherwise all become garbage.
var bufferPool = sync.Pool{New: func() any { return new([]byte) }}

// A bulkLoader is a table that can load all its records at once when it is empty.
type bulkLoader interface {
	prepareLoad(r *records, recs []any) *tableLoad
	bulkLoad(r *records, index uint64, parts []*tableLoad)
}

// A tableLoad is a part of a table that is ready to be bulk-loaded.
type tableLoad struct {
	rows        *memdb.Load
	hasBlobRefs bool // some record references blobs
}

// prepareLoad prepares decoded records for loading. All earlier tables must be complete in r.
func (tb *table[T]) prepareLoad(r *records, recs []any) *tableLoad {
	rows, part := make([]*memdb.Unpacked[T], len(recs)), new(tableLoad)
	for i := range recs {
		rows[i], recs[i] = recs[i].(*memdb.Unpacked[T]), nil
	}
	part.rows = tb.PrepareLoad(r, rows, func(rec *T) { part.hasBlobRefs = part.hasBlobRefs || tb.referencedBlobs(rec) != blobRefs{} })
	return part
}

// bulkLoad loads all records of the table into r, where the table must be empty.
func (tb *table[T]) bulkLoad(r *records, index uint64, parts []*tableLoad) {
	var rows []*memdb.Load
	for _, part := range parts {
		if rows = append(rows, part.rows); part.hasBlobRefs {
			r.blobsChanged = index
		}
	}
	tb.BulkLoad(r, index, rows)
}

// bulkLoadable returns tb if it should be bulk-loaded.
func (l *loader) bulkLoadable(tb anyTable) (bulkLoader, bool) {
	f, can := tb.(bulkLoader)
	return f, can && tb.size(l.old) == 0
}

func (l *loader) load(r *records, header snapshotHeader) error {
	var loops sync.WaitGroup
	defer loops.Wait()
	defer close(l.quit)
	loops.Go(l.read)
	for range runtime.GOMAXPROCS(0) {
		loops.Go(func() {
			for b := range l.work {
				l.finish(b, r)
			}
		})
	}
	revisions, all := map[anyTable]tableDiff{}, slices.Concat(tables...)
	for _, tb := range all {
		revisions[tb] = tb.revise(r, header.Index)
	}
	complete := func() {}
	var parts []*tableLoad // of the table being bulk-loaded
	var now anyTable
	for b := range l.ordered {
		tb, fills := l.bulkLoadable(b.table)
		if b.table != now {
			complete()
			if now, complete = b.table, func() {}; fills {
				complete = func() {
					tb.bulkLoad(r, header.Index, parts)
					parts = nil
				}
			}
			close(b.turn)
		}
		<-b.done
		if b.err != nil {
			return b.err
		}
		r.Spill()
		if fills {
			parts = append(parts, b.prepared)
			continue
		}
		for i, rec := range b.recs {
			if err := revisions[b.table].pass(rec, b.same[i]); err != nil {
				return err
			}
		}
	}
	complete()
	if l.err != nil {
		return l.err
	}
	for _, tb := range all {
		revisions[tb].removeOld()
	}
	for _, tb := range all {
		revisions[tb].addNew()
	}
	return nil
}

// read splits the snapshot into batches and verifies its checksum.
func (l *loader) read() {
	defer close(l.ordered)
	defer close(l.work)
	b := &batch{}
	pass := func() bool {
		if b.lines == 0 {
			return true
		}
		for _, to := range []chan *batch{l.ordered, l.work} {
			select {
			case to <- b:
			case <-l.quit:
				return false
			}
		}
		b = newBatch(b.table, b.begin, b.turn)
		return true
	}
	for {
		line, err := l.line()
		switch {
		case err != nil:
			l.err = errors.New("cut off")
			return
		case len(line) == 1:
			if !pass() {
				return
			}
			if line, _ := l.line(); string(line) != fmt.Sprintf("%08x\n", l.sum) {
				l.err = errors.New("checksum")
			}
			return
		}
		l.sum = crc32.Update(l.sum, castagnoli, line)
		if another := b.table == nil || len(line) < len(b.begin) || string(line[:len(b.begin)]) != b.begin; another || b.lines == batchSize {
			if !pass() {
				return
			}
			if another {
				if b, err = batchOf(line); err != nil {
					l.err = err
					return
				}
			}
		}
		b.text = append(b.text, line...)
		b.lines++
	}
}

// line returns the next line, which is valid until the next call.
func (l *loader) line() ([]byte, error) {
	line, err := l.in.ReadSlice('\n')
	if !errors.Is(err, bufio.ErrBufferFull) {
		return line, err
	}
	long := slices.Clone(line)
	rest, err := l.in.ReadBytes('\n')
	return append(long, rest...), err
}

func newBatch(tb anyTable, begin string, turn chan struct{}) *batch {
	return &batch{begin: begin, text: (*bufferPool.Get().(*[]byte))[:0], table: tb, turn: turn, done: make(chan struct{})}
}

// batchOf starts a batch for the table that line belongs to.
func batchOf(line []byte) (*batch, error) {
	name, _, has := bytes.Cut(line, []byte(beforeRecord))
	name, is := bytes.CutPrefix(name, []byte(beforeTable))
	if !is || !has {
		return nil, errors.New("not a record")
	}
	tb := tableNamed(string(name))
	if tb == nil {
		return nil, fmt.Errorf("%w %q", errUnknownTable, name)
	}
	return newBatch(tb, string(line[:len(beforeTable)+len(name)+len(beforeRecord)]), make(chan struct{})), nil
}

// finish decodes a batch. It closes b.done even if decoding exits the goroutine: see [State.Spill].
func (l *loader) finish(b *batch, r *records) {
	defer close(b.done)
	b.err = errUnread
	b.err = l.decode(b, r)
}

var errUnread = errors.New("a record of this node could not be read")

// decode decodes the records of a batch for r.
func (l *loader) decode(b *batch, r *records) error {
	tb, fills := l.bulkLoadable(b.table)
	for line := range bytes.Lines(b.text) {
		raw, ends := bytes.CutSuffix(line[len(b.begin):], []byte(afterRecord))
		if !ends {
			return errors.New("not a record")
		}
		rec, err := b.table.decode(raw)
		if err != nil {
			return fmt.Errorf("table %s: %w", b.table.tableName(), err)
		}
		b.recs, b.same = append(b.recs, rec), append(b.same, !fills && b.table.same(l.old, rec, raw))
	}
	text := b.text
	b.text = nil
	bufferPool.Put(&text)
	if fills {
		select {
		case <-b.turn:
			b.prepared = tb.prepareLoad(r, b.recs)
		case <-l.quit:
		}
	}
	return nil
}

func tableNamed(name string) anyTable {
	for _, some := range tables {
		if i := slices.IndexFunc(some, func(tb anyTable) bool { return tb.tableName() == name }); i >= 0 {
			return some[i]
		}
	}
	return nil
}

// decode decodes a record into a new row, where most records then stay.
func (tb *table[T]) decode(raw []byte) (any, error) {
	x := tb.NewRow()
	if err := quickjson.Unmarshal(raw, &x.Record); err != nil {
		return nil, err
	}
	if rec, ok := any(&x.Record).(internable); ok {
		rec.intern()
	}
	return x, nil
}
