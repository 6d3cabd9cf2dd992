package inplace

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"malla/blobs"
)

var errChanged = fmt.Errorf("%w: its file has changed", blobs.ErrNotFound)

// chunk is a byte range of an open file.
type chunk struct {
	*io.SectionReader
	open   *os.File
	of     *file // the version that has these bytes
	strict bool  // no hash vouches for the bytes, so the change time counts too

	lastRead *atomic.Int64
}

func (c *chunk) Close() error { return c.open.Close() }

// linkTime is enough to make a hard link. Meanwhile a file may show the new change time with the old number of links.
const linkTime = 50 * time.Millisecond

// check returns the file's current stamp, and an error if the file has changed since it was
// indexed.
func (c *chunk) check() (Stamp, error) {
	info, err := c.open.Stat()
	if err == nil && c.strict && !StampOf(info).Same(c.of.lastStamp()) {
		time.Sleep(linkTime)
		info, err = c.open.Stat()
	}
	if err != nil {
		return Stamp{}, fmt.Errorf("%w: %w", blobs.ErrUnavailable, err)
	}
	now := StampOf(info)
	if !now.sameIgnoringCtime(c.of.Timestamps()) || c.strict && !c.of.explains(now) {
		return now, errChanged
	}
	return now, nil
}

func (c *chunk) hash(ctx context.Context, ref blobs.Ref) error {
	h := sha256.New()
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		n, err := io.CopyN(h, c.SectionReader, 1<<20)
		if n == 0 || err != nil && err != io.EOF {
			if err != nil && err != io.EOF {
				return fmt.Errorf("%w: %w", blobs.ErrUnavailable, err)
			}
			break
		}
	}
	if _, err := c.Seek(0, io.SeekStart); err != nil {
		return err
	}
	if blobs.Ref(h.Sum(nil)) != ref {
		return errChanged // despite the unchanged modification time
	}
	_, err := c.check()
	return err
}

// Read implements [io.Reader].
func (c *chunk) Read(b []byte) (int, error) { return c.checkRead(c.SectionReader.Read(b)) }

// ReadAt implements [io.ReaderAt].
func (c *chunk) ReadAt(b []byte, at int64) (int, error) {
	return c.checkRead(c.SectionReader.ReadAt(b, at))
}

// checkRead discards the result of a read if the file has changed. A file that got shorter must
// not seem to end normally.
func (c *chunk) checkRead(n int, err error) (int, error) {
	c.lastRead.Store(time.Now().UnixNano())
	if _, changed := c.check(); changed != nil {
		return 0, changed
	}
	return n, err
}

// manifest is an encoded manifest, served as a chunk from memory.
type manifest struct{ *bytes.Reader }

func (manifest) Close() error { return nil }
