package raftlog

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// TestCleanupRemovesAnUnfinishedSnapshot: a node that was killed while it wrote one would keep
// what there is of it for ever, as large as its state.
func TestCleanupRemovesAnUnfinishedSnapshot(t *testing.T) {
	dir := t.TempDir()
	snaps, err := Snapshots(dir, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	write := func() raft.SnapshotSink {
		sink, err := snaps.Create(1, 10, 1, raft.Configuration{}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := sink.Write([]byte("state")); err != nil {
			t.Fatal(err)
		}
		return sink
	}
	if err := write().Close(); err != nil {
		t.Fatal(err)
	}
	write() // the process is killed here
	left := func() int {
		all, _ := filepath.Glob(filepath.Join(raftDir(dir), "snapshots", "*"))
		return len(all)
	}
	if left() != 2 {
		t.Fatalf("%d snapshots, want a whole one and an unfinished one", left())
	}
	if snaps, err = Snapshots(dir, hclog.NewNullLogger()); err != nil {
		t.Fatal(err)
	}
	if whole, err := snaps.List(); err != nil || len(whole) != 1 || left() != 1 {
		t.Errorf("after the next start %d are on the disk, and %d are whole: %v, want 1 and 1", left(), len(whole), err)
	}
}

func TestOldLogsThatWerePutAsideGo(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	var asides []string
	for _, age := range []time.Duration{time.Hour, 40 * 24 * time.Hour, 50 * 24 * time.Hour} {
		if err := makeDir(raftDir(dir)); err != nil {
			t.Fatal(err)
		}
		to, err := MoveAside(dir)
		if err != nil {
			t.Fatal(err)
		}
		older := filepath.Join(dir, asidePrefix) + now.Add(-age).UTC().Format(asideTime)
		if err := os.Rename(to, older); err != nil {
			t.Fatal(err)
		}
		asides = append(asides, older)
	}
	other := raftDir(dir) + ".damaged-by-hand"
	snapshot := filepath.Join(raftDir(dir), snapshotAsidePrefix+"2-100-1000") // of 1970
	for _, path := range []string{other, snapshot} {
		if err := os.MkdirAll(path, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	gone, err := PruneAside(dir, now)
	if want := []string{snapshot, asides[2], asides[1]}; err != nil || !slices.Equal(gone, want) {
		t.Errorf("removed %q, %v, want %q", gone, err, want)
	}
	for _, path := range []string{asides[0], other} {
		if _, err := os.Stat(path); err != nil {
			t.Error(err)
		}
	}
}
