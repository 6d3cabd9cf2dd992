package raftlog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"malla/node/nodetest/suite"

	"github.com/hashicorp/raft"
)

// A journalRig is a log with a journal that can lose its power.
type journalRig struct {
	t     *testing.T
	dir   string
	block int // bytes that the disk writes at once
	log   *raft.InmemStore
	*journal
}

func newJournalRig(t *testing.T) *journalRig {
	r := &journalRig{t: t, dir: t.TempDir(), block: blockSize, log: raft.NewInmemStore()}
	r.open()
	t.Cleanup(func() { r.close() })
	return r
}

func (r *journalRig) open() {
	r.t.Helper()
	var err error
	if r.journal, err = openJournal(r.dir, r.block, r.log, patient()); err != nil {
		r.t.Fatal(err)
	}
}

// crash opens what is on the disk now.
func (r *journalRig) crash() {
	r.t.Helper()
	r.file.Close()
	r.open()
}

// has tells whether the log holds the entries from first to last, and no others.
func (r *journalRig) has(first, last uint64) {
	r.t.Helper()
	if f, err := r.FirstIndex(); f != first || err != nil {
		r.t.Errorf("begins at %d, %v; want %d", f, err, first)
	}
	if l, err := r.LastIndex(); l != last || err != nil {
		r.t.Errorf("ends at %d, %v; want %d", l, err, last)
	}
	for i := first; i <= last; i++ {
		var l raft.Log
		if err := r.GetLog(i, &l); err != nil || l.Index != i || l.Data[0] != byte(i) {
			r.t.Errorf("entry %d: %+v, %v", i, l, err)
		}
	}
}

func (r *journalRig) store(logs []*raft.Log) {
	r.t.Helper()
	if err := r.StoreLogs(logs); err != nil {
		r.t.Fatal(err)
	}
}

func (r *journalRig) delete(first, last uint64) {
	r.t.Helper()
	if err := r.DeleteRange(first, last); err != nil {
		r.t.Fatal(err)
	}
}

// sized are entries with that many bytes each.
func sized(from, to uint64, bytes int) []*raft.Log {
	logs := commands(from, to)
	for _, l := range logs {
		l.Data = append(l.Data, make([]byte, bytes)...)
	}
	return logs
}

func TestJournalKeepsStoredEntries(t *testing.T) {
	for name, do := range map[string]func(r *journalRig){
		"through a crash": func(r *journalRig) {
			r.store(commands(1, 3))
			r.store(commands(4, 4))
			r.crash()
			r.has(1, 4)
		},
		"through two crashes in a row": func(r *journalRig) {
			r.store(commands(1, 9))
			r.crash()
			r.store(commands(10, 10))
			r.crash()
			r.has(1, 10)
		},
		"when it is full": func(r *journalRig) {
			for i := uint64(1); i <= 100; i++ {
				r.store(sized(i, i, halfSize/20))
			}
			if last, _ := r.log.LastIndex(); last < 70 {
				t.Errorf("only %d entries came into the log, want at least 70", last)
			}
			r.has(1, 100)
			r.crash()
			r.has(1, 100)
		},
		"larger than itself": func(r *journalRig) {
			r.store(commands(1, 1))
			r.store(sized(2, 9, halfSize/4))
			r.store(commands(10, 10))
			r.crash()
			r.has(1, 10)
		},
		"but not what was deleted at the end": func(r *journalRig) {
			r.store(commands(1, 9))
			r.delete(5, 9)
			r.crash()
			r.has(1, 4)
			r.store(commands(5, 6))
			r.crash()
			r.has(1, 6)
		},
		"nor at the beginning": func(r *journalRig) {
			r.store(commands(1, 9))
			r.delete(1, 4)
			r.store(commands(10, 10))
			r.crash()
			r.has(5, 10)
		},
		"nor what was deleted after it had come into the log": func(r *journalRig) {
			r.store(commands(1, 9))
			r.crash()
			r.delete(3, 9)
			r.crash()
			r.has(1, 2)
		},
		"behind a gap": func(r *journalRig) {
			r.store(commands(1, 2))
			r.store(commands(8, 9))
			r.crash()
			var l raft.Log
			if last, err := r.LastIndex(); last != 9 || err != nil || r.GetLog(8, &l) != nil || l.Data[0] != 8 {
				t.Errorf("ends at %d, %v; entry 8 is %+v, want last 9 and Data[0] 8", last, err, l)
			}
		},
	} {
		t.Run(name, func(t *testing.T) { do(newJournalRig(t)) })
	}
}

// TestJournalThatCannotBeWritten confirms nothing from then on, and keeps what it
// has confirmed.
func TestJournalThatCannotBeWritten(t *testing.T) {
	r := newJournalRig(t)
	r.store(commands(1, 4))
	r.file.Close()
	for range 2 {
		if err := r.StoreLogs(commands(5, 5)); !errors.Is(err, os.ErrClosed) {
			t.Errorf("stored: %v, want %v", err, os.ErrClosed)
		}
	}
	r.has(1, 4)
	r.crash()
	r.has(1, 4)
}

// TestJournalCorruption: any block may rot, and costs nothing. Of two in one record the
// loss is noticed.
func TestJournalCorruption(t *testing.T) {
	r := &journalRig{t: t, dir: t.TempDir(), block: blockSize, log: raft.NewInmemStore()}
	path := journalFile(r.dir)
	if err := createJournal(path, smallHalf, nil); err != nil {
		t.Fatal(err)
	}
	r.open()
	defer r.close()
	first := r.begin + r.next
	r.store(sized(1, 9, 3000))
	r.store(sized(10, 10, 300))
	sound, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	read := func(image []byte) error {
		if err := os.WriteFile(path, image, 0o600); err != nil {
			t.Fatal(err)
		}
		found, err := readJournal(path)
		if err == nil && !sameLogs(found.logs, append(sized(1, 9, 3000), sized(10, 10, 300)...)) {
			t.Errorf("%d other entries were believed", len(found.logs))
		}
		return err
	}
	random := suite.Rand(t)
	flip := func(image []byte, block int) { image[block+random.IntN(blockSize)] ^= 1 << random.IntN(8) }
	for block := 0; block < len(sound); block += blockSize {
		image := slices.Clone(sound)
		flip(image, block)
		if err := read(image); err != nil {
			t.Errorf("block %d: %v", block/blockSize, err)
		}
	}
	for name, image := range map[string][]byte{
		"cut off":           sound[:len(sound)-2*blockSize],
		"longer":            append(slices.Clone(sound), make([]byte, 2*blockSize)...),
		"nothing but zeros": make([]byte, len(sound)),
		"empty":             {},
	} {
		if err := read(image); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v, want %v", name, err, ErrDamaged)
		}
	}
	flip(sound, first)
	flip(sound, first+2*blockSize)
	if err := read(sound); !errors.Is(err, ErrDamaged) {
		t.Errorf("two blocks of a record: %v, want %v", err, ErrDamaged)
	}
}

// openLog opens the log in dir.
func openLog(t testing.TB, dir string) *Log {
	t.Helper()
	disk, err := OpenDisk(dir, 0, time.Minute, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	l, err := Open(disk, func() bool { return false }, func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// TestJournalIsVerified has a log whose last entries are in the journal.
func TestJournalIsVerified(t *testing.T) {
	dir := t.TempDir()
	writeLog(t, dir, 100)
	where := filepath.Dir(File(dir))
	a := openLog(t, dir)
	if err := a.journal.StoreLogs([]*raft.Log{{Index: 101, Term: 3, Data: []byte("x")}}); err != nil {
		t.Fatal(err)
	}
	a.journal.file.Close()
	a.bolt.Close()
	if _, ends, err := checkEntries(File(dir)); ends != 101 || err != nil {
		t.Errorf("the log ends at %d, %v; want 101", ends, err)
	}
	sound, err := os.ReadFile(journalFile(where))
	if err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func() error{
		"a record of which nothing is left": func() error {
			spoiled := slices.Clone(sound)
			clear(spoiled[halfSize : halfSize+2*blockSize])
			return os.WriteFile(journalFile(where), spoiled, 0o600)
		},
		"missing": func() error { return os.Remove(journalFile(where)) },
	} {
		if err := spoil(); err != nil {
			t.Fatal(err)
		}
		if _, err := Check(dir); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v, want %v", name, err, ErrDamaged)
		}
		if err := os.WriteFile(journalFile(where), sound, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Check(dir); err != nil {
		t.Errorf("sound again: %v", err)
	}
	a = openLog(t, dir)
	defer a.Close()
	if last, err := a.bolt.LastIndex(); last != 101 || err != nil {
		t.Errorf("the log itself ends at %d, %v; want 101", last, err)
	}
}

func BenchmarkStoreLogs(b *testing.B) {
	for _, with := range []string{"bolt", "journal"} {
		b.Run(with, func(b *testing.B) {
			a := openLog(b, b.TempDir())
			defer a.Close()
			logs := raft.LogStore(a.journal)
			if with == "bolt" {
				logs = a.journal.LogStore
			}
			for i := uint64(1); b.Loop(); i++ {
				if err := logs.StoreLogs(sized(i, i, 300)); err != nil {
					b.Fatal(fmt.Errorf("entry %d: %w", i, err))
				}
			}
		})
	}
}
