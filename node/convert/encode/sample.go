package encode

import (
	"context"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
)

// Sample encodes the video of a sample on one thread, from the complete input. It is for videos that
// [Encoder.Segment] cannot cut. Progress, blocking and errors are as for [Encoder.Convert].
func (e *Encoder) Sample(ctx context.Context, t Task, at plan.Sample, progress func(ffmpeg.Progress)) (Report, error) {
	a, err := e.begin(t)
	if err != nil {
		return Report{}, err
	}
	a.sample = true
	defer rungsOf(a).remove()
	report, err := e.encodeSample(ctx, a.onlyVideo(), at, progress)
	if err == nil {
		err = e.collectRungs(a, &report)
	}
	return report, err
}

// SampleAudio converts a sample of the audio tracks, if there are any, like [Encoder.Sample].
func (e *Encoder) SampleAudio(ctx context.Context, t Task, progress func(ffmpeg.Progress)) (Report, error) {
	a, err := e.begin(t)
	if err != nil || len(a.tracks.Sounds()) == 0 {
		return Report{}, err
	}
	a.skipVideo, a.tracks = a.tracks.Film() != nil, a.tracks.Kept("audio")
	return e.encodeSample(ctx, a, a.plan.Sampler().AudioSample(), progress)
}

// encodeSample writes a time range of some streams, without checking the result.
func (e *Encoder) encodeSample(ctx context.Context, a attempt, at plan.Sample, progress func(ffmpeg.Progress)) (Report, error) {
	tracks := a.tracks
	a.Threads, a.sample = 1, true
	a, removeJoined, err := e.withOrdinaryInput(ctx, a)
	defer removeJoined()
	if err != nil {
		return Report{}, err
	}
	if a, err = e.withBurnText(ctx, a); err != nil {
		return Report{}, err
	}
	a.tracks = tracks
	if err := a.validate(); err != nil {
		return Report{}, err
	}
	work := passes{encoder: e, asked: (&risingProgress{to: progress}).report}
	err = e.onCard(ctx, a.within(at), ffmpeg.VideoSegment, func(a attempt) error {
		_, err := work.runChecked(ctx, a)
		return err
	})
	return work.report, err
}

// within returns the attempt for the time range of a sample.
func (a attempt) within(at plan.Sample) attempt {
	a.plan.From, a.plan.To = ffmpeg.Micro(a.plan.From+at.Start), ffmpeg.Micro(a.plan.From+at.Start+at.Seconds)
	if skip := a.plan.From - sampleLead; skip > 0 && a.Info.Container.IsMPEG() { // a sample need not start exactly
		a.roughStart, a.plan.From, a.plan.To = ffmpeg.Micro(skip), sampleLead, ffmpeg.Micro(a.plan.To-skip)
	}
	if a.Info.Container.IsMPEG() {
		a.part.Start = ffmpeg.Micros(a.roughStart)
	} else {
		a.part.Start = ffmpeg.Micros(a.plan.From)
	}
	return a
}

const sampleLead = 10 // seconds of an MPEG stream that are decoded before a sample, to find a keyframe
