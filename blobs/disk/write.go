package disk

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"malla/blobs"
	"malla/blobs/files"
)

// bufferSize is the size in bytes of the buffer for one stream.
const bufferSize = 128 << 10

var buffers = sync.Pool{New: func() any { return new([bufferSize]byte) }}

// Put implements [blobs.Store].
func (s *Store) Put(ctx context.Context, ref blobs.Ref, r io.Reader) error {
	_, err := s.PutFor(ctx, "", ref, r)
	return err
}

// PutFor is Put on behalf of an upload, which may later [Store.Discard] the chunk. It reports
// whether the chunk is new. If an intact copy exists, r is not read.
func (s *Store) PutFor(ctx context.Context, upload string, ref blobs.Ref, r io.Reader) (created bool, err error) {
	_, err = s.KeepFor(ctx, upload, ref)
	if err == nil {
		return false, nil
	}
	if !errors.Is(err, blobs.ErrNotFound) && !errors.Is(err, blobs.ErrCorrupt) {
		return false, err
	}
	st, err := s.stage()
	if err != nil {
		return false, err
	}
	defer st.abort()
	if err := st.fill(ctx, r); err != nil {
		return false, fmt.Errorf("write chunk %s: %w", ref.Short(), err)
	}
	if st.ref() != ref {
		return false, fmt.Errorf("%w: %s", blobs.ErrCorrupt, ref.Short())
	}
	// The chunk's age is measured with this process's clock, which the file system's need not match.
	now := time.Now()
	if err := os.Chtimes(st.file.Name(), now, now); err != nil {
		return false, fmt.Errorf("write chunk %s: %w", ref.Short(), s.fault(err))
	}
	return s.place(upload, ref, st.file)
}

// Adopt durably moves the file at path into the store as the chunk ref, and reports whether the
// chunk is new. The file is copied only if it is on another file system. The caller must have
// hashed the content and finished writing. After an error the file stays at path, unless fsync
// failed, in which case it is removed.
func (s *Store) Adopt(ctx context.Context, upload string, ref blobs.Ref, path string) (created bool, err error) {
	f, err := files.OpenWritten(path)
	if err != nil {
		return false, fmt.Errorf("adopt chunk %s: %w", ref.Short(), err)
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil {
		return false, err
	} else if info.Size() > blobs.ChunkSize {
		return false, fmt.Errorf("%w: %d bytes", blobs.ErrTooLarge, info.Size())
	}
	// The upload may have been paused for a day, so reset the chunk's age.
	now := time.Now()
	if err := os.Chtimes(path, now, now); err != nil {
		return false, s.fault(err)
	}
	created, err = s.place(upload, ref, f)
	if !errors.Is(err, syscall.EXDEV) {
		return created, err
	}
	if created, err = s.PutFor(ctx, upload, ref, f); err != nil {
		return false, err
	}
	return created, os.Remove(path)
}

// KeepFor verifies the chunk, durably updates its last-use time, and returns its size. The garbage
// collector then leaves it alone for a full grace period. Afterwards the chunk can be discarded
// only if the same upload created it. upload may be "".
func (s *Store) KeepFor(ctx context.Context, upload string, ref blobs.Ref) (int64, error) {
	c, err := s.open(ctx, ref)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	if err := s.checkOwned(); err != nil {
		return 0, err
	}
	defer s.lock(ref)()
	path := s.path(ref)
	info, err := os.Lstat(path)
	if err != nil {
		return 0, s.missingError(ref, err)
	}
	if !os.SameFile(info, c.info) {
		// The file was replaced after it was verified. Only a put does that, so the new file is
		// intact and fresh.
		s.marks.touch(ref, upload)
		return info.Size(), nil
	}
	now := time.Now()
	if err := os.Chtimes(path, now, now); err != nil {
		return 0, fmt.Errorf("keep chunk %s: %w", ref.Short(), s.fault(err))
	}
	if err := s.sync(c.file); err != nil {
		return 0, fmt.Errorf("keep chunk %s: %w", ref.Short(), s.fault(err))
	}
	s.marks.touch(ref, upload)
	if info, err = os.Lstat(path); err == nil {
		s.verified.touched(ref, info)
	}
	return c.Size(), nil
}

// place moves a written file into the store. It replaces an existing file, because the new bytes
// are verified and the old ones may be damaged.
func (s *Store) place(upload string, ref blobs.Ref, f *os.File) (created bool, err error) {
	if err := files.Seal(f); err != nil {
		return false, s.fault(err)
	}
	// Never retry a failed fsync: the kernel reports a lost page once and then marks it clean.
	if err := s.sync(f); err != nil {
		os.Remove(f.Name())
		return false, fmt.Errorf("sync chunk %s: %w", ref.Short(), s.fault(err))
	}
	if err := s.checkOwned(); err != nil {
		return false, err
	}
	path := s.path(ref)
	defer s.lock(ref)()
	_, err = os.Lstat(path)
	created = errors.Is(err, fs.ErrNotExist)
	if err := s.rename(f.Name(), path); err != nil {
		return false, fmt.Errorf("place chunk %s: %w", ref.Short(), s.fault(err))
	}
	if err := s.syncDir(filepath.Dir(path)); err != nil {
		err = fmt.Errorf("place chunk %s: %w", ref.Short(), s.fault(err))
		if created { // otherwise an acknowledged chunk must stay, as either the old or the new file
			err = errors.Join(err, s.unlink(ref))
		}
		return false, err
	}
	if created {
		s.marks.create(ref, upload)
	} else {
		s.marks.touch(ref, upload)
	}
	if info, err := f.Stat(); err == nil {
		s.verified.add(ref, info)
	}
	s.health.markStored(ref)
	return created, nil
}

// rename moves the file into the chunk's directory, first creating that directory durably if
// needed.
func (s *Store) rename(from, to string) error {
	err := files.Rename(from, to)
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	switch made := os.Mkdir(filepath.Dir(to), 0o700); {
	case errors.Is(made, fs.ErrExist):
		return err // the source file is missing
	case made != nil:
		return blobs.DirError(made)
	}
	if err := s.syncDir(filepath.Join(s.dir, "chunks")); err != nil {
		return err
	}
	return files.Rename(from, to)
}

// staged is a chunk that is being written and is not yet visible to readers.
type staged struct {
	store   *Store
	file    *os.File
	hash    hash.Hash
	size    int64
	release func()
}

func (s *Store) stage() (*staged, error) {
	release, err := s.Reserve(blobs.ChunkSize)
	if err != nil {
		return nil, err
	}
	f, err := files.CreateTemp(s.staging(), "put-*")
	if err != nil {
		release()
		return nil, fmt.Errorf("stage chunk: %w", s.fault(blobs.DirError(err)))
	}
	return &staged{store: s, file: f, hash: sha256.New(), release: release}, nil
}

// fill copies r into the staged file.
func (st *staged) fill(ctx context.Context, r io.Reader) error {
	buf := buffers.Get().(*[bufferSize]byte)
	defer buffers.Put(buf)
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		n, err := r.Read(buf[:])
		if st.size += int64(n); st.size > blobs.ChunkSize {
			return fmt.Errorf("%w: more than %d bytes", blobs.ErrTooLarge, blobs.ChunkSize)
		}
		if n > 0 {
			st.hash.Write(buf[:n])
			if _, err := st.file.Write(buf[:n]); err != nil {
				return st.store.fault(err)
			}
		}
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (st *staged) ref() blobs.Ref { return blobs.Ref(st.hash.Sum(nil)) }

// abort removes the file, unless it was moved into the store, and releases the reserved space.
func (st *staged) abort() {
	st.file.Close()
	os.Remove(st.file.Name()) // already gone after a rename
	st.release()
}
