package helper

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"malla/node/convert/plan"
	"malla/node/helper/wire"
	"malla/node/media"
	"malla/node/sparse"
)

// inputs keeps what the segments of a film share, so that it crosses the line once: the index, and the headers that
// FFmpeg reads whenever it opens the file.
type inputs struct {
	cfg *Config

	mu        sync.Mutex // guards the fields below, and users and expiry of the shared files
	shared    map[string]*sharedInput
	indexHash string
	lastIndex media.Index
}

// A sharedInput is a sparse file for all orders with the same input.
type sharedInput struct {
	turn   chan struct{} // holds a value while a run uses file
	file   *sparse.File
	users  int
	expiry *time.Timer
}

// keepInputFor is how long a shared input waits for the next segment.
const keepInputFor = 15 * time.Second

func newInputs(cfg *Config) *inputs { return &inputs{cfg: cfg, shared: map[string]*sharedInput{}} }

// index returns the index with that hash, and fetches it unless it was the last one.
func (all *inputs) index(hash string, fetch func() ([]byte, error)) (x media.Index, err error) {
	all.mu.Lock()
	x, known := all.lastIndex, all.indexHash == hash
	all.mu.Unlock()
	if known {
		return x, nil
	}
	data, err := fetch()
	if err == nil {
		err = x.UnmarshalBinary(data)
	}
	if err != nil {
		return media.Index{}, err
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	all.indexHash, all.lastIndex = hash, x
	return x, nil
}

// An input is a file with the bytes that an order needs.
type input struct {
	path   string
	sought func() bool // reports whether FFmpeg has read any others
	close  func()
}

// open fetches the spans of an order. remote returns a reader of the input that expects to be asked for certain spans.
func (all *inputs) open(ctx context.Context, o wire.Order, x media.Index, dir string, remote func([]media.Span) io.ReadSeekCloser) (in input, err error) {
	size := o.Info.Size
	spans := sparse.Align(o.Spans, size)
	fill := func(f *sparse.File, spans []media.Span) error {
		if err := all.cfg.Reserve(f.Lacks(spans...)); err != nil {
			return err
		}
		src := remote(spans)
		defer src.Close()
		return f.Fill(src, spans...)
	}
	var common []media.Span
	whole := slices.Equal(spans, []media.Span{{To: size}})
	switch {
	case o.Segment == nil:
	case whole || size <= plan.SmallInput:
		common = spans
	default:
		common = overlap(spans, sparse.Align(x.Needs(media.Segment{}), size))
	}
	shared, release := (*sharedInput)(nil), func() {}
	if common != nil {
		if shared, release, err = all.use(o.Input, size); err != nil {
			return in, err
		}
		select {
		case shared.turn <- struct{}{}:
			err = fill(shared.file, common)
			<-shared.turn
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	if err == nil && whole && shared != nil {
		return input{shared.file.Name(), func() bool { return false }, release}, nil
	}
	var own *sparse.File
	if err == nil {
		own, err = sparse.Create(filepath.Join(dir, "in"), size)
	}
	if err != nil {
		release()
		return in, err
	}
	in = input{own.Name(), own.Sought, func() { remove(own); release() }}
	if shared != nil {
		err = copySpans(own, shared.file.Name(), common)
	}
	if err == nil {
		err = fill(own, spans)
	}
	if err != nil {
		in.close()
	}
	return in, err
}

func copySpans(to *sparse.File, from string, spans []media.Span) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	return to.Fill(f, spans...)
}

func remove(f *sparse.File) {
	f.Close()
	os.Remove(f.Name())
}

// overlap returns the bytes that are in both lists, each of which is sorted and disjoint.
func overlap(a, b []media.Span) (both []media.Span) {
	for len(a) > 0 && len(b) > 0 {
		if s := (media.Span{From: max(a[0].From, b[0].From), To: min(a[0].To, b[0].To)}); s.From < s.To {
			both = append(both, s)
		}
		if a[0].To < b[0].To {
			a = a[1:]
		} else {
			b = b[1:]
		}
	}
	return both
}

// use returns the shared file of an input, which stays at least until release is called.
func (all *inputs) use(id string, size int64) (_ *sharedInput, release func(), err error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	id = fmt.Sprint(size, " ", id)
	in := all.shared[id]
	if in == nil {
		in = &sharedInput{turn: make(chan struct{}, 1)}
		if in.file, err = sparse.Create(filepath.Join(all.cfg.Scratch, "input-"+rand.Text()), size); err != nil {
			return nil, nil, err
		}
		in.expiry = time.AfterFunc(keepInputFor, func() { all.drop(id, in) })
		all.shared[id] = in
	}
	in.users++
	return in, func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		in.users--
		in.expiry.Reset(keepInputFor)
	}, nil
}

func (all *inputs) drop(id string, in *sharedInput) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if in.users == 0 && all.shared[id] == in {
		delete(all.shared, id)
		remove(in.file)
	}
}

// close removes all files. No run may use them.
func (all *inputs) close() {
	all.mu.Lock()
	defer all.mu.Unlock()
	for id, in := range all.shared {
		in.expiry.Stop()
		delete(all.shared, id)
		remove(in.file)
	}
}

// A remoteInput reads the input of an order from whichever host has that. It asks for the rest of a span at once, and
// continues where it was after a broken connection.
type remoteInput struct {
	runs  *runs
	ctx   context.Context
	run   *run
	spans []media.Span

	at   int64
	body io.ReadCloser // from that offset; may be nil
}

func (in *remoteInput) Seek(offset int64, whence int) (int64, error) {
	if whence != io.SeekStart {
		return 0, errors.ErrUnsupported
	}
	in.Close()
	in.at = offset
	return offset, nil
}

func (in *remoteInput) Close() error {
	if in.body != nil {
		in.body.Close()
		in.body = nil
	}
	return nil
}

func (in *remoteInput) Read(p []byte) (n int, err error) {
	i := slices.IndexFunc(in.spans, func(s media.Span) bool { return s.From <= in.at && in.at < s.To })
	if i < 0 {
		return 0, io.EOF
	}
	_, err = in.runs.withHost(in.ctx, in.run, "", func(s *session, path string) (err error) {
		if in.body == nil {
			if in.body, err = s.do(in.ctx, "GET", fmt.Sprintf("%s/input?from=%d&to=%d", path, in.at, in.spans[i].To), nil); err != nil {
				return err
			}
		}
		if n, err = in.body.Read(p); err != nil {
			in.Close()
		}
		if n > 0 {
			return nil
		}
		return err
	})
	in.at += int64(n)
	in.run.moved.Add(int64(n))
	return n, err
}
