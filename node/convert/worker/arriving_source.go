package worker

import (
	"context"
	"errors"
	"io"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/media/matroska"
)

// errAwaitsUpload means that a task cannot be done before the upload of its input is complete.
var errAwaitsUpload = errors.New("it needs the whole input")

// An arrivingSource is an input that is still being uploaded.
type arrivingSource struct {
	*completeSource
	receiver state.NodeID
}

// check blames every failure on the missing bytes. If that is wrong, the task fails again when they are there.
func (arrivingSource) check(err error) error {
	if err == nil || errors.Is(err, errAwaitsUpload) {
		return err
	}
	return errors.Join(errAwaitsUpload, err)
}

// acquire does not wait if the task follows the upload. That may take hours, so such tasks have places of their own.
func (s arrivingSource) acquire(ctx context.Context, from *slots) (leave func(), err error) {
	if !s.t.task.Kind.PreparesAudio() {
		return s.completeSource.acquire(ctx, from)
	}
	select {
	case from.followers <- struct{}{}:
		return func() { <-from.followers }, nil
	default:
		return nil, errAwaitsUpload
	}
}

func (arrivingSource) whole(context.Context) ([]string, error)    { return nil, errAwaitsUpload }
func (arrivingSource) nonVideo(context.Context) ([]string, error) { return nil, errAwaitsUpload }

func (s arrivingSource) refine(ctx context.Context, f *input.File, x media.Index, seg media.Segment) (media.Index, error) {
	info := s.t.info
	if info.Container != media.Matroska && info.Container != media.WebM { // only their index is rough
		return x, nil
	}
	part, err := ffmpeg.OpenMultiFile(ctx, f.Paths)
	if err != nil {
		return x, err
	}
	defer part.Close()
	x, ok, err := matroska.Refine(part, info, x, s.t.plan.Timeline(x).Decoded(seg))
	if !ok {
		return x, errors.Join(errAwaitsUpload, err)
	}
	return x, nil
}

func (s arrivingSource) extract(ctx context.Context, use func(io.Reader) error) error {
	r, err := s.follow(ctx)
	if err != nil {
		return err
	}
	defer r.Close()
	return use(r)
}

func (s arrivingSource) holdExtract(ctx context.Context) error {
	return s.extract(ctx, func(r io.Reader) error {
		_, err := io.Copy(io.Discard, r)
		return err
	})
}

func (s arrivingSource) pieceTask(ctx context.Context) (p encode.Task, err error) {
	if s.receiver != s.w.cfg.Node { // it would fetch the whole film
		return p, errAwaitsUpload
	}
	p = s.w.params(s.t, "piece")
	p.Stream, err = s.follow(ctx)
	return p, err
}

// follow returns the extract of the upload. Reads wait for bytes that have not arrived.
func (s arrivingSource) follow(ctx context.Context) (r io.ReadCloser, err error) {
	err = s.w.withShared(ctx, s.t, func(shared *sharedInput) (err error) {
		x := shared.growing.Load()
		if x == nil {
			if x, err = startExtract(ctx, s.from, shared.path("growing", s.t), s.w.cfg.Blobs); err != nil {
				return err
			}
			shared.growing.Store(x)
		}
		r, err = x.open(ctx)
		return err
	})
	return r, err
}
