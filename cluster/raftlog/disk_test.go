package raftlog

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"malla/blobs/files"
	"malla/node/nodetest/mount"
)

// patient is a guard that gives a disk up after a minute.
func patient() *guard {
	return &guard{slow: time.Second, timeout: time.Minute, failed: make(chan struct{})}
}

func TestDiskThatIsStuckIsGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk, g := slowDisk{raft.NewInmemStore(), make(chan error)}, patient()
		log := guardedLog{disk, g}
		for range 2 {
			if err := log.StoreLog(&raft.Log{Index: 1}); err == nil || !strings.Contains(err.Error(), "did not answer") {
				t.Errorf("stored: %v, want an error and \"did not answer\" in it", err)
			}
		}
		select {
		case <-g.Failed():
		default:
			t.Error("nobody is told")
		}
		if !g.Stalled() || g.idle() {
			t.Errorf("stalled: %v, idle: %v", g.Stalled(), g.idle())
		}
		disk.let <- nil
		synctest.Wait()
		if last, _ := disk.LastIndex(); last != 1 || !g.idle() { // a second write would wait still
			t.Error("the write has not ended, or was not the only one")
		}
	})
}

// TestBallastKeepsRoomForTheLog fills a small file system. The same log
// without a ballast shows that the disk was full.
func TestBallastKeepsRoomForTheLog(t *testing.T) {
	dir := mount.Temp(t, "-t", "tmpfs", "-o", "size=16m", "malla-test")
	stored := func(keep bool) (entries int, last error) {
		bolt, err := raftboltdb.NewBoltStore(filepath.Join(dir, "db"))
		if err != nil {
			t.Fatal(err)
		}
		defer os.Remove(filepath.Join(dir, "db"))
		defer bolt.Close()
		b := &ballast{path: filepath.Join(dir, "ballast"), size: 4 << 20}
		g := patient()
		if keep {
			g.ballast = b
		}
		if err := b.reserve(); err != nil {
			t.Fatal(err)
		}
		defer b.release()
		fill := filepath.Join(dir, "fill")
		defer os.Remove(fill)
		if err := fillDisk(fill, 0); !files.IsDiskFull(err) {
			t.Fatalf("filled the disk: %v", err)
		}
		log := guardedLog{bolt, g}
		for i := uint64(1); i < 100; i++ {
			if last = log.StoreLog(&raft.Log{Index: i, Data: make([]byte, 10_000)}); last != nil {
				return entries, last
			}
			entries++
		}
		if keep == b.held() {
			t.Errorf("the ballast is there: %v", b.held())
		}
		return entries, nil
	}
	if n, err := stored(true); err != nil {
		t.Errorf("after %d entries, with a ballast: %v", n, err)
	}
	if n, err := stored(false); !files.IsDiskFull(err) {
		t.Errorf("without a ballast %d entries were stored: %v", n, err)
	}
}

// fillDisk writes a file until the disk is full, or has only so much left.
func fillDisk(path string, leave uint64) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	defer f.Close()
	for block := make([]byte, 64<<10); len(block) > 0; {
		if free, _, err := files.Disk(filepath.Dir(path)); err != nil || leave > 0 && free <= leave {
			return err
		}
		_, err := f.Write(block)
		if files.IsDiskFull(err) && len(block) > 1 {
			block = block[:len(block)/2]
			continue
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func TestMarksOfADisk(t *testing.T) {
	const mega, giga = 1 << 20, 1 << 30
	for _, c := range []struct {
		total, reserve, low, ballast uint64
	}{
		{1000 * giga, 5 * giga, giga, 64 * mega},
		{1000 * giga, 0, giga, 64 * mega},
		{1000 * giga, 100 * mega, 50 * mega, 12.5 * mega}, // chunks may fill it up to 100 MB
		{4 * giga, 5 * giga, 4 * giga / 20, 4 * giga / 80},
	} {
		if got := thresholdsFor(c.total, c.reserve); got.low != c.low || got.ballast != c.ballast {
			t.Errorf("%d with a reserve of %d: %+v, want low %v and ballast %v", c.total, c.reserve, got, c.low, c.ballast)
		}
	}
	d := &Disk{thresholds: thresholdsFor(100*giga, 0)}
	for i, c := range []struct {
		free uint64
		low  bool
	}{{3 * giga, false}, {1500 * mega, false}, {900 * mega, true}, {1500 * mega, true}, {2 * giga, false}} {
		if d.update(c.free); d.Low() != c.low {
			t.Errorf("step %d: low is %v, want %v", i, d.Low(), c.low)
		}
	}
}
