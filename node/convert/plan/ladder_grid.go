package plan

import (
	"math"
	"sort"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A ladder has a constant frame rate, and begins at the time 0. So a keyframe in every so many frames is at the same
// place in all rungs, whoever encodes it.

const keySeconds = 2

// steadyRate returns the frame rate of a ladder. A rate that is not usual is the mean of a variable one, and is rounded up.
func (v Video) steadyRate() float64 {
	has := v.shownRate()
	if has >= 1 && (isUsualRate(has) || isUsualRate(2*has)) {
		return math.Round(1000*has) / 1000
	}
	for _, usual := range []float64{24, 25, 30, 50} {
		isSparse := has < 0.95*usual && usual < 30 // a screen recording, whose frames come in bursts
		if has <= rateJitter*usual && !isSparse {
			return min(usual, v.MaxFPS)
		}
	}
	return v.MaxFPS
}

// offGrid returns the seconds by which the frames of a film are moved before they get a ladder's rate. Otherwise they could
// lie halfway between two of its frames, where times in milliseconds make FFmpeg drop one and repeat the next.
func offGrid(p Plan, v Video) float64 {
	frames := (v.Source.Start - p.Input.StartTime() - p.From) * v.exactRate()
	off := frames - math.Round(frames)
	if math.Abs(off) < 0.25 || p.Input.Container.IsMPEG() || v.Fields().undoesTelecine() {
		return 0
	}
	return ffmpeg.Micro(off / v.exactRate())
}

func (v Video) exactRate() float64 { return v.TimeBase(media.Index{}).Inverse().Float() }

// withLadder completes the video of a ladder.
func withLadder(p Plan, v Video) Video {
	v.isLadder, v.fixesCRF, v.BitDepth = true, p.Options.CRF != nil, 8
	if v.KeepsHDR() {
		v.BitDepth = 10
	}
	if v.FPS == 0 {
		v.FPS = v.steadyRate()
	}
	v.FPS = min(v.FPS, spec.MaxLadderFPS)
	v.KeySeconds, v.early = keySeconds, offGrid(p, v)
	v.Out = v.filtered()
	v.KeyFrames = v.ChosenKeyInterval()
	if v.Rungs == nil {
		v.Rungs = v.Ladder().candidates()
	}
	v.MaxBitrate = v.Rungs[0].MaxBitrate
	return v
}

// cutOnGrid is like [Splitter.cut] for a ladder, whose segments begin at its keyframes. each is the cost of a frame.
func (s Splitter) cutOnGrid(from int, wish, each float64) (best int) {
	t, interval := s.plan.Timeline(s.index), int64(s.plan.Video.KeyFrames)
	distance := func(end int) float64 { return math.Abs(float64(end-from) - wish) }
	best = t.To
	for due := t.Start(media.Segment{From: from}) + interval; ; due += interval {
		at := sort.Search(t.To, func(i int) bool { return t.Leaving(i) >= due })
		if at == t.To || at > from+int(wish) && distance(at) >= distance(best) {
			return best
		}
		key, ok := s.index.KeyAt(at)
		isNearKey := ok && float64(at-key.Picture) <= behindKey*max(wish, float64(at-from))*each/s.decoding()
		if t.Leaving(at) == due && isNearKey && s.mayEnd(from, at, t.To) {
			best = at
		}
	}
}

// rungSampler returns the sampler for a ladder. Each sample has one keyframe, and nearly all frames until the next.
func rungSampler(p Plan) Sampler {
	const length, spacing = 0.97 * keySeconds, 60 // seconds
	seconds := p.videoSeconds()
	count := min(minSamples*math.Ceil(seconds/spacing/minSamples), maxSamples, max(1, math.Floor(seconds/(2*keySeconds))))
	return Sampler{plan: p, count: count, share: min(max(length/seconds, MinSegmentFrames/p.frames()), 1/count)}
}
