package disk

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"

	"malla/blobs"
	"malla/blobs/files"
)

// A Chunk is an open, verified chunk. It implements [blobs.Chunk].
type Chunk struct {
	file *os.File
	info os.FileInfo
}

func (c *Chunk) Read(p []byte) (int, error)                { return c.file.Read(p) }
func (c *Chunk) ReadAt(p []byte, off int64) (int, error)   { return c.file.ReadAt(p, off) }
func (c *Chunk) Seek(off int64, whence int) (int64, error) { return c.file.Seek(off, whence) }
func (c *Chunk) Close() error                              { return c.file.Close() }

// Size returns the length of the chunk in bytes.
func (c *Chunk) Size() int64 { return c.info.Size() }

// File returns the underlying file, for zero-copy transfers (sendfile, copy_file_range). It is
// closed with the chunk and must not be written.
func (c *Chunk) File() *os.File { return c.file }

// Open implements [blobs.Store]. The chunk is a [*Chunk].
func (s *Store) Open(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	c, err := s.open(ctx, ref)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// OpenFresh is like Open for a chunk that was verified recently and so needs no hashing. For any
// other chunk it returns false.
func (s *Store) OpenFresh(ref blobs.Ref) (blobs.Chunk, bool) {
	if !s.verified.hasRef(ref) {
		return nil, false
	}
	c, fresh, err := s.openFile(ref)
	if err != nil {
		return nil, false
	}
	if !fresh {
		c.Close()
		return nil, false
	}
	return c, true
}

func (s *Store) open(ctx context.Context, ref blobs.Ref) (*Chunk, error) {
	quarantined := s.quarantined.has(ref) // first, because another reader may restore it at any time
	c, fresh, err := s.openFile(ref)
	if quarantined && errors.Is(err, blobs.ErrNotFound) {
		s.recheckQuarantined(ref)
		c, fresh, err = s.openFile(ref)
	}
	if err != nil || fresh {
		return c, err
	}
	if err := s.verify(ctx, ref, c.file, c.info); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// openFile opens the chunk's file and reports whether it was verified recently.
func (s *Store) openFile(ref blobs.Ref) (c *Chunk, fresh bool, err error) {
	// O_NONBLOCK has no effect on a regular file, but it stops Go from trying to poll it, which
	// saves four system calls per chunk.
	f, err := files.OpenFile(s.path(ref), os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, false, s.missingError(ref, err)
	}
	info, err := f.Stat()
	if err != nil {
		return nil, false, errors.Join(err, f.Close())
	}
	return &Chunk{file: f, info: info}, s.verified.has(ref, info), nil
}

// verify hashes the whole file and quarantines it if it is unreadable or has the wrong hash.
func (s *Store) verify(ctx context.Context, ref blobs.Ref, f *os.File, info os.FileInfo) error {
	if err := s.rehash(ctx, ref, f, info, func(int) error { return nil }); err != nil {
		return err
	}
	s.verified.add(ref, info)
	return nil
}

// rehash is like [Store.verify] but does not cache the result. It calls paced, which may block,
// with the size of each read. A chunk is quarantined only if it fails twice, because a disk may
// fail briefly and a bit may flip in memory.
func (s *Store) rehash(ctx context.Context, ref blobs.Ref, f *os.File, info os.FileInfo, paced func(n int) error) error {
	wrong, err := s.hash(ctx, ref, f, paced)
	if wrong == nil || err != nil {
		return err
	}
	if err := s.inconclusive(ref, wrong); err != nil {
		return err
	}
	forget(f) // the page cache would give the same bytes again
	again, err := s.hash(ctx, ref, f, paced)
	if err != nil {
		return err
	}
	if again == nil {
		s.log.Warn("chunk failed one read but is intact", "ref", ref.String(), "cause", wrong)
		return nil
	}
	if err := s.inconclusive(ref, again); err != nil {
		return err
	}
	return s.quarantine(ref, info, again)
}

var errHashMismatch = errors.New("hash mismatch")

// hash reads the whole file. It returns what is wrong with the chunk, if anything, and separately
// the error of ctx or paced, which says nothing about the chunk.
func (s *Store) hash(ctx context.Context, ref blobs.Ref, f *os.File, paced func(n int) error) (wrong, err error) {
	buf := buffers.Get().(*[bufferSize]byte)
	defer buffers.Put(buf)
	h := sha256.New()
	for off := int64(0); ; {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		n, err := s.read(f, buf[:], off)
		h.Write(buf[:n])
		off += int64(n)
		if err != nil && err != io.EOF {
			return err, nil
		}
		if err := paced(n); err != nil {
			return nil, err
		}
		if err == io.EOF {
			break
		}
	}
	if blobs.Ref(h.Sum(nil)) != ref {
		return errHashMismatch, nil
	}
	return nil, nil
}

// inconclusive returns an error if an unreadable chunk may still be intact and so must not be quarantined.
// That is the case if the whole disk is failing, since it may come back with all its chunks, or if
// the process has run out of resources. A bad sector does count against the chunk.
func (s *Store) inconclusive(ref blobs.Ref, wrong error) error {
	if wrong == errHashMismatch {
		return nil
	}
	if files.IsResourceShortage(wrong) {
		return fmt.Errorf("read chunk %s: %w", ref.Short(), wrong)
	}
	if err := s.Probe(); err != nil {
		return fmt.Errorf("read chunk %s: %w: %w", ref.Short(), err, wrong)
	}
	return nil
}

// Link verifies the chunk and creates dst as a hard link to it, so that another program can read it
// without a copy. If dst is on another file system, the error is a [*os.LinkError]. The caller must
// remove dst and must not write to it.
func (s *Store) Link(ctx context.Context, ref blobs.Ref, dst string) error {
	c, err := s.open(ctx, ref)
	if err != nil {
		return err
	}
	defer c.Close()
	// Between the check and the link only a put could replace the file, with
	// the same bytes.
	return os.Link(s.path(ref), dst)
}
