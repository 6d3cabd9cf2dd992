package plan

import (
	"cmp"
	"math"
	"slices"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// A Budget shares a size or bitrate among the segments of a video. They all get about the same CRF, so
// each takes the bits that its complexity needs. The first pass and samples predict that CRF, and every
// finished segment corrects it for those that have not started. Its methods are pure.
type Budget struct {
	Plan     Plan
	Rounds   []Measurement // totals of the samples: first with the settings of the first pass, then with the real ones
	Segments []Share
	Rest     int64 // bytes of everything but the video; 0: not known yet
}

// A Share is what is known about a segment.
type Share struct {
	Complexity int64   // bytes in the first pass
	CRF        float64 // 0: not started
	Bytes      int64   // 0: not finished
}

const (
	sizeAim       = 0.977 // share of a size limit to aim at
	sizeTolerance = 0.025 // how far a result may be from its aim; the limit itself is strict
	steadyBand    = 0.01  // deviation that is not worth a change of quality
	maxSteering   = 0.4   // halvings by which a segment may differ from the CRF that suits the whole video
	refitChange   = 0.2   // share by which a segment should change if it is encoded again
	maxRefits     = 4
)

// FirstPass returns the fast conversion that measures the complexity of segments.
func (p Plan) FirstPass() spec.Request {
	density := 8 * p.Size().video(0) / (p.frames() * float64(max(1, p.Video.Pixels())))
	r := p.AtCRF(p.Video.crfScale().guess(math.Log2(usualDensity / density)))
	r.Video.KeepsTree = r.Video.Speed() >= slices.Index(spec.Presets, "veryfast")
	r.Video.Preset, r.Video.LooksAhead = "ultrafast", false
	return r
}

// video returns the size to aim at for the video and its part of the container. rest is as in [Budget].
func (s Size) video(rest int64) float64 {
	p := s.plan
	if p.SizeMB == 0 {
		return max(1, float64(p.Video.Bitrate)*p.videoSeconds()/8)
	}
	audio := float64(totalAudioBitrate(p)) * p.Duration() / 8
	return max(1, sizeAim*float64(p.SizeLimit())-cmp.Or(float64(rest), audio))
}

// predict returns the CRF at which the video should have that size according to the first pass and the
// samples, and the rise of the CRF that halves the size.
func (b Budget) predict(bytes float64) (crf, halving float64) {
	var c curve
	for i := 1; i < len(b.Rounds); i++ {
		c = append(c, point{b.Rounds[i].CRF, math.Log2(b.complexity() * float64(max(1, b.Rounds[i].Bytes)) / float64(max(1, b.Rounds[0].Bytes)))})
	}
	if c == nil {
		c = curve{{b.Plan.FirstPass().CRF(), math.Log2(b.complexity())}}
	}
	return c.solve(math.Log2(bytes), b.Plan.Video.crfScale().halving)
}

func (b Budget) complexity() (sum float64) {
	for _, s := range b.Segments {
		sum += float64(max(1, s.Complexity))
	}
	return max(1, sum)
}

// SampleCRF is like [Sampler.NextCRF], and uses the first pass. It ignores Rest, which may become known
// during a round.
func (b Budget) SampleCRF() (crf float64, settled bool) {
	crf, halving := b.predict(b.Plan.Size().video(0))
	crf = b.Plan.Video.crfScale().nearest(crf)
	return crf, len(b.Rounds) > 1 && math.Abs(crf-b.Rounds[len(b.Rounds)-1].CRF) <= halving/3
}

// SegmentCRF returns the CRF for a segment that starts now.
func (b Budget) SegmentCRF() float64 {
	aim, all := b.Plan.Size().video(b.Rest), b.complexity()
	base, halving := b.predict(aim)
	// spent is measured. The others are predicted bytes: at the base CRF, or for running at their own.
	var spent, finished, finishedReally, running, open float64
	for _, s := range b.Segments {
		share, factor := aim*float64(max(1, s.Complexity))/all, math.Exp2((base-s.CRF)/halving)
		switch {
		case s.Bytes > 0:
			spent, finished, finishedReally = spent+float64(s.Bytes), finished+share, finishedReally+float64(s.Bytes)/factor
		case s.CRF > 0:
			running += share * factor
		default:
			open += share
		}
	}
	sampled := 0.04 * aim // the weight of the prediction
	correction := (finishedReally + sampled) / (finished + sampled)
	even := base + halving*math.Log2(correction) // at which all segments together would meet the aim
	left := aim - spent - correction*running
	wanted := min(max(open, left-steadyBand*aim), left+steadyBand*aim)
	steering := math.Log2(max(1, open) / max(1, wanted))
	return b.Plan.Video.crfScale().nearest(even + halving*min(max(steering, -maxSteering), maxSteering))
}

// Refit judges the size of the joined file after a number of earlier refits. It returns new CRFs for the
// segments that must be encoded again, by position; none if the file is to be kept. The error is
// [ffmpeg.ErrMismatch] if segments cannot meet a size limit.
func (b Budget) Refit(size int64, refits int) (map[int]float64, error) {
	aim, got := sizeAim*float64(b.Plan.SizeLimit()), float64(size)
	if b.Plan.SizeMB == 0 {
		aim, got = b.Plan.Size().video(0), float64(size-b.Rest)
	}
	over := b.Plan.SizeMB != 0 && size > b.Plan.SizeLimit()
	var again map[int]float64
	// Growing stops earlier, so that a result that grew too much can shrink again.
	if over && refits <= maxRefits || math.Abs(got-aim) > sizeTolerance*aim && refits < maxRefits {
		again = b.resize(aim - got)
	}
	if len(again) == 0 && (over || got > 1.1*aim) {
		return nil, &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "The segments do not fit in the requested size or bitrate."}
	}
	return again, nil
}

// resize picks segments and CRFs that add about change bytes. It shrinks the best segments, or grows the
// worst ones, so that the quality becomes more even. Among similar ones it takes the last, which are short.
func (b Budget) resize(change float64) map[int]float64 {
	scale, direction := b.Plan.Video.crfScale(), -math.Copysign(1, change)
	_, halving := b.predict(b.Plan.Size().video(b.Rest))
	var order []int
	for i, s := range slices.Backward(b.Segments) {
		if scale.nearest(s.CRF+direction*scale.step) != s.CRF {
			order = append(order, i)
		}
	}
	rank := func(i int) float64 { return direction * math.Round(b.Segments[i].CRF) }
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(rank(i), rank(j)) })
	n, bytes := 0, 0.0
	for ; n < len(order) && refitChange*bytes < math.Abs(change); n++ {
		bytes += float64(b.Segments[order[n]].Bytes)
	}
	again := map[int]float64{}
	for _, i := range order[:n] {
		s := b.Segments[i]
		shift := -halving * math.Log2(max(0.25, 1+change/max(1, bytes)))
		again[i] = scale.nearest(s.CRF + direction*max(scale.step, direction*shift))
		// The next ones make up for the rounding.
		bytes, change = bytes-float64(s.Bytes), change-float64(s.Bytes)*(math.Exp2((s.CRF-again[i])/halving)-1)
	}
	return again
}
