package ffmpeg

import (
	"context"
	"math"

	"malla/node/media"
)

// A Sample is a short part of a video that stands for the whole.
type Sample struct {
	media.Segment          // has no frames if the video cannot be cut
	Start, Seconds float64 // in the output
}

const (
	// SearchRounds is the most rounds of samples in a search for a CRF.
	SearchRounds = 3

	sampleShare                        = 0.036 // of the video in each round, unless it is very short or long
	minSampleSeconds, maxSampleSeconds = 1.0, 4.0
	minSamples, maxSamples             = 4, 32
	sampleSpacing                      = 75 // seconds of video for each sample
	sampleLead                         = 10 // seconds of an MPEG stream that are decoded before a sample, to find a keyframe
)

// Cuttable returns the frames that segments would cover if the video were worth splitting, or none. index
// is called only if the answer depends on it.
func (s Conversion) Cuttable(info media.Info, index func() (media.Index, error)) (media.Index, media.Segment) {
	const slow = 1e6 // nanoseconds per pixel
	if s.WhyUnsplit(info, slow, nil) != "" {
		return media.Index{}, media.Segment{}
	}
	x, err := index()
	plan, _ := s.Split(info, x, slow, nil)
	if err != nil || len(plan.Segments) == 0 {
		return media.Index{}, media.Segment{}
	}
	return x, media.Segment{From: plan.Segments[0].From, To: plan.Segments[len(plan.Segments)-1].To}
}

// EncodesVideo reports whether the output has a video that is not copied.
func (s Conversion) EncodesVideo(info media.Info) bool {
	return s.format.Kind == media.Video && !s.copies(info).Film
}

// sampling returns the number of samples in a round, and the share of the video in each.
func (s Conversion) sampling(info media.Info) (count, share float64) {
	seconds, longer := s.videoSeconds(info), 1.0
	if s.video.codec == anyAV1 { // its first seconds after a keyframe are better than the rest
		longer = 2
	}
	least := longer * minSampleSeconds
	count = min(minSamples*math.Ceil(seconds/(longer*sampleSpacing)/minSamples), maxSamples, max(1, math.Floor(seconds/least)))
	share = min(max(sampleShare*seconds/count, least), longer*maxSampleSeconds) / seconds
	return count, min(max(share, minSegmentFrames/s.frames(info)), 1/count)
}

// timesRound returns how many times longer the video is than a round of its samples.
func (s Conversion) timesRound(info media.Info, round Measurement) float64 {
	count, share := s.sampling(info)
	byFrames, byShare := s.frames(info)/float64(round.Frames), 1/(count*share)
	if math.Abs(byFrames/byShare-1) > 0.15 { // the declared frame rate is not the real one
		return byShare
	}
	return byFrames
}

// Samples spreads samples evenly over the video. x and all come from [Conversion.Cuttable], and rate is as
// for [Conversion.Split]. It is pure.
func (s Conversion) Samples(info media.Info, x media.Index, all media.Segment, rate float64) []Sample {
	seconds := s.videoSeconds(info)
	if seconds <= 0 {
		return nil
	}
	count, share := s.sampling(info)
	frames, cost := float64(all.To-all.From), costOf(info, s, s.mapStreams(info), rate).film
	samples := make([]Sample, int(count))
	for i := range samples {
		at := (float64(i)+0.5)/count - share/2
		from := all.From + int(at*frames)
		// A nearby keyframe saves decoding the frames before the sample.
		if key, ok := x.KeyAt(from); ok && key.Picture >= all.From && float64(from-key.Picture) < frames/count/4 {
			from = key.Picture
		}
		part := media.Segment{From: from, To: min(all.To, from+int(math.Ceil(share*frames))), Cost: startCost + share*cost}
		samples[i] = Sample{part, micro(at * seconds), micro(share * seconds)}
	}
	return samples
}

// Sample encodes the video of a sample on one thread, from the complete input. It is for videos that
// [Runner.Segment] cannot cut. Progress, blocking and errors are as for [Runner.Convert].
func (r *Runner) Sample(ctx context.Context, p Params, at Sample, progress func(Progress)) (Report, error) {
	if p.To.UsesHardware() {
		p.Hardware, p.device = r.hardwareFor(p.To.video.codec)
	}
	return r.encodeSample(ctx, p, StreamMap{Film: p.To.mapStreams(p.Info).Film}, at, progress)
}

// encodeSample writes a time range of some streams, without checking the result.
func (r *Runner) encodeSample(ctx context.Context, p Params, c StreamMap, at Sample, progress func(Progress)) (Report, error) {
	p.Threads = 1
	p, err := r.checkPolicy(p)
	if err != nil {
		return Report{}, err
	}
	p, removeJoined, err := r.withJoinedInput(ctx, p)
	defer removeJoined()
	if err != nil {
		return Report{}, err
	}
	if p, err = r.withBurnText(ctx, p); err != nil {
		return Report{}, err
	}
	p, s, err := prepare(p)
	if err != nil {
		return Report{}, err
	}
	s.from, s.to, s.sizeMB = micro(s.from+at.Start), micro(s.from+at.Start+at.Seconds), 0
	if skip := s.from - sampleLead; skip > 0 && !seeks(p.Info.Container) { // a sample need not start exactly
		s.roughStart, s.from, s.to = micro(skip), sampleLead, micro(s.to-skip)
	}
	work := passes{runner: r, p: p, streams: c, progress: (&risingProgress{to: progress}).report}
	err = work.run(ctx, s)
	return work.report, err
}
