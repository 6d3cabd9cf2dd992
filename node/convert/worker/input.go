package worker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/matroska"
)

// link makes t.paths a link to the input, if that is an unchanged file of this machine.
func (w *Worker) link(t *taskRun) bool {
	if t.linked != nil {
		return true
	}
	path := filepath.Join(t.dir, "served-"+rand.Text())
	if !w.cfg.Blobs.LinkServed(t.job.Input.Content.Blob.Ref, path) {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	was, err := f.Stat()
	if err != nil {
		f.Close()
		return false
	}
	t.paths, t.linked = []string{path}, &linkedFile{f, was}
	return true
}

// A linkedFile is an input that other programs may change.
type linkedFile struct {
	*os.File
	was os.FileInfo
}

var errInputChanged = fmt.Errorf("%w: the file changed while it was read", blobs.ErrNotFound)

// checkUnchanged returns an error if the file was written since it was linked. f may be nil.
func (f *linkedFile) checkUnchanged() error {
	if f == nil {
		return nil
	}
	if now, err := f.Stat(); err != nil || now.Size() != f.was.Size() || !now.ModTime().Equal(f.was.ModTime()) {
		return errInputChanged
	}
	return nil
}

// openInput opens the input for random access, also while it is being uploaded.
func (w *Worker) openInput(ctx context.Context, t *taskRun) (blobs.Reader, error) {
	if u := t.upload; u != nil {
		return w.cfg.Arriving.Open(ctx, u, u.Early.Tail, state.WholeInput), nil
	}
	return w.cfg.Blobs.Open(ctx, t.job.Input.Content.Blob.Ref)
}

// readInput calls read with the input, and again from the start if nodes that have it are unreachable.
func (w *Worker) readInput(ctx context.Context, t *taskRun, read func(io.ReaderAt) error) error {
	count := func(n int) { w.updateStatus(t.attempt, func(r *running) { r.moved.Add(int64(n)) }) }
	if w.link(t) {
		return read(&inputReader{ctx, t.linked, count})
	}
	return w.fetch(ctx, t.attempt, func() error {
		src, err := w.openInput(ctx, t)
		if err != nil {
			return err
		}
		defer src.Close()
		return read(&inputReader{ctx, src, count})
	})
}

// An inputReader reports the bytes that were read, and stops with its context.
type inputReader struct {
	ctx    context.Context
	src    io.ReadSeeker
	onRead func(n int)
}

func (r *inputReader) ReadAt(p []byte, at int64) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	r.onRead(len(p))
	if f, ok := r.src.(io.ReaderAt); ok {
		return f.ReadAt(p, at)
	}
	if _, err := r.src.Seek(at, io.SeekStart); err != nil {
		return 0, err
	}
	n, err := io.ReadFull(r.src, p)
	if err == io.ErrUnexpectedEOF {
		err = io.EOF
	}
	return n, err
}

// errAwaitsUpload means that a task cannot be done before the upload of its input is complete.
var errAwaitsUpload = errors.New("it needs the whole input")

// refine gives the frames of a segment their exact times, if the index is the rough one of an unfinished upload.
func (t *taskRun) refine(ctx context.Context, paths []string, x media.Index, seg media.Segment) (media.Index, error) {
	if t.upload == nil || t.info.Container != media.Matroska && t.info.Container != media.WebM {
		return x, nil
	}
	part, err := ffmpeg.OpenMultiFile(ctx, paths)
	if err != nil {
		return x, err
	}
	defer part.Close()
	x, ok, err := matroska.Refine(part, t.info, x, t.plan.Decoded(x, seg))
	if !ok {
		return x, errors.Join(errAwaitsUpload, err)
	}
	return x, nil
}

// handBack ends an attempt that has failed during the upload of its input. It does not count, and the task waits for the
// whole input.
func (w *Worker) handBack(ctx context.Context, t *taskRun) {
	release := state.Release{Task: t.task.ID, Attempt: t.number, Cause: state.Moved, Reason: state.AwaitedUpload}
	if err := w.report(ctx, state.ReleaseTasks{Releases: []state.Release{release}, At: w.cfg.Now().UTC()}); err != nil {
		w.log.InfoContext(ctx, "task's report was not accepted", "task", t.task.ID, "attempt", t.number, "err", err)
	}
}
