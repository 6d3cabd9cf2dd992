package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// TestBoltSurvivesPowerCuts cuts the power in each commit of bolt: while it writes
// pages that nothing speaks of yet, and while it writes the one that does.
func TestBoltSurvivesPowerCuts(t *testing.T) {
	dir := t.TempDir()
	file, torn := File(dir), filepath.Join(dir, "torn")
	a := openLog(t, dir)
	defer a.Close()
	if err := errors.Join(os.MkdirAll(filepath.Dir(File(torn)), 0o700), createJournal(journalFile(filepath.Dir(File(torn))), smallHalf, nil)); err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 1))
	junk := make([]byte, 1<<20)
	for i := range junk {
		junk[i] = byte(random.Uint32())
	}
	// state returns the file as it is, and what raft would read of it.
	state := func() ([]byte, string) {
		t.Helper()
		image, err := os.ReadFile(file)
		if err = errors.Join(err, os.WriteFile(File(torn), image, 0o600)); err != nil {
			t.Fatal(err)
		}
		text, err := content(torn)
		if err != nil {
			t.Fatal(err)
		}
		return image, text
	}
	cuts := 0
	have := func(name string, image []byte, want ...string) {
		t.Helper()
		cuts++
		if err := os.WriteFile(File(torn), image, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Check(torn); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got, err := content(torn); err != nil || !slices.Contains(want, got) {
			t.Fatalf("%s: %v\ngot  %q\nwant %q", name, err, got, want)
		}
	}
	page := os.Getpagesize()
	commit := func(name string, do func() error) {
		t.Helper()
		before, was := state()
		if err := do(); err != nil {
			t.Fatal(err)
		}
		after, is := state()
		image := append(before, make([]byte, len(after)-len(before))...)
		meta := 0
		for at := 0; at < len(after); at += page {
			if bytes.Equal(image[at:at+page], after[at:at+page]) {
				continue
			}
			if at < 2*page {
				meta = at
				continue
			}
			copy(image[at:at+page], junk[random.IntN(len(junk)-page):])
			have(fmt.Sprintf("%s: torn page at %d", name, at), image, was)
			copy(image[at:at+page], after[at:])
		}
		old := slices.Clone(image[meta : meta+page])
		for at := 0; at < page; at += sectorSize {
			copy(image[meta:], old)
			copy(image[meta+at:meta+page], junk)
			have(fmt.Sprintf("%s: meta page at %d torn from %d on", name, meta, at), image, was, is)
			copy(image[meta:], after[meta:meta+page])
			copy(image[meta+at:meta+at+sectorSize], junk)
			have(fmt.Sprintf("%s: meta page at %d torn at %d", name, meta, at), image, was, is)
		}
	}
	vote := func(term uint64) error {
		return persistVote(&voteStore{StableStore: a.bolt}, term, "0123456789abcdef0123456789abcdef")
	}
	if err := errors.Join(a.bolt.SetUint64([]byte("CurrentTerm"), 9), vote(1)); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		name string
		do   func() error
	}{
		{"a vote", func() error { return vote(2) }},
		{"entries", func() error { return (&checksumLog{a.bolt, nil}).StoreLogs(sized(1, 20, 500)) }},
		{"deleting", func() error { return a.bolt.DeleteRange(15, 20) }},
	} {
		commit(step.name, step.do)
		commit(step.name+", again", func() error { return (doubleCommitStore{a.bolt}).commitAgain(nil) })
	}
	t.Logf("%d power cuts", cuts)
}

// deletions notes what is deleted from a log.
type deletions struct {
	raft.LogStore
	ranges [][2]uint64
}

func (d *deletions) DeleteRange(first, last uint64) error {
	d.ranges = append(d.ranges, [2]uint64{first, last})
	return d.LogStore.DeleteRange(first, last)
}

func TestBoltTruncatesInSteps(t *testing.T) {
	const entries = 3*deleteStep + 10
	for name, c := range map[string]struct {
		first, last uint64
		steps       int
	}{
		"the beginning": {1, entries - 5, 4},
		"the end":       {2, entries, 1}, // a gap in it would be lost entries
		"a little":      {1, 9, 1},
	} {
		log := &deletions{LogStore: raft.NewInmemStore()}
		for i := range uint64(entries) {
			if err := log.StoreLog(&raft.Log{Index: i + 1}); err != nil {
				t.Fatal(err)
			}
		}
		if err := (batchDeleteLog{log}).DeleteRange(c.first, c.last); err != nil {
			t.Fatal(err)
		}
		next := c.first
		for _, r := range log.ranges {
			if r[0] != next {
				t.Errorf("%s: deleted %v, from %d on", name, log.ranges, c.first)
			}
			next = r[1] + 1
		}
		if len(log.ranges) != c.steps || next != c.last+1 {
			t.Errorf("%s: deleted %v, want %d steps up to %d", name, log.ranges, c.steps, c.last)
		}
	}
}

// TestBoltLogThatIsInaccessible is not taken for one that is not there.
func TestBoltLogThatIsInaccessible(t *testing.T) {
	for name, what := range map[string]func(dir string) string{"its folder": raftDir, "its file": File} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			path := what(dir)
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.Symlink(path, path); err != nil { // to itself: no user may look there, not even root
				t.Fatal(err)
			}
			if there, err := Exists(dir); err == nil {
				t.Errorf("it is there: %v", there)
			}
			if _, err := Check(dir); err == nil || errors.Is(err, ErrDamaged) {
				t.Errorf("checked: %v", err)
			}
			if bolt, err := openBolt(File(dir)); err == nil {
				t.Error("another one was made", bolt.Close())
			}
			if to, err := MoveAside(dir); err == nil {
				t.Errorf("it was put aside: %q", to)
			}
			if _, err := os.Readlink(path); err != nil {
				t.Errorf("it is gone: %v", err)
			}
		})
	}
}
