package plan

import (
	"math"

	"malla/node/convert/spec"
	"malla/node/media"
)

// Limits of the samples of [Sampler.Thorough].
const (
	thoroughSamples   = 16
	thoroughCost      = 3 // CPU seconds for each, unless that is less than the shortest sample
	minThoroughFrames = 24
	maxThoroughFrames = 200 // a longer one gains little
)

// Thorough returns a sampler for the size of a conversion. Its samples are as long as their cost allows, because an encoder
// spends its bits differently on one second. They cover all of a short video. It does not depend on learned rates, so all nodes agree.
func (s Sampler) Thorough() Sampler {
	p, shortest := s.plan, minSampleSeconds
	if p.Video.Codec.ID == spec.AnyAV1 {
		shortest *= 2
	}
	most := float64(thoroughSamples)
	if p.SharesBits() { // it takes several rounds
		most /= 2
	}
	all := p.videoSeconds()
	affordable := min(all*thoroughCost/max(costOf(p, 0).film, 0.001), maxThoroughFrames/p.Video.rate())
	shortest = max(shortest, minThoroughFrames/p.Video.rate())
	seconds := max(shortest, affordable)

	wanted := max(2, math.Ceil(all/seconds))
	s.count = max(1, min(wanted, most, math.Floor(all/shortest)))
	s.share = min(seconds/all, 1/s.count)
	if wanted <= most {
		s.share = 1 / s.count
	}
	return s
}

// ForEstimate returns the sampler with the most samples, for a job that only estimates.
func (s Sampler) ForEstimate() Sampler {
	if more := s.Thorough(); more.Covered() > s.Covered() {
		return more
	}
	return s
}

// Covered returns the share of the video in a round of samples.
func (s Sampler) Covered() float64 { return s.count * s.share }

// Count returns the number of samples in a round.
func (s Sampler) Count() int { return int(s.count) }

// ShareOf returns the share of the video in that many seconds.
func (s Sampler) ShareOf(seconds float64) float64 { return seconds / s.plan.videoSeconds() }

// Scaled returns what a round of [Sampler.Samples] would measure, from the total of other samples that cover a share of the video.
func (s Sampler) Scaled(sum Measurement, covered float64) Measurement {
	frames := max(1, math.Round(float64(sum.Frames)*s.Covered()/covered))
	times := frames / float64(max(1, sum.Frames))
	sum.Bytes, sum.Frames, sum.Seconds = int64(times*float64(sum.Bytes)), int64(frames), times*sum.Seconds
	return sum
}

// KeySpacing returns about how many frames the result has for each keyframe that no change of scene causes. Every segment begins with
// one, which matters in a short video. whole says that it is not split.
func (s Splitter) KeySpacing(whole bool) float64 {
	frames, interval := s.plan.frames(), float64(s.plan.Video.KeyInterval())
	s.cost = costOf(s.plan, s.rate)
	if whole || s.cost.film <= 0 {
		return frames / math.Ceil(frames/interval)
	}
	each, keys := s.cost.film/frames, 0.0
	s.intervalCost = each * interval
	for left := frames; left > 0; {
		length := max(s.targetCost(each*left)/each, s.thriftyLength(int(left), int(frames), int(interval)), MinSegmentFrames)
		if left <= 1.5*length {
			length = left
		} else if length >= interval/naturalLate { // it ends at a keyframe
			length = min(left, interval*max(1, math.Round(length/interval)))
		}
		keys, left = keys+math.Ceil(length/interval), left-length
	}
	return frames / keys
}

// Shuffled is like [Sampler.Samples] in an order that spreads even the first few over the video.
func (s Sampler) Shuffled(x media.Index, all media.Segment) []Sample {
	if !s.plan.EncodesVideo() || s.plan.videoSeconds() <= 0 {
		return nil
	}
	return spreadOut(s.Samples(x, all, 0))
}
