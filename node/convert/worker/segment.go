package worker

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"malla/blobs"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
)

// segment encodes one segment of the video. Its input has only the bytes that the
// segment needs. If those are not enough, it retries with a long lead-in, or with the whole input.
func (w *Worker) segment(ctx context.Context, t *taskRun) (taskOutput, error) {
	index, err := w.index(ctx, t)
	if err != nil {
		return taskOutput{}, err
	}
	seg := media.Segment{From: t.task.From, To: t.task.To}
	log := w.log.With("job", t.job.ID, "task", t.task.ID)
	report, out, err := w.fromPart(ctx, t, index, seg)
	if lacksInput(err) && ctx.Err() == nil {
		log.InfoContext(ctx, "a segment needs a longer lead-in; encoding it again", "err", logText(err))
		t.asked.Findings.LongLeadIn = true
		t.plan = t.asked.With(t.plan.Request)
		report, out, err = w.fromPart(ctx, t, index, seg)
	}
	// Not every system shows which holes were read.
	suspectsHole := lacksInput(err) && t.spans != nil && !t.info.Container.IsMPEG() && len(t.task.Failures(t.job.RetriedAt)) > 0
	if (errors.Is(err, input.ErrHole) || suspectsHole) && ctx.Err() == nil {
		log.InfoContext(ctx, "a segment needs more input than expected; reading the whole file", "err", logText(err))
		t.spans = nil
		report, out, err = w.fromWhole(ctx, t, index, seg)
	}
	if err != nil {
		return taskOutput{}, err
	}
	return w.storePart(ctx, t, out, report, t.plan.Video.SegmentUnits(seg))
}

// lacksInput reports whether a segment may succeed with more of its input.
func lacksInput(err error) bool {
	told, ok := errors.AsType[*ffmpeg.Error](err)
	return ok && !told.Crash() && (told.Kind == ffmpeg.Starved || told.Kind == ffmpeg.Mismatch)
}

// fromWhole encodes a segment from the whole input.
func (w *Worker) fromWhole(ctx context.Context, t *taskRun, index media.Index, seg media.Segment) (encode.Report, string, error) {
	in, err := t.source.whole(ctx)
	if err != nil {
		return encode.Report{}, "", err
	}
	return w.encode(ctx, t, index, seg, in...)
}

// fromPart encodes a segment from only the bytes that it should need, unless this node has or
// needs the whole input anyway. If anything else was read, the error is [input.ErrHole].
func (w *Worker) fromPart(ctx context.Context, t *taskRun, index media.Index, seg media.Segment) (encode.Report, string, error) {
	blob := t.job.Input.Content.Blob
	needs := t.plan.Timeline(index).SegmentSpans(t.prover.framesRead(index, seg))
	needsAll := blobs.ChunkCount(blob.Size) == 1 || slices.Contains(needs, media.Span{To: blob.Size})
	shared := t.plan.Video.BurnsEmbeddedText() || w.inputs.kept(t.job.ID)
	hasAll := needsAll || shared || t.source.isServed(ctx)
	getsAll := needsAll || (hasAll && t.encoder.isMember()) // a helper fetches only its spans
	t.spans = needs
	if getsAll {
		t.spans = nil
	}
	if hasAll {
		return w.fromWhole(ctx, t, index, seg)
	}

	in, err := t.source.spans(ctx, needs)
	if err != nil {
		return encode.Report{}, "", err
	}
	defer in.Close()
	if index, err = t.source.refine(ctx, in, index, seg); err != nil {
		return encode.Report{}, "", err
	}

	report, out, err := w.encode(ctx, t, index, seg, in.Paths...)
	switch {
	case t.info.Container.IsMPEG(): // FFmpeg reads only an extract
		return report, out, in.CheckUnchanged(err)
	case err == nil && index.Loose && report.Log != "": // with such an index, errors are just logged
		err = input.ErrHole
	}
	return report, out, in.Check(err)
}

// encode runs the encoder on one segment of the input.
func (w *Worker) encode(ctx context.Context, t *taskRun, index media.Index, seg media.Segment, in ...string) (encode.Report, string, error) {
	if err := w.loadBurnText(ctx, t); err != nil {
		return encode.Report{}, "", err
	}
	p := w.params(t, "segment", in...)
	p.Trial = t.task.Kind.Measures() && !t.prover.isTrial(&t.task) // the prover needs the output
	encodeOnce := func(progress func(ffmpeg.Progress)) (encode.Report, error) {
		if err := w.chooseCRF(ctx, t); err != nil {
			return encode.Report{}, err
		}
		p.Request, p.Threads = t.plan.Request, w.threads(t)
		report, err := t.encoder.segment(ctx, p, index, seg, progress)
		if err == nil {
			err = t.prover.comparePart(ctx, p, index, seg, &report, progress)
		}
		return report, err
	}
	report, err := t.prover.untilSame(func() (encode.Report, error) { return w.run(ctx, t, encodeOnce) })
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
	return x.ForSegments(t.info.Container), nil
}
