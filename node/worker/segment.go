package worker

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"malla/blobs"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/sparse"
)

// segment encodes one segment of the video. Its input is a sparse file with only the bytes that the
// segment needs. If those are not enough, it retries with the whole input.
func (w *Worker) segment(ctx context.Context, t *taskRun) (taskOutput, error) {
	index, err := w.index(ctx, t)
	if err != nil {
		return taskOutput{}, err
	}
	seg := media.Segment{From: t.task.From, To: t.task.To}
	report, out, err := w.fromPart(ctx, t, index, seg)
	if errors.Is(err, errHole) && ctx.Err() == nil {
		w.log.InfoContext(ctx, "a segment needs more input than expected; reading the whole file", "job", t.job.ID, "task", t.task.ID, "err", logText(err))
		var in []string
		if in, err = w.input(ctx, t, "whole"); err != nil {
			return taskOutput{}, err
		}
		report, out, err = w.encode(ctx, t, index, seg, in...)
	}
	if err != nil {
		return taskOutput{}, err
	}
	return w.storePart(ctx, t, out, report, t.to.SegmentUnits(t.info, seg))
}

// errHole means that FFmpeg may have read a part of the sparse input that was not filled.
var errHole = errors.New("bytes outside the range were read")

// fromPart encodes a segment from a sparse file with only the bytes that it should need. If
// anything else was read, the error is errHole.
func (w *Worker) fromPart(ctx context.Context, t *taskRun, index media.Index, seg media.Segment) (ffmpeg.Report, string, error) {
	blob := t.job.Input.Content.Blob
	needs := index.Needs(t.to.Decoded(t.info, index, seg))
	if blobs.ChunkCount(blob.Size) == 1 || index.Loose && slices.Contains(needs, media.Span{To: blob.Size}) {
		in, err := w.input(ctx, t, "in") // only links chunks that are fetched in full anyway
		if err != nil {
			return ffmpeg.Report{}, "", err
		}
		return w.encode(ctx, t, index, seg, in...)
	}
	in, err := w.part(ctx, t, filepath.Join(t.dir, "part"), needs)
	if err != nil {
		return ffmpeg.Report{}, "", fmt.Errorf("read input %s: %w", blob.Ref.Short(), err)
	}
	defer in.Close()
	report, out, err := w.encode(ctx, t, index, seg, in.Name())
	// FFmpeg reads only an extract of an MPEG stream. With another loose index, errors are just logged.
	if ctx.Err() == nil && !t.info.Container.IsMPEG() && (err != nil || in.Sought() || index.Loose && report.Log != "") {
		return report, out, errors.Join(errHole, err)
	}
	return report, out, err
}

// part creates a sparse file at path with only the given spans of the input.
func (w *Worker) part(ctx context.Context, t *taskRun, path string, spans []media.Span) (*sparse.File, error) {
	blob := t.job.Input.Content.Blob
	f, err := sparse.Create(path, blob.Size)
	if err != nil {
		return nil, err
	}
	err = w.fetch(ctx, t.attempt, func() error {
		src, err := w.cfg.Blobs.Open(ctx, blob.Ref)
		if err != nil {
			return err
		}
		defer src.Close()
		return f.Fill(src, spans...)
	})
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// encode runs the encoder on one segment of the input.
func (w *Worker) encode(ctx context.Context, t *taskRun, index media.Index, seg media.Segment, in ...string) (ffmpeg.Report, string, error) {
	if err := w.loadBurnText(ctx, t); err != nil {
		return ffmpeg.Report{}, "", err
	}
	p := w.params(t, "segment", in...)
	p.Threads = 1
	report, err := w.run(ctx, t, func(progress func(ffmpeg.Progress)) (ffmpeg.Report, error) {
		if err := w.chooseCRF(ctx, t); err != nil {
			return ffmpeg.Report{}, err
		}
		p.To = t.to
		return w.cfg.FFmpeg.Segment(ctx, p, index, seg, progress)
	})
	return report, p.Output, err
}

// index reads the frame index of the input video.
func (w *Worker) index(ctx context.Context, t *taskRun) (media.Index, error) {
	ref := t.job.Input.Content.Index.Ref
	var x media.Index
	err := w.fetch(ctx, t.attempt, func() error {
		r, err := w.cfg.Blobs.Open(ctx, ref)
		if err != nil {
			return err
		}
		defer r.Close()
		x, err = media.ReadIndex(r)
		return err
	})
	if err != nil {
		return media.Index{}, fmt.Errorf("read index %s: %w", ref.Short(), err)
	}
	return x, nil
}
