package worker

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/media/matroska"
)

// A source gives an attempt the input of its job: a [completeSource], a [localSource] or an [arrivingSource].
type source interface {
	// begin is called once the attempt has its folder, and end before that is removed.
	begin(ctx context.Context) error
	end()
	// check takes the error of the attempt, and returns the one that counts.
	check(err error) error
	// acquire waits for a place to run the encoder.
	acquire(ctx context.Context, from *slots) (leave func(), err error)

	// isServed reports whether the input is a file of this machine, so that all of it costs nothing.
	isServed(ctx context.Context) bool
	// whole returns files whose concatenation is the input.
	whole(ctx context.Context) ([]string, error)
	// spans returns a file with those bytes of the input. The caller must close it.
	spans(ctx context.Context, spans []media.Span) (*input.File, error)
	// refine gives the frames of a segment their exact times. f has the spans of the segment.
	refine(ctx context.Context, f *input.File, x media.Index, seg media.Segment) (media.Index, error)

	// extract calls use with all of the input but the video, maybe more than once.
	extract(ctx context.Context, use func(io.Reader) error) error
	// holdExtract leaves those bytes on this node, for the audio task.
	holdExtract(ctx context.Context) error
	// nonVideo returns files with at least those bytes.
	nonVideo(ctx context.Context) ([]string, error)
	// pieceTask returns the task of an audio piece, with its input.
	pieceTask(ctx context.Context) (encode.Task, error)
}

// sourceOf returns the source of an attempt.
func (w *Worker) sourceOf(view *state.View, t *taskRun) source {
	s, blob := &completeSource{w: w, t: t}, t.job.Input.Content.Blob
	if u, arriving := view.UploadOf(&t.job); arriving {
		s.from = input.Arriving(w.cfg.Blobs, w.cfg.Arriving, &u, u.Early.Tail, state.WholeInput)
		return arrivingSource{s, u.Resumable.Node}
	}
	if w.cfg.Local != nil {
		s.from = input.Local(w.cfg.Blobs, blob)
		return localSource{s}
	}
	s.from = input.Stored(w.cfg.Blobs, blob)
	return s
}

// A completeSource is an input that the mesh stores or serves.
type completeSource struct {
	w    *Worker
	t    *taskRun
	from input.Source

	served *input.Reader // nil until the input is found on this machine
	link   string        // to that file
}

func (s *completeSource) begin(context.Context) error { return nil }

func (s *completeSource) end() {
	if s.served != nil {
		s.served.Close()
	}
	s.w.inputs.release(s.t)
}

func (s *completeSource) check(err error) error {
	if s.served == nil {
		return err
	}
	return s.served.CheckUnchanged(err)
}

func (s *completeSource) acquire(ctx context.Context, from *slots) (leave func(), err error) {
	return from.queues.acquire(ctx, s.t.task)
}

func (s *completeSource) isServed(ctx context.Context) bool {
	if s.served == nil {
		link := filepath.Join(s.t.dir, "served")
		if r := s.from.Reader(ctx, link); r.Served() {
			s.served, s.link = r, link
		}
	}
	return s.served != nil
}

func (s *completeSource) whole(ctx context.Context) (paths []string, err error) {
	if s.isServed(ctx) {
		return []string{s.link}, nil
	}
	err = s.w.withShared(ctx, s.t, func(shared *sharedInput) error {
		if shared.whole != nil {
			paths = shared.whole.Paths
			return nil
		}
		ffmpeg.BeginPhase(ctx, ffmpeg.Reading, s.from.Size())
		f, err := s.w.fetchFile(ctx, s.t, s.from, shared.path("in", s.t), allFiles())
		if err != nil {
			return err
		}
		paths = f.Paths
		if f.Served() { // its disk has returned meanwhile, and each task must check it for itself
			s.served, s.link = f.Reader, f.Paths[0]
		} else {
			shared.whole = f
		}
		return nil
	})
	return paths, err
}

// allFiles returns what the encoder needs to read all of a file.
func allFiles() input.Want { return input.Want{Spans: input.All(), Files: ffmpeg.MaxFiles} }

func (s *completeSource) spans(ctx context.Context, spans []media.Span) (*input.File, error) {
	return s.w.fetchFile(ctx, s.t, s.from, filepath.Join(s.t.dir, "in"), input.Want{Spans: spans, Files: ffmpeg.MaxFiles})
}

func (s *completeSource) refine(_ context.Context, _ *input.File, x media.Index, _ media.Segment) (media.Index, error) {
	return x, nil
}

func (s *completeSource) extract(ctx context.Context, use func(io.Reader) error) error {
	from := func(in *input.Reader) error {
		ffmpeg.BeginPhase(ctx, ffmpeg.Reading, s.from.Size())
		r, pipe := io.Pipe()
		written := make(chan struct{})
		go func() {
			defer close(written)
			pipe.CloseWithError(extractTo(pipe, in.Skipper(), s.t.info.Size))
		}()
		err := use(r)
		r.Close()
		<-written
		return err
	}
	if s.isServed(ctx) {
		return s.check(from(s.served))
	}
	return s.w.fetch(ctx, s.t.attempt, func() error {
		in := s.from.Unlinked(ctx)
		defer in.Close()
		return from(in)
	})
}

func (s *completeSource) holdExtract(ctx context.Context) error {
	_, err := s.nonVideo(ctx)
	if err == nil && s.t.shared != nil {
		s.t.shared.held.Store(true)
	}
	return err
}

func extractTo(to io.Writer, in io.ReaderAt, size int64) error {
	buffered := bufio.NewWriterSize(to, 256<<10)
	if err := matroska.WriteExtract(buffered, in, size); err != nil {
		return fmt.Errorf("extract the audio: %w", err)
	}
	return buffered.Flush()
}

func (s *completeSource) nonVideo(ctx context.Context) (paths []string, err error) {
	t := s.t
	gainsNothing := !t.plan.ReadsExtract() || t.info.Size <= plan.SmallInput
	hasWhole := t.plan.Video.BurnsEmbeddedText() && s.w.inputs.kept(t.job.ID)
	if gainsNothing || hasWhole {
		return s.whole(ctx)
	}

	err = s.w.withShared(ctx, t, func(shared *sharedInput) (err error) {
		if x := shared.growing.Load(); x.complete() {
			shared.extract = []string{x.path}
		}
		if shared.extract == nil {
			shared.extract, err = s.fillExtract(ctx, shared)
		}
		paths = shared.extract
		return err
	})
	return paths, err
}

// fillExtract fetches the job's extract, or makes one if it has none.
func (s *completeSource) fillExtract(ctx context.Context, shared *sharedInput) ([]string, error) {
	path := shared.path("extract", s.t)
	for _, k := range s.w.finished(s.t, state.Extract) {
		if k.HoldsExtract() { // on another node, or before a restart
			continue
		}
		ffmpeg.BeginPhase(ctx, ffmpeg.Reading, k.Output.Blob.Size)
		f, err := s.w.fetchFile(ctx, s.t, input.Stored(s.w.cfg.Blobs, k.Output.Blob), path, allFiles())
		if err == nil {
			shared.fetchedExtract = f
			return f.Paths, nil
		}
		if !errors.Is(err, blobs.ErrNotFound) && !isUnreachable(err) {
			return nil, err
		}
	}

	err := s.extract(ctx, func(r io.Reader) error { return writeFile(s.w.cfg.Blobs, path, r) })
	if err != nil {
		return nil, err
	}
	return []string{path}, nil
}

// writeFile writes a file of unknown size.
func writeFile(disk input.Disk, path string, r io.Reader) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = io.CopyBuffer(reservingWriter{f, disk}, r, make([]byte, 256<<10))
	return errors.Join(err, f.Close())
}

func (s *completeSource) pieceTask(ctx context.Context) (encode.Task, error) {
	in, err := s.nonVideo(ctx)
	return s.w.params(s.t, "piece", in...), err
}

// A localSource is one of the [LocalFiles]. No task works without it.
type localSource struct{ *completeSource }

func (s localSource) begin(ctx context.Context) error {
	if !s.isServed(ctx) {
		return input.ErrChanged
	}
	return nil
}
