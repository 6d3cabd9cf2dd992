// Package inplace serves chunks directly from the files in served folders. A chunk is the byte
// range of a file that has the chunk's hash. Nothing is copied, and the folders are never written
// to.
//
// malla does not own these files, so they may change or disappear at any time. A chunk is therefore
// verified when it is opened, and reads fail once the file has changed. The chunk is then available
// only if another node has a copy.
//
// A file with a provisional ref is served as a single chunk of any size. Its timestamps take the
// place of the hash.
//
// # Concurrency
//
// All methods are safe for concurrent use.
package inplace

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"malla/blobs"
)

// Store is an index from chunks to the files that contain them.
type Store struct {
	// Changed, if not nil, is called when a file is found to have changed. It must not block.
	Changed func(path string)

	private   func(at string) bool
	manifests *lru.Cache[*file, blobs.Manifest]
	verified  *lru.Cache[place, verification]
	lastRead  atomic.Int64 // in Unix nanoseconds

	mu     sync.RWMutex // guards the fields below
	paths  map[string]uint32
	files  map[uint32]*file
	lastID uint32
	index  index
	stale  int // locations of dropped files in the index
}

// A Version is a file as it was when it was read. Its results must not change.
type Version interface {
	Timestamps() Stamp
	// Provisional returns the provisional ref, or zero if the version never had one.
	Provisional() blobs.Ref
	// Manifest loads the manifest, which need not be in memory. The error is
	// [blobs.ErrProvisional] if the file has not been hashed.
	Manifest() (blobs.Manifest, error)
}

type file struct {
	Version
	path      string
	hashedAt  time.Time
	locations int
	relinked  atomic.Pointer[Stamp] // after the last change of its hard links
}

// explains reports whether the file's change time is as it was, or has changed with the number of its hard links.
func (f *file) explains(now Stamp) bool {
	last := f.lastStamp()
	if last.Links != 0 && now.Links != last.Links {
		f.relinked.Store(&now)
		return true
	}
	return now.Same(last)
}

func (f *file) lastStamp() Stamp { return *cmp.Or(f.relinked.Load(), new(f.Timestamps())) }

// A place is a part of a file: see [location].
type place struct {
	*file
	part int
}

// A verification says when a chunk had the right hash, and the file's change time then.
type verification struct{ at, changed time.Time }

const (
	cachedManifests = 16
	cachedChunks    = 4096
)

// New returns an empty store. It does not serve files whose real path is private; see [Open].
func New(private func(at string) bool) *Store {
	s := &Store{private: private, paths: map[string]uint32{}, files: map[uint32]*file{}}
	s.manifests, _ = lru.New[*file, blobs.Manifest](cachedManifests) // it fails only without a size
	s.verified, _ = lru.New[place, verification](cachedChunks)
	return s
}

// Keep adds a file to the index, replacing any earlier entry for the path. m is the version's
// manifest, or nil if it has none. hashed is when the file was hashed, or zero if that was before
// this process started.
func (s *Store) Keep(path string, v Version, m *blobs.Manifest, hashed time.Time) {
	parts := map[blobs.Ref]int{} // one location is enough for a chunk that the file repeats
	if ref := v.Provisional(); !ref.IsZero() {
		parts[ref] = partProvisional
	}
	if m != nil {
		for i, ref := range m.Chunks {
			parts[ref] = i
		}
		parts[m.Blob().Ref] = partManifest
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drop(path)
	s.lastID++
	s.paths[path], s.files[s.lastID] = s.lastID, &file{Version: v, path: path, hashedAt: hashed, locations: len(parts)}
	for ref, part := range parts {
		s.index.add(ref, s.lastID, part)
	}
}

// Drop removes a file from the index.
func (s *Store) Drop(path string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drop(path)
}

func (s *Store) drop(path string) {
	id, ok := s.paths[path]
	if !ok {
		return
	}
	s.stale += s.files[id].locations
	delete(s.paths, path)
	delete(s.files, id)
	if s.stale > s.index.len/4 {
		s.index.sweep(s.files)
		s.stale = 0
	}
}

// places returns the parts of files that may have the ref.
func (s *Store) places(ref blobs.Ref) (all []place) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, l := range s.index.find(ref) {
		if f := s.files[l.file]; f != nil {
			all = append(all, place{f, int(l.part)})
		}
	}
	return all
}

// confirm returns the manifest of the place's file, if it has one, or an error unless the place has
// the ref.
func (s *Store) confirm(p place, ref blobs.Ref) (m blobs.Manifest, err error) {
	if p.part == partProvisional {
		if p.Provisional() != ref {
			return m, errAbsent(ref)
		}
		return m, nil
	}
	m, cached := s.manifests.Get(p.file)
	if !cached {
		if m, err = p.Manifest(); err != nil {
			s.noteChange(p.path) // so that it is hashed again
			return m, fmt.Errorf("%w: list the chunks of a served file: %w", blobs.ErrUnavailable, err)
		}
		s.manifests.Add(p.file, m)
	}
	if p.part == partManifest && m.Blob().Ref != ref || p.part >= 0 && m.Chunks[p.part] != ref {
		return m, errAbsent(ref)
	}
	return m, nil
}

func errAbsent(ref blobs.Ref) error {
	return fmt.Errorf("%w: no file on this node contains %s", blobs.ErrNotFound, ref.Short())
}

func (s *Store) noteChange(path string) {
	if s.Changed != nil {
		s.Changed(path)
	}
}

// Open returns the verified chunk. The error is [blobs.ErrNotFound] if no file contains it, and
// [blobs.ErrUnavailable] if a file that contained it cannot be read.
func (s *Store) Open(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	err := errAbsent(ref)
	for _, p := range s.places(ref) {
		var m blobs.Manifest
		if m, err = s.confirm(p, ref); err != nil {
			continue
		}
		if p.part == partManifest {
			return manifest{bytes.NewReader(m.Encode())}, nil
		}
		var c blobs.Chunk
		if c, err = s.open(ctx, p, m, ref); err == nil {
			return c, nil
		}
	}
	return nil, err
}

func (s *Store) open(ctx context.Context, p place, m blobs.Manifest, ref blobs.Ref) (blobs.Chunk, error) {
	f, err := Open(p.path, s.private)
	if errors.Is(err, ErrPrivate) {
		s.noteChange(p.path)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: chunk %s: %w", blobs.ErrUnavailable, ref.Short(), err)
	}
	c := &chunk{open: f, of: p.file, strict: p.part == partProvisional, lastRead: &s.lastRead}
	if c.strict {
		c.SectionReader = io.NewSectionReader(f, 0, p.Timestamps().Size)
	} else {
		c.SectionReader = io.NewSectionReader(f, int64(p.part)*blobs.ChunkSize, m.ChunkLen(p.part))
	}
	now, err := c.check()
	if err == nil && !c.strict && !s.isVerified(p, now) {
		if err = c.hash(ctx, ref); err == nil {
			s.verified.Add(p, verification{time.Now(), now.Changed})
		}
	}
	if err != nil {
		if errors.Is(err, errChanged) {
			s.noteChange(p.path)
		}
		return nil, errors.Join(err, f.Close())
	}
	return c, nil
}

// LastRead returns when a chunk was last read.
func (s *Store) LastRead() time.Time { return time.Unix(0, s.lastRead.Load()) }

// verifiedFor is how long the verification of a chunk stays valid while its file is unchanged.
const verifiedFor = 5 * time.Minute

func (s *Store) isVerified(p place, now Stamp) bool {
	last, ok := s.verified.Get(p)
	if !ok {
		last = verification{p.hashedAt, p.Timestamps().Changed}
	}
	return time.Since(last.at) < verifiedFor && now.Changed.Equal(last.changed)
}

// ServedPath returns the real path of an unchanged file that contains the whole blob, so that another
// program can read it without a copy. The caller must not write to it.
func (s *Store) ServedPath(manifest blobs.Ref) (path string, ok bool) {
	for _, p := range s.places(manifest) {
		if at, ok := s.wholeFilePath(p, manifest); ok {
			return at, true
		}
	}
	return "", false
}

// wholeFilePath returns the real path of the file if ref names all of it and the file is unchanged.
func (s *Store) wholeFilePath(p place, ref blobs.Ref) (at string, ok bool) {
	if p.part >= 0 {
		return "", false
	}
	if _, err := s.confirm(p, ref); err != nil {
		return "", false
	}
	f, err := Open(p.path, s.private)
	if err != nil {
		return "", false
	}
	defer f.Close()
	c := chunk{open: f, of: p.file, strict: p.part == partProvisional}
	if _, err := c.check(); err != nil {
		return "", false
	}
	at, err = locate(f)
	return at, err == nil
}
