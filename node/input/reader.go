package input

import (
	"context"
	"fmt"
	"io"
	"os"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// ErrChanged means that another program has written, replaced, moved or removed a file of this machine.
var ErrChanged = fmt.Errorf("%w: the file changed while it was read", blobs.ErrNotFound)

// A Reader reads the true bytes of a source, and makes no copy. It is not safe for concurrent use.
type Reader struct {
	ctx    context.Context
	source Source
	ranges Ranges // nil until it is needed

	served *os.File    // opened through a link; nil unless the source is a file of this machine
	target string      // of the link
	was    os.FileInfo // of served, when it was opened
}

// Unlinked returns a reader that works until ctx ends, for a few reads. The store then checks each of them for changes.
// The caller must close it.
func (s Source) Unlinked(ctx context.Context) *Reader { return &Reader{ctx: ctx, source: s} }

// Reader is like [Source.Unlinked], but reads a file of this machine directly, through a link at path.
func (s Source) Reader(ctx context.Context, path string) *Reader {
	r := s.Unlinked(ctx)
	target, ok := s.servedPath()
	if !ok || os.Symlink(target, path) != nil {
		return r
	}
	file, err := os.Open(path)
	if err == nil {
		r.was, err = file.Stat()
	}
	if err != nil || !s.isServedAt(target) { // it has changed just now; its copies may be readable
		file.Close()
		os.Remove(path)
		return r
	}
	r.served, r.target = file, target
	return r
}

func (s Source) isServedAt(path string) bool {
	at, ok := s.servedPath()
	return ok && at == path
}

// Served reports whether a file of this machine is read where it is.
func (r *Reader) Served() bool { return r.served != nil }

// ReadAt implements [io.ReaderAt]. Its bytes count for [ffmpeg.WithActivity].
func (r *Reader) ReadAt(p []byte, at int64) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	ffmpeg.AddActivity(r.ctx, len(p))
	if r.served != nil {
		return r.served.ReadAt(p, at)
	}

	end := min(at+int64(len(p)), r.source.size)
	if at >= end {
		return 0, io.EOF
	}
	from, err := r.Range(media.Span{From: at, To: end})
	if err != nil {
		return 0, err
	}
	n, err := io.ReadFull(from, p[:end-at])
	if err == nil && n < len(p) {
		err = io.EOF
	}
	return n, err
}

// Skipper returns a reader for a parser that skips most of the file.
func (r *Reader) Skipper() io.ReaderAt { return ffmpeg.NewSkipper(r.ctx, r, r.served) }

// Range implements [Ranges], from the source itself and not through a link.
func (r *Reader) Range(s media.Span) (io.Reader, error) {
	if r.ranges == nil {
		opened, err := r.source.open(r.ctx)
		if err != nil {
			return nil, err
		}
		r.ranges = opened
	}
	return r.ranges.Range(s)
}

// CheckUnchanged takes the error of what has read the source. It returns [ErrChanged] instead if the source has changed.
func (r *Reader) CheckUnchanged(err error) error {
	if r.served == nil {
		return err
	}
	// Programs open the file by its name, so they may have got another one.
	opened, unknown := r.served.Stat()
	named, gone := os.Stat(r.target)
	if unknown != nil || gone != nil {
		return ErrChanged
	}
	if !r.isAsItWas(opened) || !r.isAsItWas(named) {
		return ErrChanged
	}
	if !os.SameFile(named, opened) && !r.source.isServedAt(r.target) { // some shares have no stable file numbers
		return ErrChanged
	}
	return err
}

// isAsItWas compares the change time too, which shows that a file was moved away and back.
func (r *Reader) isAsItWas(info os.FileInfo) bool {
	was, now := inplace.StampOf(r.was), inplace.StampOf(info)
	if now.Size != was.Size || !now.Written.Equal(was.Written) {
		return false
	}
	explained := now.Links != was.Links || info.Mode() != r.was.Mode()
	return explained || now.Changed.Equal(was.Changed)
}

// Close removes the link, if there is one.
func (r *Reader) Close() error {
	r.closeHandles()
	if r.served == nil {
		return nil
	}
	return os.Remove(r.served.Name())
}

func (r *Reader) closeHandles() {
	if r.served != nil {
		r.served.Close()
	}
	if r.ranges != nil {
		r.ranges.Close()
	}
}
