package raftlog

import (
	"bytes"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"os"
	"slices"
	"syscall"
	"testing"

	"github.com/hashicorp/raft"

	"malla/node/nodetest/suite"
)

// A powerRig is a journal on a disk that loses its power in the middle of a write.
// Its halves are small, so that a run fills them many times.
type powerRig struct {
	*journalRig
	random  *rand.Rand
	junk    []byte      // what a torn block may have
	serial  int         // of the last entry: no two have the same data
	kept    []*raft.Log // which were confirmed, and not deleted
	torn    []*raft.Log // what there would be had the last torn write been whole, until the node has started
	checked int
}

const smallHalf = 16 * blockSize

func newPowerRig(t *testing.T, seed uint64, block int) *powerRig {
	r := &powerRig{journalRig: &journalRig{t: t, dir: t.TempDir(), block: block}, random: rand.New(rand.NewPCG(seed, 0)), junk: make([]byte, 8*smallHalf)}
	for i := range r.junk {
		r.junk[i] = byte(r.random.Uint32())
	}
	r.log = raft.NewInmemStore()
	if err := createJournal(journalFile(r.dir), smallHalf, nil); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.close() })
	return r
}

// A deletedLog remembers what it had when something was to be deleted.
type deletedLog struct {
	*raft.InmemStore
	had []*raft.Log
}

func (l *deletedLog) DeleteRange(first, last uint64) error {
	l.had = entries(l.InmemStore)
	return l.InmemStore.DeleteRange(first, last)
}

func entries(log raft.LogStore) (all []*raft.Log) {
	first, _ := log.FirstIndex()
	last, _ := log.LastIndex()
	for i := first; i <= last; i++ {
		var l raft.Log
		if log.GetLog(i, &l) == nil {
			all = append(all, &l)
		}
	}
	return all
}

func sameLogs(a, b []*raft.Log) bool {
	return slices.EqualFunc(a, b, func(a, b *raft.Log) bool { return a.Index == b.Index && bytes.Equal(a.Data, b.Data) })
}

func (r *powerRig) image() []byte {
	r.t.Helper()
	image, err := os.ReadFile(journalFile(r.dir))
	if err != nil {
		r.t.Fatal(err)
	}
	return image
}

// A fate is what a power cut made of the write under way.
type fate struct {
	name       string
	at         int
	begin, end int // of the write
	image      []byte
	unreadable bool // the block at at
}

// ReadAt implements [io.ReaderAt].
func (f fate) ReadAt(b []byte, at int64) (int, error) {
	if f.unreadable && int(at) < f.at+blockSize && f.at < int(at)+len(b) {
		return 0, syscall.EIO
	}
	return copy(b, f.image[at:]), nil
}

// fates returns what may be left of the write that made after of before. A disk
// writes so many bytes at once, from any sector on; of these nothing is certain.
func (r *powerRig) fates(before, after []byte) iter.Seq[fate] {
	begin, end := 0, len(after)
	for begin < end && before[begin] == after[begin] {
		begin++
	}
	for begin < end && before[end-1] == after[end-1] {
		end--
	}
	begin, end = begin/blockSize*blockSize, (end+blockSize-1)/blockSize*blockSize
	reach := r.block - blockSize
	spoil := func(image []byte, from, to int) {
		from, to = max(from, 0), min(to, len(image))
		if from < to {
			copy(image[from:to], r.junk[r.random.IntN(len(r.junk)/2):])
		}
	}
	return func(yield func(fate) bool) {
		image := slices.Clone(before)
		from, to := max(begin-reach-blockSize, 0), min(end+reach+blockSize, len(image))
		tell := func(name string, at int, tear func(image []byte)) bool {
			copy(image[from:to], before[from:])
			tear(image)
			return yield(fate{name, at, begin, end, image, false})
		}
		for at := begin; at <= end; at += sectorSize {
			block := at / blockSize * blockSize
			if !(tell("written up to here", at, func(image []byte) { copy(image[begin:at], after[begin:]) }) &&
				tell("written from here on", at, func(image []byte) { copy(image[at:end], after[at:]) }) &&
				tell("torn sector", at, func(image []byte) {
					copy(image[begin:end], after[begin:])
					spoil(image, at, min(at+sectorSize, end))
				}) &&
				tell("torn blocks around", at, func(image []byte) {
					copy(image[begin:block], after[begin:])
					spoil(image, at-reach, at+sectorSize+reach)
				}) &&
				tell("torn from here on, and one block more", at, func(image []byte) {
					copy(image[begin:at], after[begin:])
					spoil(image, at, end+reach+blockSize)
				})) {
				return
			}
		}
		for at := begin - blockSize; at <= end; at += blockSize {
			if !yield(fate{"unreadable block", at, begin, end, after, true}) {
				return
			}
		}
		tell("all torn, and a block more on both sides", begin, func(image []byte) { spoil(image, begin-reach-blockSize, end+reach+blockSize) })
	}
}

// found returns what a node would have after a start.
func (r *powerRig) found(log []*raft.Log, file io.ReaderAt) ([]*raft.Log, error) {
	f := &parsedJournal{half: smallHalf}
	if err := f.read(file); err != nil {
		return nil, err
	}
	all := slices.Clone(log)
	for _, l := range f.logs {
		if len(all) == 0 || l.Index > all[len(all)-1].Index {
			all = append(all, l)
		}
	}
	return all, nil
}

// do runs a step, of which the journal writes one record at most, and looks at each
// thing that a power cut may have left of that. Then the power may really fail.
func (r *powerRig) do(name string, kept []*raft.Log, step func() error) {
	r.t.Helper()
	before := r.image()
	log := &deletedLog{InmemStore: r.log}
	if r.journal != nil {
		r.journal.LogStore = log
	}
	if err := step(); err != nil {
		r.t.Fatalf("%s: %v", name, err)
	}
	if log.had == nil {
		log.had = entries(r.log)
	}
	was, after := r.kept, r.image()
	r.kept = kept
	if bytes.Equal(before, after) {
		return
	}
	cut := -1
	if r.random.IntN(3) == 0 {
		cut = r.random.IntN(40)
	}
	for f := range r.fates(before, after) {
		r.checked++
		got, err := r.found(log.had, f)
		if err != nil || !sameLogs(got, was) && !sameLogs(got, kept) && !(name == start && sameLogs(got, r.torn)) {
			r.t.Fatalf("%s, %s at %d of %d to %d: %d entries, %v; want %d or %d", name, f.name, f.at, f.begin, f.end, len(got), err, len(was), len(kept))
		}
		if cut--; cut == 0 && !f.unreadable {
			if name != start {
				r.torn = kept
			}
			r.lose(f.image, log.had, got)
			return
		}
	}
}

// lose has the node start again with what is left.
func (r *powerRig) lose(image []byte, log, kept []*raft.Log) {
	r.t.Helper()
	r.file.Close()
	r.journal = nil
	if err := os.WriteFile(journalFile(r.dir), image, 0o600); err != nil {
		r.t.Fatal(err)
	}
	r.log = raft.NewInmemStore()
	if err := r.log.StoreLogs(log); err != nil {
		r.t.Fatal(err)
	}
	r.kept = kept
	r.start()
}

const start = "start"

func (r *powerRig) start() {
	r.t.Helper()
	r.do(start, r.kept, func() error { r.open(); return nil })
	if got := entries(r.journal); !sameLogs(got, r.kept) {
		r.t.Fatalf("after a start: %d entries, want %d", len(got), len(r.kept))
	}
}

// more are entries behind the last one.
func (r *powerRig) more(from uint64, entries, bytes int) []*raft.Log {
	logs := sized(from, from+uint64(entries)-1, bytes)
	for _, l := range logs {
		r.serial++
		l.Data = append(l.Data, fmt.Sprint(r.serial)...)
	}
	return logs
}

// TestJournalSurvivesPowerCuts cuts the power in each write of a run.
func TestJournalSurvivesPowerCuts(t *testing.T) {
	suite.Slow(t)
	for _, block := range []int{blockSize, 4 * blockSize} {
		t.Run(fmt.Sprint("blocks of ", block), func(t *testing.T) {
			t.Parallel()
			powerRun(t, 1, block)
		})
	}
}

func powerRun(t *testing.T, seed uint64, block int) {
	r := newPowerRig(t, seed, block)
	r.start()
	steps := 60
	if raceEnabled {
		steps = 8
	}
	for range steps {
		next := uint64(1)
		if n := len(r.kept); n > 0 {
			next = r.kept[n-1].Index + 1
		}
		store := func(logs []*raft.Log) {
			r.do("store", append(slices.Clip(r.kept), logs...), func() error { return r.StoreLogs(logs) })
		}
		switch n := len(r.kept); r.random.IntN(12) {
		case 0:
			r.file.Close()
			r.start()
		case 1: // another leader's log ends elsewhere
			if n > 1 {
				keep := 1 + r.random.IntN(n-1)
				r.do("delete the end", r.kept[:keep:keep], func() error { return r.DeleteRange(r.kept[keep-1].Index+1, next-1) })
			}
		case 2:
			if n > 0 {
				to := r.random.IntN(n)
				r.do("delete the beginning", r.kept[to+1:], func() error { return r.DeleteRange(r.kept[0].Index, r.kept[to].Index) })
			}
		case 3:
			store(r.more(next, 2, smallHalf)) // larger than the journal
		case 4:
			store(r.more(next, 3, 4*blockSize))
		case 5:
			store(r.more(next+5, 1, 10)) // behind a snapshot of the leader
		default:
			store(r.more(next, 1+r.random.IntN(3), r.random.IntN(blockSize)))
		}
	}
	t.Logf("%d power cuts", r.checked)
}
