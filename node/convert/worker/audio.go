package worker

import (
	"context"
	"errors"
	"io"
	"strings"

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
	for _, k := range w.finished(t, state.Extract, state.AudioPiece) {
		t.consumed = append(t.consumed, k.Output.Blob.Ref)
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
	files, err := w.fetchOutputs(ctx, t, pieces)
	if err != nil && !errors.Is(err, blobs.ErrNotFound) && !isUnreachable(err) {
		return nil, err
	}
	for i, k := range pieces {
		if files[i] != nil {
			all = append(all, encode.SoundFile{SoundPiece: pieceOf(k), Path: files[i][0]})
		}
	}
	return all, nil
}

// extract stores all of the input but the video, while it reads that. If no other node needs it, it stays here as a file.
func (w *Worker) extract(ctx context.Context, t *taskRun) (made taskOutput, err error) {
	store := func(r io.Reader) error {
		made.content.Blob, err = t.output.write(ctx, r)
		return err
	}
	mayHold := w.cfg.Local == nil && w.cfg.State.View().Level() >= state.PreserveLevel
	if !mayHold || t.plan.StoresExtract() {
		err = t.source.extract(ctx, store)
	} else if err = t.source.holdExtract(ctx); err == nil {
		err = store(strings.NewReader("")) // see [state.Task.HoldsExtract]
	}
	return made, err
}
