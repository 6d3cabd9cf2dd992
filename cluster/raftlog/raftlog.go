// Package raftlog stores a node's Raft log on disk. Acknowledged entries survive a power cut,
// corruption is detected before the data is used, and a full, slow or broken disk neither crashes
// the process nor blocks callers forever. DESIGN.md in this directory explains the design.
//
// The package depends on Raft only through [raft.LogStore], [raft.StableStore] and
// [raft.SnapshotStore].
//
// # Files
//
// All files are in the node's directory, called dir below. The log is raft/raft.db, its write-ahead
// journal is raft/journal, and snapshots are in raft/snapshots. The file ballast reserves disk
// space for them.
//
// # Concurrency
//
// The methods of Disk and Log are safe for concurrent use.
package raftlog

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	bbolterrors "go.etcd.io/bbolt/errors"

	"malla/blobs/files"
)

const (
	lockTimeout   = 2 * time.Second
	cachedLogs    = 512
	keptSnapshots = 2
)

// File returns the path of the log in dir. A process that has the log open holds an exclusive lock
// (flock) on that file.
func File(dir string) string { return filepath.Join(dir, "raft", "raft.db") }

func raftDir(dir string) string { return filepath.Dir(File(dir)) }

// Exists reports whether there is a log in dir. After an error the answer is unknown.
func Exists(dir string) (bool, error) { return exists(File(dir)) }

// exists reports whether path exists. Only fs.ErrNotExist counts as absence, because a temporarily
// inaccessible log must not be replaced by an empty one.
func exists(path string) (bool, error) {
	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("look for the log: %w", err)
	}
	return true, nil
}

// A Log stores a node's Raft entries, term and vote.
type Log struct {
	raft.LogStore
	raft.StableStore

	bolt    *raftboltdb.BoltStore
	journal *journal  // in front of bolt
	async   *asyncLog // in front of the journal
}

// Open opens or creates the log on disk. It does not verify the file; call [Check] first. While
// followed returns true, entries may be written in the background; see [Log.AwaitWritten].
// Corruption found while the log is open is reported to damaged. Neither function may block.
func Open(disk *Disk, followed func() bool, damaged func(error)) (*Log, error) {
	dir := raftDir(disk.dir)
	if err := makeDir(dir); err != nil {
		return nil, err
	}
	bolt, err := openBolt(File(disk.dir))
	if errors.Is(err, bbolterrors.ErrTimeout) {
		return nil, inUse(disk.dir)
	}
	if files.IsDiskFull(err) {
		return nil, fmt.Errorf("open the log in %s: %w: free up space on that disk, then start again", dir, err)
	}
	if err != nil {
		return nil, fmt.Errorf("open the log in %s: %w", dir, err)
	}
	l := &Log{bolt: bolt, StableStore: &voteStore{StableStore: guardedStable{doubleCommitStore{bolt}, &disk.guard}}}
	if err := l.open(dir, &disk.guard, followed, damaged); err != nil {
		return nil, errors.Join(fmt.Errorf("open the log in %s: %w", dir, err), l.Close())
	}
	return l, nil
}

// open sets up the layers in front of bolt.
func (l *Log) open(dir string, guard *guard, followed func() bool, damaged func(error)) (err error) {
	if l.journal, err = openJournal(dir, diskBlock(dir), guardedLog{&checksumLog{doubleCommitStore{l.bolt}, damaged}, guard}, guard); err != nil {
		return err
	}
	if _, err := l.bolt.Get(journalKey); errors.Is(err, raftboltdb.ErrKeyNotFound) { // only once: a full disk must not keep a node from starting
		if err := (doubleCommitStore{l.bolt}).commitAgain(nil); err != nil {
			return err
		}
	}
	l.async = newAsyncLog(batchDeleteLog{l.journal}, followed)
	l.LogStore, err = raft.NewLogCache(cachedLogs, l.async)
	return err
}

// AwaitWritten waits until all entries up to index are on disk, or returns the write error.
func (l *Log) AwaitWritten(index uint64) error { return l.async.awaitWritten(index) }

// Close waits for pending writes and closes the log, which must no longer be in use.
func (l *Log) Close() error {
	if l.async != nil {
		l.async.awaitWritten(math.MaxUint64) // any error was already reported to those who needed it
	}
	if l.journal == nil {
		return l.bolt.Close()
	}
	return errors.Join(l.journal.close(), l.bolt.Close())
}

// Snapshots opens the snapshot store in dir, which keeps the last two snapshots. It removes
// unfinished ones, so nobody else may be writing there.
func Snapshots(dir string, log hclog.Logger) (raft.SnapshotStore, error) {
	if err := makeDir(raftDir(dir)); err != nil {
		return nil, err
	}
	if err := removeUnfinishedSnapshots(dir); err != nil {
		return nil, fmt.Errorf("remove unfinished snapshots: %w", err)
	}
	snaps, err := raft.NewFileSnapshotStoreWithLogger(raftDir(dir), keptSnapshots, log)
	if err != nil {
		return nil, fmt.Errorf("open the snapshots in %s: %w", raftDir(dir), err)
	}
	return snaps, nil
}

func inUse(dir string) error {
	return fmt.Errorf("another node is running with the data directory %s: stop it, or give this one its own", dir)
}

func makeDir(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("create the log directory: %w", err)
	}
	return nil
}
