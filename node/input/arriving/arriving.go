// Package arriving reads a file whose upload is not complete. Any node can do that: the replicated state lists the
// chunks that are stored, and the end of the file is a blob of its own.
package arriving

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// Blobs reads stored bytes.
type Blobs interface {
	Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error)
	OpenChunks(ctx context.Context, chunks []blobs.Ref, size int64) blobs.Reader
}

// Uploads opens unfinished uploads.
type Uploads struct {
	State state.Views
	Blobs Blobs
}

// patience is how long a read waits for an upload that gets no further.
const patience = time.Minute

// ErrStopped means that the bytes will not come soon, or never.
var ErrStopped = errors.New("the upload has stopped")

// A MissingError means that a byte has not arrived, and lies too far ahead to wait for it.
type MissingError struct{ Offset int64 }

func (e *MissingError) Error() string {
	return fmt.Sprintf("byte %d has not been uploaded yet", e.Offset)
}

// Open returns a reader of a resumable upload that ends with tail. It waits for the bytes before the offset horizon.
func (all Uploads) Open(ctx context.Context, u *state.Upload, tail blobs.Blob, horizon int64) blobs.Reader {
	return &reader{all: all, ctx: ctx, id: u.ID, size: u.Resumable.Length, tail: tail, horizon: horizon}
}

type reader struct {
	all           Uploads
	ctx           context.Context
	id            string
	tail          blobs.Blob
	size, horizon int64

	pos   int64
	part  blobs.Reader // nil until the first read
	start int64        // offset of part in the file
}

func (r *reader) Size() int64 { return r.size }

func (r *reader) Close() error {
	part := r.part
	if r.part = nil; part == nil {
		return nil
	}
	return part.Close()
}

func (r *reader) Seek(off int64, whence int) (int64, error) {
	off += map[int]int64{io.SeekCurrent: r.pos, io.SeekEnd: r.size}[whence]
	if off < 0 {
		return 0, errors.New("upload: seek to before the beginning")
	}
	r.pos = off
	return off, nil
}

func (r *reader) Read(p []byte) (int, error) {
	if r.pos >= r.size {
		return 0, io.EOF
	}
	if r.part == nil || r.pos < r.start || r.pos >= r.start+r.part.Size() {
		if err := errors.Join(r.Close(), r.openPart()); err != nil {
			return 0, err
		}
	}
	if _, err := r.part.Seek(r.pos-r.start, io.SeekStart); err != nil {
		return 0, err
	}
	n, err := r.part.Read(p)
	r.pos += int64(n)
	return n, err
}

// openPart opens the chunks or the blob with the byte at r.pos, as soon as there are any.
func (r *reader) openPart() (err error) {
	late := time.NewTimer(patience)
	defer late.Stop()
	for stored := int64(0); ; {
		view := r.all.State.View()
		u, _ := view.Upload(r.id)
		switch now := u.Resumable; {
		case now == nil:
			return ErrStopped
		case !now.Blob.Ref.IsZero():
			r.start = 0
			r.part, err = r.all.Blobs.Open(r.ctx, now.Blob.Ref)
			return err
		case r.pos >= r.size-r.tail.Size:
			r.start = r.size - r.tail.Size
			r.part, err = r.all.Blobs.Open(r.ctx, r.tail.Ref)
			return err
		case r.pos < now.Stored:
			r.start, r.part = 0, r.all.Blobs.OpenChunks(r.ctx, now.Chunks[:blobs.ChunkCount(now.Stored)], now.Stored)
			return nil
		case r.pos >= r.horizon:
			return &MissingError{r.pos}
		case now.Stored > stored:
			stored = now.Stored
			late.Reset(patience)
		}
		select {
		case <-view.Changed():
		case <-late.C:
			return ErrStopped
		case <-r.ctx.Done():
			return r.ctx.Err()
		}
	}
}
