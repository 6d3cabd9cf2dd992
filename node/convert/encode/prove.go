package encode

import (
	"context"
	"os"

	"malla/node/convert/plan"
	"malla/node/convert/proof"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Prove compares a finished output with the whole input. See [proof.Compare].
func (e *Encoder) Prove(ctx context.Context, p ffmpeg.Params, claim proof.Claim, progress func(ffmpeg.Progress)) (proof.Evidence, error) {
	return proof.Compare(ctx, e.runner, p, claim, progress)
}

// ProvedFrames returns the frames of the input that [Encoder.ProveSegment] reads for a segment.
func ProvedFrames(x media.Index, s media.Segment) media.Segment {
	s.To = min(len(x.Pictures), s.To+proof.Overlap)
	return s
}

// ProveSegment compares the output of [Encoder.Segment] with its input. See [proof.CompareSegment].
func (e *Encoder) ProveSegment(ctx context.Context, t Task, x media.Index, s media.Segment,
	progress func(ffmpeg.Progress),
) (proof.Segment, ffmpeg.Result, error) {
	t.Threads = 1
	a, err := e.begin(t)
	if err != nil {
		return proof.Segment{}, ffmpeg.Result{}, err
	}
	defer os.Remove(a.extractFile())
	if a, err = a.withExtract(ctx, x, ProvedFrames(x, s)); err != nil {
		return proof.Segment{}, ffmpeg.Result{}, err
	}
	cut := cutOf(a, x, s)
	part := proof.Part{
		Container: partOf(a).container, Codec: a.plan.Video.Codec.ID,
		InputArgs: cut.input, Retime: cut.retime, Start: cut.start, Seconds: plan.SecondsOf(x, s),
		Left: proof.ShownSeconds(a.Info) - float64(x.Micros(s.From)-x.Micros(0))/1e6,
	}
	return proof.CompareSegment(ctx, e.runner, a.Params, part, progress)
}
