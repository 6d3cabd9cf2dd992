package raftlog

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bbolterrors "go.etcd.io/bbolt/errors"

	"malla/blobs/files"
)

// ErrDamaged means that the log, journal or a snapshot is corrupted. The error that wraps it names
// the file.
var ErrDamaged = errors.New("corrupt")

// RepairHint tells the user how to repair a damaged log.
const RepairHint = "start this node once with --rejoin: it moves its log aside, gets a new copy from the other nodes, and keeps its files; if there is no other node, restore a backup (malla restore --help)"

func damaged(file string, what any) error {
	return fmt.Errorf("%s is %w (%v): %s", file, ErrDamaged, what, RepairHint)
}

// Check verifies the log and the snapshots in dir, which must not be open. It returns [ErrDamaged]
// for corruption. A damaged snapshot that is not needed is moved aside instead, and its new path is
// returned.
//
// Corruption can also crash the process: bolt panics in its own goroutines, and reading a truncated
// file raises SIGBUS. Call Check in a separate process, and treat a crash as corruption.
func Check(dir string) (aside []string, err error) {
	file := File(dir)
	if info, err := os.Stat(file); errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil, nil // a new node, or one whose log is missing
	}
	if err := checkPages(file); errors.Is(err, bbolterrors.ErrTimeout) {
		return nil, inUse(dir)
	} else if isSystemError(err) {
		return nil, fmt.Errorf("read the log: %w", err)
	} else if err != nil {
		return nil, damaged(file, err)
	}
	begins, ends, err := checkEntries(file)
	if errors.Is(err, ErrDamaged) { // the journal
		return nil, err
	}
	if isSystemError(err) {
		return nil, fmt.Errorf("read the log: %w", err)
	}
	if err != nil {
		return nil, damaged(file, err)
	}
	return checkSnapshots(filepath.Dir(file), begins, ends)
}

// isSystemError reports whether err comes from a lack of permissions, memory, file descriptors or
// the like, and so says nothing about the file's content.
func isSystemError(err error) bool {
	var errno syscall.Errno
	return errors.As(err, &errno) && errno != syscall.EIO && !errors.Is(err, os.ErrNotExist)
}

// Unused reports whether the log in dir has neither entries nor a term, which means that its node
// never took part in Raft. The log must exist and must not be open.
func Unused(dir string) (bool, error) {
	options, unlock := reading()
	bolt, err := raftboltdb.New(raftboltdb.Options{Path: File(dir), BoltOptions: &options})
	if err != nil {
		return false, err
	}
	defer bolt.Close()
	defer unlock()
	held, err := journalEntries(raftDir(dir), bolt)
	if err != nil {
		return false, err
	}
	last, err := bolt.LastIndex()
	if err != nil {
		return false, err
	}
	term, err := bolt.GetUint64([]byte("CurrentTerm"))
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return false, err
	}
	return last == 0 && term == 0 && len(held) == 0, nil
}

// readOnly holds the options for reading a log that nobody is writing.
var readOnly = bbolt.Options{Timeout: lockTimeout, ReadOnly: true, PreLoadFreelist: true}

// reading returns [readOnly] for one use, and a function to call before closing that log: bolt does
// not unlock a file that it only reads. See [files.Unlock].
func reading() (options bbolt.Options, unlock func() error) {
	var log *os.File
	options = readOnly
	options.OpenFile = func(name string, flag int, mode os.FileMode) (_ *os.File, err error) {
		log, err = os.OpenFile(name, flag, mode)
		return log, err
	}
	return options, func() error { return files.Unlock(log) }
}

// writable holds the options for normal use. The freelist is rebuilt at start instead of being
// written at every commit.
var writable = bbolt.Options{Timeout: lockTimeout, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType}

// checkMetas verifies bolt's two meta pages. If a power cut tore one, it repairs it with an empty
// commit.
func checkMetas(file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	size, first := checkMeta(f, 0)
	for try := 1 << 10; first != nil && size == 0 && try <= largestBlock; try *= 2 {
		size, _ = checkMeta(f, int64(try))
	}
	_, second := checkMeta(f, int64(size))
	if first == nil && second == nil {
		return nil
	}
	options := writable
	db, err := bbolt.Open(file, 0, &options)
	if err != nil {
		return errors.Join(err, first, second)
	}
	defer db.Close()
	return db.Update(func(tx *bbolt.Tx) error {
		if mayLackCommit(filepath.Dir(file), tx) {
			return errors.Join(first, second)
		}
		return nil
	})
}

// mayLackCommit reports whether a log with one damaged meta page may have lost its last commit. It
// cannot have if it is empty, or if it has a journal in the current format, which implies double
// commits ([doubleCommitStore]).
func mayLackCommit(dir string, tx *bbolt.Tx) bool {
	if info, err := os.Stat(journalFile(dir)); err == nil && info.Size() != sectorsSize {
		return false
	}
	empty := true
	for _, bucket := range []string{"logs", "conf"} {
		if b := tx.Bucket([]byte(bucket)); b != nil {
			key, _ := b.Cursor().First()
			empty = empty && key == nil
		}
	}
	return !empty
}

// checkMeta verifies the meta page at the given offset and returns the page size. See meta in
// go.etcd.io/bbolt/internal/common.
func checkMeta(f *os.File, at int64) (pageSize int, err error) {
	const header, summed = 16, 56 // sizes of the page header and of the checksummed data
	meta := make([]byte, summed+8)
	if _, err := f.ReadAt(meta, at+header); err != nil {
		return 0, fmt.Errorf("meta page at %d: %w", at, err)
	}
	sum := fnv.New64a()
	sum.Write(meta[:summed])
	if sum.Sum64() != binary.NativeEndian.Uint64(meta[summed:]) {
		return 0, fmt.Errorf("meta page at %d: checksum", at)
	}
	return int(binary.NativeEndian.Uint32(meta[8:])), nil
}

// checkPages runs bolt's own consistency check.
func checkPages(file string) error {
	if err := checkMetas(file); err != nil {
		return err
	}
	options, unlock := reading()
	db, err := bbolt.Open(file, 0, &options)
	if err != nil {
		return err
	}
	defer db.Close()
	defer unlock()
	return db.View(func(tx *bbolt.Tx) (first error) {
		for _, bucket := range []string{"logs", "conf"} {
			if tx.Bucket([]byte(bucket)) == nil {
				return fmt.Errorf("no bucket %q", bucket)
			}
		}
		for err := range tx.Check() {
			first = cmp.Or(first, err) // the channel must be read to its end
		}
		return first
	})
}

// checkEntries verifies every entry, including those in the journal, and the node's vote. It
// returns the first and last index of the final contiguous range. A snapshot from the leader may
// have left a gap before that range.
func checkEntries(file string) (begins, ends uint64, err error) {
	options, unlock := reading()
	bolt, err := raftboltdb.New(raftboltdb.Options{Path: file, BoltOptions: &options})
	if err != nil {
		return 0, 0, err
	}
	defer bolt.Close()
	defer unlock()
	if begins, err = bolt.FirstIndex(); err != nil {
		return 0, 0, err
	}
	if ends, err = bolt.LastIndex(); err != nil {
		return 0, 0, err
	}
	newest := uint64(0) // term
	for index := begins; index <= ends && ends > 0; index++ {
		var l raft.Log
		err := bolt.GetLog(index, &l)
		if errors.Is(err, raft.ErrLogNotFound) {
			begins = index + 1
			continue
		}
		if err != nil {
			return 0, 0, fmt.Errorf("entry %d: %w", index, err)
		}
		if err := verifyChecksum(index, &l); err != nil {
			return 0, 0, err
		}
		if l.Term < newest {
			return 0, 0, fmt.Errorf("entry %d has term %d, but follows an entry with term %d", index, l.Term, newest)
		}
		newest = l.Term
	}
	held, err := journalEntries(filepath.Dir(file), bolt)
	if err != nil {
		return 0, 0, err
	}
	for _, l := range held {
		switch {
		case l.Index <= ends:
			continue
		case l.Index > ends+1:
			begins = l.Index
		case l.Term < newest:
			return 0, 0, damaged(journalFile(filepath.Dir(file)),
				fmt.Sprintf("entry %d has term %d, but follows an entry with term %d", l.Index, l.Term, newest))
		}
		ends, newest = l.Index, l.Term
	}
	return begins, ends, checkVote(&voteStore{StableStore: bolt}, newest)
}

var nodeID = regexp.MustCompile(`^[0-9a-f]{32}$`)

// checkVote checks the values that have no checksum for plausibility: the node's term is never
// lower than that of its log or its vote.
func checkVote(stable raft.StableStore, newest uint64) error {
	term, err := stable.GetUint64([]byte("CurrentTerm"))
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return err
	}
	voted, err := stable.GetUint64([]byte(voteTermKey))
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		voted, err = 0, nil
	}
	if err != nil {
		return err
	}
	if term < newest || term < voted {
		return fmt.Errorf("the node's term %d is behind its log's %d or its vote's %d", term, newest, voted)
	}
	if candidate, err := stable.Get([]byte(voteCandKey)); err == nil {
		if id, _, _ := bytes.Cut(candidate, []byte(".")); !nodeID.Match(bytes.TrimSpace(id)) { // the generation follows the dot
			return fmt.Errorf("invalid vote for %q", candidate)
		}
	}
	return nil
}

// checkSnapshots verifies that the log, which covers the entries from begins to ends, continues
// where the newest intact snapshot ends. Otherwise Raft would start from any snapshot that it can
// read, and skip entries or lose acknowledged ones.
func checkSnapshots(dir string, begins, ends uint64) (aside []string, err error) {
	where := filepath.Join(dir, "snapshots")
	if _, err := os.Stat(where); errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	store, err := raft.NewFileSnapshotStoreWithLogger(dir, keptSnapshots, hclog.NewNullLogger())
	if err != nil {
		return nil, fmt.Errorf("open the snapshots in %s: %w", dir, err)
	}
	names, err := snapshotNames(where)
	if err != nil {
		return nil, err
	}
	var broken []snapshotName
	have, needed := uint64(0), uint64(0) // last index of the newest intact and the newest damaged snapshot
	for _, name := range names {
		_, r, err := store.Open(name.id)
		if err == nil {
			have = name.index
			r.Close()
			break
		}
		if isSystemError(err) {
			return nil, fmt.Errorf("read a snapshot: %w", err)
		}
		broken, needed = append(broken, name), max(needed, name.index)
	}
	switch {
	case len(broken) > 0 && max(have, ends) < needed:
		return nil, damaged(filepath.Join(where, broken[0].id), "the checksum of this snapshot is wrong, and the log ends before it")
	case len(broken) > 0 && begins > have+1:
		return nil, damaged(filepath.Join(where, broken[0].id),
			fmt.Sprintf("the checksum of this snapshot is wrong, and the log begins only at entry %d", begins))
	case begins > have+1:
		return nil, damaged(where, fmt.Sprintf("no snapshot reaches entry %d, where the log begins", begins))
	}
	for _, name := range broken {
		to := filepath.Join(dir, snapshotAsidePrefix+name.id)
		if err := os.Rename(filepath.Join(where, name.id), to); err != nil {
			return aside, fmt.Errorf("move a corrupt snapshot aside: %w", err)
		}
		aside = append(aside, to)
	}
	return aside, nil
}

// A snapshotName is the parsed directory name of a snapshot. It gives the term and index even if
// the contents are unreadable.
type snapshotName struct {
	id    string
	term  uint64
	index uint64
}

// snapshotNames lists the complete snapshots, the newest first.
func snapshotNames(dir string) (all []snapshotName, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list the snapshots: %w", err)
	}
	for _, e := range entries {
		var term, index, at uint64
		name := e.Name()
		if n, _ := fmt.Sscanf(name, "%d-%d-%d", &term, &index, &at); n == 3 && e.IsDir() && name == fmt.Sprintf("%d-%d-%d", term, index, at) {
			all = append(all, snapshotName{name, term, index})
		}
	}
	slices.SortFunc(all, func(a, b snapshotName) int { return cmp.Or(cmp.Compare(b.index, a.index), cmp.Compare(b.id, a.id)) })
	return all, nil
}
