package worker

import (
	"context"
	"errors"
	"io"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
)

// audio produces all of the output except the video.
func (w *Worker) audio(ctx context.Context, t *taskRun) (taskOutput, error) {
	in, err := t.source.nonVideo(ctx)
	if err != nil {
		return taskOutput{}, err
	}
	p := w.params(t, "rest", in...)
	if p.Sounds, err = w.fetchPieces(ctx, t); err != nil {
		return taskOutput{}, err
	}
	report, err := w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
		return w.cfg.FFmpeg.Audio(ctx, p, progress)
	})
	if err != nil {
		return taskOutput{}, err
	}
	return w.storePart(ctx, t, p.Output, report, 0)
}

// audioPiece encodes a time range of one audio track.
func (w *Worker) audioPiece(ctx context.Context, t *taskRun) (taskOutput, error) {
	p, err := t.source.pieceTask(ctx)
	if err != nil {
		return taskOutput{}, err
	}
	if p.Stream != nil {
		defer p.Stream.Close()
	}
	report, err := w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
		return w.cfg.FFmpeg.Sound(ctx, p, pieceOf(&t.task), progress)
	})
	if err != nil {
		return taskOutput{}, err
	}
	return w.storePart(ctx, t, p.Output, report, 0)
}

func pieceOf(k *state.Task) plan.SoundPiece {
	return plan.SoundPiece{Track: k.Track, From: k.From, To: k.To, Cost: k.Cost}
}

// fetchPieces writes the job's audio pieces to local files. It leaves out those that are lost, so their tracks are
// encoded again.
func (w *Worker) fetchPieces(ctx context.Context, t *taskRun) (all []encode.SoundFile, err error) {
	pieces := w.finished(t, state.AudioPiece)
	paths, err := w.fetchOutputs(ctx, t, pieces)
	if err != nil && !errors.Is(err, blobs.ErrNotFound) && !isUnreachable(err) {
		return nil, err
	}
	for i, k := range pieces {
		if paths[i] != "" {
			all = append(all, encode.SoundFile{SoundPiece: pieceOf(k), Path: paths[i]})
		}
	}
	return all, nil
}

// extract stores all of the input but the video, while it reads that.
func (w *Worker) extract(ctx context.Context, t *taskRun) (made taskOutput, err error) {
	err = t.source.extract(ctx, func(r io.Reader) error {
		made.content.Blob, err = t.output.write(ctx, r)
		return err
	})
	return made, err
}
