package plan

import (
	"math"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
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
)

// Cuttable returns the frames that segments would cover if the video were worth splitting, or none. index
// is called only if the answer depends on it.
func (s Sampler) Cuttable(index func() (media.Index, error)) (media.Index, media.Segment) {
	const slow = 1e6 // nanoseconds per pixel
	if s.plan.Splitter(slow, nil).WhyUnsplit() != "" {
		return media.Index{}, media.Segment{}
	}
	x, err := index()
	cuts, _ := s.plan.Splitter(slow, nil).Split(x)
	if err != nil || len(cuts.Segments) == 0 {
		return media.Index{}, media.Segment{}
	}
	return x, media.Segment{From: cuts.Segments[0].From, To: cuts.Segments[len(cuts.Segments)-1].To}
}

// A Sampler picks short parts of a file, and predicts the whole conversion from their results. Its methods are pure.
type Sampler struct {
	plan  Plan
	count float64 // of the samples of the video in a round
	share float64 // of the video in each
}

// Sampler returns the sampler for a job.
func (p Plan) Sampler() Sampler {
	if p.Video.isLadder {
		return rungSampler(p)
	}
	seconds, longer := p.videoSeconds(), 1.0
	if p.Video.Codec.ID == spec.AnyAV1 { // its first seconds after a keyframe are better than the rest
		longer = 2
	}
	least := longer * minSampleSeconds
	count := min(minSamples*math.Ceil(seconds/(longer*sampleSpacing)/minSamples), maxSamples, max(1, math.Floor(seconds/least)))
	share := min(max(sampleShare*seconds/count, least), longer*maxSampleSeconds) / seconds
	return Sampler{plan: p, count: count, share: min(max(share, MinSegmentFrames/p.frames()), 1/count)}
}

// timesRound returns how many times longer the video is than a round of its samples.
func (s Sampler) timesRound(round Measurement) float64 {
	byFrames, byShare := s.plan.frames()/float64(round.Frames), 1/(s.count*s.share)
	if math.Abs(byFrames/byShare-1) > 0.15 { // the declared frame rate is not the real one
		return byShare
	}
	return byFrames
}

// Samples spreads samples evenly over the video. x and all come from [Sampler.Cuttable], and rate is as
// for [Plan.Splitter].
func (s Sampler) Samples(x media.Index, all media.Segment, rate float64) []Sample {
	seconds, count, share := s.plan.videoSeconds(), s.count, s.share
	if seconds <= 0 {
		return nil
	}
	frames, cost := float64(all.To-all.From), costOf(s.plan, rate).film
	samples := make([]Sample, int(count))
	for i := range samples {
		at := (float64(i)+0.5)/count - share/2
		from := all.From + int(at*frames)
		// A nearby keyframe saves decoding the frames before the sample.
		key, ok := x.KeyAt(from)
		room := frames * min(1/count/4, 1/count-share) // without overlapping the previous one
		if ok && key.Picture >= all.From && float64(from-key.Picture) < room {
			from = key.Picture
		}
		part := media.Segment{From: from, To: min(all.To, from+int(math.Ceil(share*frames))), Cost: StartCost + share*cost}
		samples[i] = Sample{part, ffmpeg.Micro(at * seconds), ffmpeg.Micro(share * seconds)}
	}
	return samples
}
