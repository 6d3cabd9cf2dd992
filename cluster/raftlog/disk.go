package raftlog

import (
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"malla/blobs/files"
)

// thresholds holds the free-space thresholds of the log's disk, in bytes.
type thresholds struct {
	low     uint64 // below this the node should not vote, until twice as much is free
	ballast uint64 // size of the ballast file
}

// thresholdsFor returns the thresholds for a file system of total bytes, on which chunks leave
// reserve bytes free (0 if they are stored elsewhere). A disk that chunks have filled to their
// limit must not count as low.
func thresholdsFor(total, reserve uint64) thresholds {
	low := min(total/20, 1<<30)
	if reserve > 0 {
		low = min(low, reserve/2)
	}
	return thresholds{low: low, ballast: min(low/4, 64<<20)}
}

// A Disk monitors the file system of a log: its free space, and whether writes succeed.
type Disk struct {
	guard
	dir        string
	thresholds thresholds
	low        atomic.Bool
	noBallast  bool // space cannot be reserved here; used only by [Disk.CheckSpace]
}

// OpenDisk starts monitoring the disk of dir, and creates dir if needed. reserve is how many bytes
// other writers leave free, or 0 if there are none. A write that takes longer than slow counts as
// stalled, and one that takes longer than patience fails the disk. If the disk is almost full, the
// ballast is released so that the log can be opened.
func OpenDisk(dir string, reserve uint64, slow, patience time.Duration) (*Disk, error) {
	if err := makeDir(dir); err != nil {
		return nil, err
	}
	free, total, err := files.Disk(dir)
	if err != nil {
		return nil, fmt.Errorf("check free space in %s: %w", dir, err)
	}
	d := &Disk{dir: dir, thresholds: thresholdsFor(total, reserve)}
	d.slow, d.timeout, d.failed = slow, patience, make(chan struct{})
	d.ballast = &ballast{path: filepath.Join(dir, "ballast"), size: int64(d.thresholds.ballast)} // outside the log's directory, which may be moved aside
	d.update(free)
	return d, nil
}

// update updates the low-space flag, with hysteresis, and releases the ballast if the disk is almost
// full.
func (d *Disk) update(free uint64) {
	enough := 2 * d.thresholds.low
	switch {
	case free < d.thresholds.low:
		d.low.Store(true)
	case free >= enough:
		d.low.Store(false)
	}
	if free < d.thresholds.low/4 {
		d.ballast.release()
	}
}

// Low reports whether free space was low at the last check.
func (d *Disk) Low() bool { return d.low.Load() }

// CheckSpace checks the free space, releases or reserves the ballast accordingly, and returns the free
// bytes. Call it periodically, but not concurrently. If space cannot be reserved on this disk, it
// returns an error once.
func (d *Disk) CheckSpace() (free uint64, err error) {
	free, _, err = files.Disk(d.dir)
	if err != nil {
		return 0, nil // the next write will report the problem
	}
	d.update(free)
	if free >= 2*d.thresholds.low+d.thresholds.ballast && !d.ballast.held() && !d.noBallast {
		err = d.ballast.reserve()
		d.noBallast = err != nil
	}
	return free, err
}

// CheckWritable returns nil once a failed disk has free space, accepts writes, and has finished any
// abandoned write. The log can then be reopened.
func (d *Disk) CheckWritable() error {
	if !d.idle() {
		return errors.New("a write is still in progress")
	}
	free, _, err := files.Disk(d.dir)
	if err != nil {
		return err
	}
	if free < d.thresholds.low {
		return fmt.Errorf("%d bytes are free, but %d are needed", free, d.thresholds.low)
	}
	return files.Replace(filepath.Join(d.dir, "probe"), []byte("written to see whether this disk takes writes\n"))
}
