// Package upload turns incoming bytes into blobs. It splits them into chunks as they arrive, has
// each finished chunk replicated, and finally stores the manifest, whose Ref identifies the
// upload's content.
//
// [Store.Write] does this in one call. A resumable upload is created, appended to any number of
// times, and finished. Its acknowledged bytes are on this node's disk and survive a restart.
//
// # Invariants
//
//   - Bytes are hashed as they arrive and written only once: the file of a finished chunk is moved
//     into the chunk store.
//   - The reported offset covers only bytes that are fsynced here or replicated.
//   - At most one chunk of an upload is filled while another is replicated, so memory use does not
//     grow with the size of the upload.
//   - Discarding an upload never removes chunks that anything else may need.
//
// # Concurrency
//
// All methods are safe for concurrent use. An upload allows one Append, Finish or Discard at a
// time; a concurrent one returns [ErrBusy].
//
// # In a mesh
//
// This package handles one node's disk. Package node/uploads copies a [Snapshot] of each resumable
// upload into the replicated state, so that another node can [Store.Restore] it.
package upload

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/blobs"
)

var (
	// ErrNotFound means that this node has no such upload.
	ErrNotFound = errors.New("upload not found")
	// ErrBusy means that another call is working on the upload.
	ErrBusy = errors.New("the upload is in use")
	// ErrOffset means that bytes were sent for the wrong offset.
	ErrOffset = errors.New("the upload continues at another offset")
	// ErrIncomplete means that bytes of the upload are still missing.
	ErrIncomplete = errors.New("the upload is not complete")
	// ErrMoved means that another node has taken over the upload.
	ErrMoved = errors.New("the upload has moved to another node")
	// ErrFinished means that the upload accepts no more bytes.
	ErrFinished = errors.New("the upload is finished")
)

// Dest stores the chunks. Package replica implements it.
type Dest interface {
	// Reserve reserves n bytes on this disk until release is called, or returns [blobs.ErrFull].
	Reserve(n int64) (release func(), err error)
	// Spread moves the file at path, which is on the same disk as the chunks, into the store as the
	// chunk ref. It returns when enough nodes have a copy. After [blobs.ErrUnavailable], this node
	// has one.
	Spread(ctx context.Context, upload string, ref blobs.Ref, path string) error
	// Confirm ensures that enough nodes still have each chunk and that it is not about to be
	// garbage collected.
	Confirm(ctx context.Context, upload string, refs []blobs.Ref) error
	// Open returns a reader for a stored blob.
	Open(ctx context.Context, blob blobs.Ref) (blobs.Reader, error)
	// Manifest returns the manifest of a stored blob.
	Manifest(ctx context.Context, blob blobs.Ref) (blobs.Manifest, error)
	// Discard removes the chunks that only this upload has used.
	Discard(ctx context.Context, upload string, refs []blobs.Ref) error
}

// Config configures a [Store]. Zero durations select the defaults.
type Config struct {
	Dir    string // created if missing; chunks are copied unless it is on the chunk store's file system
	Dest   Dest
	Logger *slog.Logger // nil discards

	Parallel func() int // returns how many chunks of an upload to replicate at once; nil: one

	// Watch wraps the reader of an upload's bytes from an offset on. It may be nil.
	Watch func(id string, offset int64, r io.Reader) io.Reader

	BeforeKeep func() error // called before [Store.Keep] writes anything; may be nil

	Self  string // id of this node
	Peers blobs.Peers
	// Patience is the timeout for requests to other nodes. Default 3 seconds.
	Patience time.Duration

	// ConfirmAfter is the age at which an upload's chunks must be confirmed before it is finished.
	// It must be well below the garbage collector's grace period. Default 12 hours.
	ConfirmAfter time.Duration
}

// Store holds the uploads that this node receives.
type Store struct {
	cfg Config

	copying sync.Mutex // serializes requests from nodes at format level 7

	mu      sync.Mutex         // guards the field below
	uploads map[string]*upload // by id; resumable uploads and those made by Write
}

// Open opens the store in cfg.Dir and loads its unfinished uploads. It removes files that belong to
// no upload.
func Open(cfg Config) (*Store, error) {
	if cfg.Self == "" || cfg.Peers == nil {
		return nil, errors.New("open uploads: Self and Peers must be set, even on a single node")
	}
	cfg.ConfirmAfter = cmp.Or(cfg.ConfirmAfter, 12*time.Hour)
	cfg.Patience = cmp.Or(cfg.Patience, 3*time.Second)
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	s := &Store{cfg: cfg, uploads: map[string]*upload{}}
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("open uploads: %w", err)
	}
	entries, err := os.ReadDir(cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("open uploads: %w", err)
	}
	for _, e := range entries {
		id, _, _ := strings.Cut(e.Name(), ".")
		_, err := s.get(id)
		if errors.Is(err, ErrNotFound) || strings.HasSuffix(e.Name(), newSuffix) {
			os.Remove(filepath.Join(cfg.Dir, e.Name()))
		} else if err != nil {
			cfg.Logger.Error("could not load an upload", "upload", id, "err", err)
		}
	}
	return s, nil
}

// Self returns the id of this node.
func (s *Store) Self() string { return s.cfg.Self }

// Close does nothing: a store keeps no file open between calls.
func (s *Store) Close() error { return nil }

// NewID returns a new upload id of 32 random hex digits.
func NewID() string {
	var id [16]byte
	rand.Read(id[:])
	return hex.EncodeToString(id[:])
}

var validID = regexp.MustCompile(`^[0-9a-zA-Z_-]{1,64}$`) // ids are used in file names

// get returns the upload, reading its journal if necessary. The error is [ErrNotFound] if there is
// no such upload here, and [blobs.ErrUnavailable] if its journal is currently unreadable.
func (s *Store) get(id string) (*upload, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if u := s.uploads[id]; u != nil {
		return u, nil
	}
	if !validID.MatchString(id) {
		return nil, ErrNotFound
	}
	st, whole, torn, err := readState(s.journal(id))
	if err == nil && torn > 0 {
		err = os.Truncate(s.journal(id), whole)
	}
	switch {
	case errors.Is(err, errBadEntry):
		s.cfg.Logger.Warn("the journal of an upload is corrupt", "upload", id)
		return nil, ErrNotFound
	case errors.Is(err, os.ErrNotExist):
		return nil, ErrNotFound
	case err != nil:
		return nil, fmt.Errorf("%w: the journal of an upload cannot be read: %v", blobs.ErrUnavailable, err)
	}
	u := &upload{id: id, writer: NewID(), state: st}
	u.unconfirmed = len(u.refs())
	s.uploads[id] = u
	return u, nil
}

func (s *Store) add(u *upload) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.uploads[u.id] = u
}

// isCurrent reports whether u is still the current upload for its id. A dropped upload must not be
// written to.
func (s *Store) isCurrent(u *upload) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.uploads[u.id] == u
}

func (s *Store) remove(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.uploads, id)
}

func (s *Store) all() []*upload {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.uploads))
}

// Resumables returns all resumable uploads on this disk.
func (s *Store) Resumables() (all []Info) {
	for _, u := range s.all() {
		if info := u.info(); !info.Created.IsZero() {
			all = append(all, info)
		}
	}
	return all
}

// Held yields the chunks of all local uploads that no record may reference yet. The garbage
// collector must keep them.
func (s *Store) Held(yield func(blobs.Ref) bool) {
	for _, u := range s.all() {
		for _, ref := range u.refs() {
			if !yield(ref) {
				return
			}
		}
	}
}
