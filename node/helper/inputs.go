package helper

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"malla/node/convert/plan"
	"malla/node/helper/wire"
	"malla/node/input"
	"malla/node/media"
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
	file   *input.File
	users  int
	expiry *time.Timer
}

// keepInputFor is how long a shared input waits for the next segment.
const keepInputFor = 15 * time.Second

func newInputs(cfg *Config) *inputs { return &inputs{cfg: cfg, shared: map[string]*sharedInput{}} }

// Reserve implements [input.Disk].
func (all *inputs) Reserve(bytes int64) (func(), error) { return func() {}, all.cfg.Reserve(bytes) }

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

// open fetches the spans of an order into a file in dir. Call release when it is no longer read.
func (all *inputs) open(ctx context.Context, o wire.Order, x media.Index, dir string, from input.Ranges) (_ *input.File, release func(), err error) {
	size := o.Info.Size
	source := input.Remote(from, size, all)
	own, spans := filepath.Join(dir, "in"), input.Align(o.Spans, size)
	whole := slices.Equal(spans, []media.Span{{To: size}})

	var common []media.Span
	switch {
	case o.Segment == nil:
	case whole || size <= plan.SmallInput:
		common = spans
	default:
		common = overlap(spans, input.Align(x.Needs(media.Segment{}), size))
	}
	if common == nil {
		f, err := source.Open(ctx, own, input.Want{Spans: spans})
		return f, f.Close, err
	}

	shared, leave, err := all.use(o.Input, size)
	if err != nil {
		return nil, nil, err
	}
	if err := shared.fill(ctx, from, common); err != nil {
		leave()
		return nil, nil, err
	}
	if whole {
		return shared.file, leave, nil
	}

	f, err := source.Open(ctx, own, input.Want{})
	if err != nil {
		leave()
		return nil, nil, err
	}
	release = func() { f.Close(); leave() }
	if err = copySpans(f, shared.file.Paths[0], common); err == nil {
		err = f.Fill(spans...)
	}
	if err != nil {
		release()
		return nil, nil, err
	}
	return f, release, nil
}

func (in *sharedInput) fill(ctx context.Context, from input.Ranges, spans []media.Span) error {
	select {
	case in.turn <- struct{}{}:
		defer func() { <-in.turn }()
		return in.file.FillFrom(from, spans...)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func copySpans(to *input.File, path string, spans []media.Span) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return to.FillFrom(fileRanges{f}, spans...)
}

type fileRanges struct{ *os.File }

func (f fileRanges) Range(s media.Span) (io.Reader, error) {
	return io.NewSectionReader(f, s.From, s.To-s.From), nil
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
		path := filepath.Join(all.cfg.Scratch, "input-"+rand.Text())
		if in.file, err = input.Remote(nil, size, all).Open(context.Background(), path, input.Want{}); err != nil {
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
		in.file.Close()
	}
}

// close removes all files. No run may use them.
func (all *inputs) close() {
	all.mu.Lock()
	defer all.mu.Unlock()
	for id, in := range all.shared {
		in.expiry.Stop()
		delete(all.shared, id)
		in.file.Close()
	}
}

// A remoteInput reads the input of an order from whichever host has that. It asks for the rest of a span at once, and
// continues where it was after a broken connection.
type remoteInput struct {
	runs *runs
	ctx  context.Context
	run  *run

	left media.Span    // of the current range
	body io.ReadCloser // with those bytes; may be nil
}

// Range implements [input.Ranges].
func (in *remoteInput) Range(s media.Span) (io.Reader, error) {
	in.Close()
	in.left = s
	return in, nil
}

func (in *remoteInput) Close() error {
	if in.body != nil {
		in.body.Close()
		in.body = nil
	}
	return nil
}

func (in *remoteInput) Read(p []byte) (n int, err error) {
	if in.left.From >= in.left.To {
		return 0, io.EOF
	}
	_, err = in.runs.withHost(in.ctx, in.run, "", func(s *session, path string) (err error) {
		if in.body == nil {
			if in.body, err = s.do(in.ctx, "GET", fmt.Sprintf("%s/input?from=%d&to=%d", path, in.left.From, in.left.To), nil); err != nil {
				return err
			}
		}
		if n, err = in.body.Read(p[:min(int64(len(p)), in.left.To-in.left.From)]); err != nil {
			in.Close()
		}
		if n > 0 {
			return nil
		}
		return err
	})
	in.left.From += int64(n)
	in.run.moved.Add(int64(n))
	return n, err
}
