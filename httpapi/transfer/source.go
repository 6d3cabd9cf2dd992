package transfer

import (
	"errors"
	"io"
	"os"

	"malla/blobs"
)

// A spanReader returns its content in spans that can be sent with sendfile when they are in local
// files. The reader of blobs/replica implements it.
type spanReader interface {
	// Span returns a reader for the next 1 to n bytes and advances past them. It returns io.EOF at
	// the end.
	Span(n int64) (io.Reader, int64, error)
}

// A Source is content that a [Writer] sends in spans. It records the last read error.
type Source struct {
	blobs.Reader
	taken int64 // bytes returned by Read
	err   error
}

// Err returns the last read error other than io.EOF, or nil.
func (r *Source) Err() error { return r.err }

// Read implements [io.Reader].
func (r *Source) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.taken += int64(n)
	return n, r.watch(err)
}

func (r *Source) watch(err error) error {
	if err != nil && !errors.Is(err, io.EOF) {
		r.err = err
	}
	return err
}

// send writes one span of at most n bytes to dst, and leaves the reader positioned after the bytes
// written. If the copy fails, it retries the rest of the span with Read. That distinguishes a
// broken disk, for which another node takes over, from a disconnected client. A client that is only
// slow shows up as a deadline error.
func (r *Source) send(dst io.Writer, n int64) (int64, error) {
	from, ok := r.Reader.(spanReader)
	if !ok {
		return r.copy(dst, n)
	}
	span, n, err := from.Span(n)
	if err != nil {
		return 0, r.watch(err)
	}
	sent, late := io.Copy(dst, span) // which side failed is determined below
	if sent == n {
		return sent, nil
	}
	if _, err := r.Seek(sent-n, io.SeekCurrent); err != nil {
		return sent, r.watch(err)
	}
	if errors.Is(late, os.ErrDeadlineExceeded) { // files have no deadline, so this is the connection's
		return sent, late
	}
	rest, err := r.copy(dst, n-sent)
	return sent + rest, err
}

// copy is like send, but uses Read.
func (r *Source) copy(dst io.Writer, n int64) (int64, error) {
	before := r.taken
	sent, err := io.CopyN(dst, r, n)
	if ahead := r.taken - before - sent; ahead > 0 { // read, but not written to dst
		if _, err := r.Seek(-ahead, io.SeekCurrent); err != nil {
			return sent, r.watch(err)
		}
	}
	return sent, err
}
