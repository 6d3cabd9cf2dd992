// Package disk stores chunks as files on the local disk. An acknowledged chunk survives a power
// cut, and a damaged chunk is never returned.
//
// The chunk with the Ref abcdef… is stored at chunks/ab/cdef…. Its modification time is when it
// was last put or kept, and is used by the garbage collector. Files being written are in staging/,
// and damaged files are in quarantine/.
//
// # Invariants
//
//   - A file under chunks/ is complete: it was written elsewhere, fsynced and renamed, and the
//     directory was fsynced before the write was acknowledged.
//   - No byte of a chunk is returned unless the whole chunk was verified within [verifiedFor].
//   - No write starts if it could use the reserved disk space.
//   - Paths are derived only from refs, never from user input.
//
// # Concurrency
//
// All methods are safe for concurrent use. Operations that decide whether a chunk exists (put,
// keep, discard, remove) hold the lock for the ref's first byte during their few metadata calls.
// Reading and hashing never hold it.
package disk

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/files"
)

// Config configures a [Store].
type Config struct {
	Dir     string       // created if missing
	Reserve int64        // bytes left free for the Raft log and other programs
	Logger  *slog.Logger // nil discards
	// Free returns the free and the total bytes of the disk that holds dir.
	// Nil asks the operating system.
	Free func(dir string) (free, total int64, err error)
	// Owned returns an error if Dir has become the folder of another store, as after a mount. The
	// disk then counts as broken. It may be nil.
	Owned func() error
}

// A Store is a [blobs.Store] on this node's disk. Only one Store may be open
// on a folder at a time.
type Store struct {
	dir         string
	owned       func() error
	log         *slog.Logger
	sync        func(*os.File) error                                     // how a file or folder is made durable
	read        func(f *os.File, p []byte, off int64) (n int, err error) // how a chunk is read to be hashed
	space       *diskSpace
	verified    *verifiedCache
	marks       *uploadMarks
	health      health
	quarantined quarantineIndex
	locks       [256]sync.Mutex // first byte of a ref -> guards the files with it in chunks/ and their marks
}

// Open returns the store in cfg.Dir and removes what an earlier process left
// half-made there. There is nothing to close.
func Open(cfg Config) (*Store, error) {
	return open(cfg, files.Sync)
}

func open(cfg Config, sync func(*os.File) error) (*Store, error) {
	s := &Store{
		dir:         cfg.Dir,
		owned:       cfg.Owned,
		log:         cfg.Logger,
		sync:        sync,
		read:        (*os.File).ReadAt,
		space:       newDiskSpace(cfg.Dir, cfg.Reserve, cfg.Free),
		verified:    newVerifiedCache(),
		marks:       newUploadMarks(),
		health:      health{unrepaired: map[blobs.Ref]struct{}{}},
		quarantined: quarantineIndex{all: map[blobs.Ref]quarantinedFile{}},
	}
	s.log = cmp.Or(s.log, slog.New(slog.DiscardHandler))
	if err := s.prepare(); err != nil {
		return nil, fmt.Errorf("open chunk store: %w", err)
	}
	return s, nil
}

// prepare removes what was half-made and syncs the folders that exist: a
// process that was killed may have renamed a chunk into one without getting to
// the sync.
func (s *Store) prepare() error {
	if err := os.RemoveAll(s.staging()); err != nil {
		return err
	}
	for _, dir := range []string{s.staging(), s.quarantineDir(), filepath.Join(s.dir, "chunks")} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
	}
	if err := s.loadQuarantine(); err != nil {
		return err
	}
	for i := range s.locks {
		err := s.syncDir(s.prefix(byte(i)))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for _, dir := range []string{filepath.Join(s.dir, "chunks"), s.dir, filepath.Dir(s.dir)} {
		if err := s.syncDir(dir); err != nil {
			return err
		}
	}
	return nil
}

// Stat implements [blobs.Store]. It does not verify.
func (s *Store) Stat(ctx context.Context, ref blobs.Ref) (int64, error) {
	info, err := os.Lstat(s.path(ref))
	if err != nil {
		return 0, s.missingError(ref, err)
	}
	return info.Size(), nil
}

// Delete implements [blobs.Store].
func (s *Store) Delete(ctx context.Context, ref blobs.Ref) error {
	defer s.lock(ref)()
	return s.unlink(ref)
}

// Remove deletes the chunk unless it was put or kept after the given time, and reports whether it
// did. It also removes quarantined copies, since the caller knows that the chunk is safe elsewhere
// or unused.
func (s *Store) Remove(ctx context.Context, ref blobs.Ref, after time.Time) (bool, error) {
	defer s.lock(ref)()
	info, err := os.Lstat(s.path(ref))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if info.ModTime().After(after) {
		return false, nil
	}
	damaged := s.quarantined.has(ref)
	if err := s.unlink(ref); err != nil {
		return false, err
	}
	if damaged {
		return true, s.clearCopies(ref)
	}
	return true, nil
}

// Discard deletes the chunk if the given upload created it and nobody else has put or kept it
// since, and reports whether it did. The creator is remembered only briefly and only in memory; if
// it is unknown, the chunk stays.
func (s *Store) Discard(ctx context.Context, upload string, ref blobs.Ref) (bool, error) {
	defer s.lock(ref)()
	if !s.marks.created(ref, upload) {
		return false, nil
	}
	err := s.unlink(ref)
	return err == nil, err
}

// unlink removes the chunk's file; the caller holds its lock.
func (s *Store) unlink(ref blobs.Ref) error {
	s.marks.clear(ref)
	s.verified.forget(ref)
	s.quarantined.forget(ref)
	err := os.Remove(s.path(ref))
	if errors.Is(err, fs.ErrNotExist) {
		err = s.checkDir()
	}
	if err != nil {
		return fmt.Errorf("delete chunk %s: %w", ref.Short(), s.fault(err))
	}
	return nil
}

// Each calls f for every chunk, in ref order, with its size in bytes and the time it was last put
// or kept. It stops at f's first error. Chunks that are added or removed concurrently may be
// skipped.
func (s *Store) Each(ctx context.Context, f func(ref blobs.Ref, size int64, used time.Time) error) error {
	for i := range s.locks {
		if err := s.In(ctx, byte(i), f); err != nil {
			return err
		}
	}
	return nil
}

// In is Each for the chunks whose refs begin with that byte.
func (s *Store) In(ctx context.Context, first byte, f func(ref blobs.Ref, size int64, used time.Time) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	prefix := fmt.Sprintf("%02x", first)
	entries, err := os.ReadDir(s.prefix(first))
	if errors.Is(err, fs.ErrNotExist) {
		err = s.checkDir()
	}
	if err != nil {
		return fmt.Errorf("list chunks: %w", s.fault(err))
	}
	for _, e := range entries {
		ref, err := blobs.ParseRef(prefix + e.Name())
		if err != nil {
			s.log.Warn("unexpected file in the chunk store", "name", prefix+"/"+e.Name())
			continue
		}
		info, err := e.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return fmt.Errorf("list chunks: %w", s.fault(err))
		}
		if err := f(ref, info.Size(), info.ModTime()); err != nil {
			return err
		}
	}
	return nil
}

// checkDir returns an error if the chunks directory is missing. This distinguishes a disconnected disk
// from a prefix directory that has not been created yet.
func (s *Store) checkDir() error {
	_, err := os.Stat(filepath.Join(s.dir, "chunks"))
	return blobs.DirError(err)
}

// checkOwned must succeed before a write is acknowledged; see [Config].Owned.
func (s *Store) checkOwned() error {
	if s.owned == nil {
		return nil
	}
	if err := s.owned(); err != nil {
		return s.fault(fmt.Errorf("%w: %w", blobs.ErrBroken, err))
	}
	return nil
}

// Free returns how many bytes may still be written, excluding the reserve and writes in progress,
// and the size of the disk.
func (s *Store) Free() (free, total int64, err error) { return s.space.left() }

// Reserve sets n bytes aside for a file that will be handed to Adopt, until
// release is called. It returns [blobs.ErrFull] where the reserve would be used,
// and [blobs.ErrBroken] while the disk does not work.
func (s *Store) Reserve(n int64) (release func(), err error) {
	if err := s.checkHealth(); err != nil {
		return nil, err
	}
	return s.space.take(n)
}

func (s *Store) staging() string { return filepath.Join(s.dir, "staging") }

func (s *Store) prefix(first byte) string {
	return filepath.Join(s.dir, "chunks", hex.EncodeToString([]byte{first}))
}

func (s *Store) path(ref blobs.Ref) string {
	return filepath.Join(s.prefix(ref[0]), hex.EncodeToString(ref[1:]))
}

// lock locks the ref and returns the function that unlocks it.
func (s *Store) lock(ref blobs.Ref) (unlock func()) {
	mu := &s.locks[ref[0]]
	mu.Lock()
	return mu.Unlock
}

// syncDir makes the entries of dir durable.
func (s *Store) syncDir(dir string) error {
	s.health.written()
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(s.sync(d), d.Close())
}

// missingError returns the error for a chunk file that could not be opened or statted. It is
// [blobs.ErrNotFound] only if the disk itself is still connected.
func (s *Store) missingError(ref blobs.Ref, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := s.checkDir(); err != nil {
		return fmt.Errorf("look for chunk %s: %w", ref.Short(), s.fault(err))
	}
	return fmt.Errorf("%w: %s", blobs.ErrNotFound, ref.Short())
}
