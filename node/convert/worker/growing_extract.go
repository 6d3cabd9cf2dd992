package worker

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"

	"malla/node/input"
)

// A growingExtract is the extract of a film that is still arriving. One goroutine writes it, and the job's tasks read
// it at their own pace, so the film is read only once.
type growingExtract struct {
	path string
	stop context.CancelFunc
	done chan struct{} // closed when the file is no longer written

	mu    sync.Mutex // guards the fields below
	size  int64
	end   error         // io.EOF if it is complete, nil while it grows
	grown chan struct{} // closed and replaced when those change
}

// startExtract begins to write an extract. It outlasts ctx, until it is abandoned.
func startExtract(ctx context.Context, from input.Source, path string, disk input.Disk) (*growingExtract, error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	x := &growingExtract{path: path, stop: stop, done: make(chan struct{}), grown: make(chan struct{})}
	src := from.Unlinked(ctx)
	go func() {
		defer close(x.done)
		defer src.Close()
		err := errors.Join(extractTo(reservingWriter{growth{f, x}, disk}, src, from.Size()), f.Close())
		if err == nil {
			err = io.EOF
		} else if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		x.grow(0, err)
	}()
	return x, nil
}

// A growth writes to the file of an extract.
type growth struct {
	file *os.File
	of   *growingExtract
}

func (g growth) Write(p []byte) (int, error) {
	n, err := g.file.Write(p)
	g.of.grow(n, nil)
	return n, err
}

func (x *growingExtract) grow(n int, end error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	close(x.grown)
	x.size, x.end, x.grown = x.size+int64(n), end, make(chan struct{})
}

// status returns the bytes written so far, and why no more will come. Otherwise grown tells when to ask again.
func (x *growingExtract) status() (size int64, grown <-chan struct{}, end error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.size, x.grown, x.end
}

// complete reports whether the file has the whole extract. x may be nil.
func (x *growingExtract) complete() bool {
	if x == nil {
		return false
	}
	_, _, end := x.status()
	return end == io.EOF
}

// abandon stops writing, and deletes the file unless it is complete. x may be nil.
func (x *growingExtract) abandon() {
	if x == nil {
		return
	}
	x.stop()
	if <-x.done; !x.complete() {
		os.Remove(x.path)
	}
}

func (x *growingExtract) open(ctx context.Context) (io.ReadCloser, error) {
	f, err := os.Open(x.path)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(ctx)
	return &follower{ctx: ctx, stop: stop, of: x, file: f}, nil
}

// A follower reads a [growingExtract]. Close also ends a Read that waits.
type follower struct {
	ctx  context.Context
	stop context.CancelFunc
	of   *growingExtract
	file *os.File
	read int64
}

func (f *follower) Read(p []byte) (int, error) {
	for {
		size, grown, end := f.of.status()
		if f.read < size && (end == nil || end == io.EOF) {
			n, err := f.file.Read(p[:min(int64(len(p)), size-f.read)])
			if f.read += int64(n); err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
			return n, err
		}
		if end != nil {
			return 0, end
		}
		select {
		case <-grown:
		case <-f.ctx.Done():
			return 0, f.ctx.Err()
		}
	}
}

func (f *follower) Close() error {
	f.stop()
	return f.file.Close()
}
