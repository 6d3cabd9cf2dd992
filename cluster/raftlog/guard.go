package raftlog

import (
	"fmt"
	"runtime"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"malla/blobs/files"
)

// A guard wraps Raft's writes. A write times out instead of blocking forever, and is retried after
// releasing the ballast if the disk is full. After one write has failed, all later ones are
// rejected.
//
// Without it, Raft would block its main loop but keep sending heartbeats, leaving the mesh with a
// useless leader (raft #503), or would fail, step down and be re-elected endlessly (raft #614).
type guard struct {
	// Carry, if not nil, performs each write. Tests use it to simulate slow or failing disks. It
	// must be set before the first write.
	Carry func(write func() error) error

	slow    time.Duration // a write that takes longer counts as stalled
	timeout time.Duration // a write that takes longer fails the disk
	ballast *ballast      // may be nil
	failed  chan struct{} // closed when broken is set

	mu     sync.Mutex // guards the fields below
	writes int        // in progress, including abandoned ones
	since  time.Time  // when the last write finished, or the first pending one started
	broken error
}

// write performs one write. what describes it in errors.
func (g *guard) write(what string, do func() error) error {
	if err := g.beginWrite(); err != nil {
		return err
	}
	if write := do; g.Carry != nil {
		do = func() error { return g.Carry(write) }
	}
	done := make(chan error, 1)
	go func() {
		err := do()
		if files.IsDiskFull(err) && g.ballast.release() {
			err = do() // a bbolt transaction that fails on a full disk leaves nothing behind
		}
		g.endWrite() // first, because the caller may ask at once whether the disk is idle
		done <- err
	}()
	timer := time.NewTimer(g.timeout)
	defer timer.Stop()
	select {
	case err := <-done:
		if err == nil {
			return nil
		}
		return g.fail(fmt.Errorf("%s: %w", what, err))
	case <-timer.C:
		return g.fail(fmt.Errorf("%s: the disk did not answer for %v", what, g.timeout))
	}
}

func (g *guard) beginWrite() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.broken != nil {
		return g.broken
	}
	if g.writes == 0 {
		g.since = time.Now()
	}
	g.writes++
	return nil
}

func (g *guard) endWrite() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.writes--
	g.since = time.Now()
}

// fail marks the disk as failed and returns the first error.
func (g *guard) fail(err error) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.broken == nil {
		g.broken = err
		close(g.failed)
	}
	return g.broken
}

// Failed returns a channel that is closed when a write has failed. Nothing is written after that.
func (g *guard) Failed() <-chan struct{} { return g.failed }

// Err returns the error that failed the disk, or nil.
func (g *guard) Err() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.broken
}

// Stalled reports whether a write is taking too long or the disk has failed.
func (g *guard) Stalled() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.broken != nil || g.writes > 0 && time.Since(g.since) > g.slow
}

// idle reports whether no write is in progress, not even an abandoned one.
func (g *guard) idle() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.writes == 0
}

// A guardedLog is a log whose writes are guarded.
type guardedLog struct {
	raft.LogStore
	guard *guard
}

// StoreLog implements raft.LogStore.
func (s guardedLog) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// StoreLogs implements raft.LogStore.
func (s guardedLog) StoreLogs(logs []*raft.Log) error {
	return s.guard.write("write the log", func() error { return s.LogStore.StoreLogs(logs) })
}

// DeleteRange implements raft.LogStore.
func (s guardedLog) DeleteRange(from, to uint64) error {
	return s.guard.write("shorten the log", func() error { return s.LogStore.DeleteRange(from, to) })
}

// A guardedStable is the store of term and vote, with its writes guarded.
type guardedStable struct {
	raft.StableStore
	guard *guard
}

// Set implements raft.StableStore.
func (s guardedStable) Set(key, val []byte) error {
	return s.guard.write("write the vote", func() error { return s.StableStore.Set(key, val) })
}

const termKey = "CurrentTerm"

// SetUint64 implements raft.StableStore. Raft panics if the term cannot be written, which would
// stop the whole node. So this method ends Raft's main goroutine instead, as a shutdown would. The
// guard has already requested that shutdown.
func (s guardedStable) SetUint64(key []byte, val uint64) error {
	err := s.guard.write("write the term", func() error { return s.StableStore.SetUint64(key, val) })
	if err != nil && string(key) == termKey {
		runtime.Goexit()
	}
	return err
}
