package plan

import (
	"cmp"
	"math"
	"slices"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/visual"
	"malla/node/ffmpeg"
)

// A Measurement is the result of encoding a part of a video.
type Measurement struct {
	CRF     float64
	SSIM    float64 // 0: not measured
	Bytes   int64
	Frames  int64
	Seconds float64 // how long it took
	Score   float64 // in the target's metric, unless that is SSIM; 0: not measured
}

// ScoreIn returns the score in the metric of the target, or 0.
func (m Measurement) ScoreIn(metric ffmpeg.Metric) float64 {
	if metric == ffmpeg.SSIM {
		return m.SSIM
	}
	return m.Score
}

// WithScore is the inverse of [Measurement.ScoreIn].
func (m Measurement) WithScore(metric ffmpeg.Metric, score float64) Measurement {
	if metric == ffmpeg.SSIM {
		m.SSIM = score
	} else {
		m.Score = score
	}
	return m
}

// Total adds up measurements. CRF and scores are means over the frames. A score is 0 if a part has none.
func Total(parts []Measurement) (sum Measurement) {
	hasSSIM, hasScore := true, true
	for _, m := range parts {
		sum.Bytes, sum.Frames, sum.Seconds = sum.Bytes+m.Bytes, sum.Frames+m.Frames, sum.Seconds+m.Seconds
		sum.CRF, sum.SSIM = sum.CRF+m.CRF*float64(m.Frames), sum.SSIM+m.SSIM*float64(m.Frames)
		sum.Score += m.Score * float64(m.Frames)
		hasSSIM, hasScore = hasSSIM && (m.SSIM != 0 || m.Frames == 0), hasScore && (m.Score != 0 || m.Frames == 0)
	}
	frames := float64(max(1, sum.Frames))
	sum.CRF, sum.SSIM, sum.Score = ffmpeg.Micro(sum.CRF/frames), ffmpeg.Micro(sum.SSIM/frames), ffmpeg.Micro(sum.Score/frames)
	if !hasSSIM {
		sum.SSIM = 0
	}
	if !hasScore {
		sum.Score = 0
	}
	return sum
}

// A Quality is the score that a video should reach. Its methods are pure.
type Quality struct {
	metric ffmpeg.Metric
	target float64 // 0: none
	capped bool    // a highest bitrate may keep the video below the target
	own    bool    // malla has chosen the target; see [Cards.On]
}

// Quality returns the target of the video.
func (v Video) Quality() Quality {
	return Quality{metric: v.Metric, target: v.Target, capped: v.MaxBitrate != 0, own: v.Encoder == spec.Hardware}
}

// Total is like the function, for the metric of the target. XPSNR takes the mean of the errors, not of their decibels,
// and the visual score is that of the worst part.
func (q Quality) Total(parts []Measurement) Measurement {
	sum := Total(parts)
	if q.metric == ffmpeg.XPSNR && sum.Score != 0 {
		mean := 0.0
		for _, m := range parts {
			mean += math.Pow(10, -m.Score/20) * float64(m.Frames) / float64(sum.Frames)
		}
		sum.Score = ffmpeg.Micro(-20 * math.Log10(mean))
	}
	for _, m := range parts {
		if q.metric == ffmpeg.Visual && m.Frames > 0 {
			sum.Score = min(sum.Score, m.Score)
		}
	}
	return sum
}

// A crfScale describes the CRF values of an encoder.
type crfScale struct {
	least, most, step float64
	usual             float64 // gives a typical film usualDensity and usualScores
	halving           float64 // how much higher a CRF typically halves the size
	visualHalving     float64 // and doubles the distortion of the visual score

	leastInScene, mostInScene float64 // with a CRF for each scene. Lower wastes bits, and higher shows blocks that a mean score misses
	mostLowered               float64 // by a [Rescue]
}

const usualDensity = 0.06 // bits per pixel

var usualScores = map[ffmpeg.Metric]float64{ffmpeg.SSIM: 0.98, ffmpeg.XPSNR: 35, ffmpeg.VMAF: 91, ffmpeg.Visual: 76}

// fidelity converts a score to a scale on which one more means half the distortion.
func (q Quality) fidelity(score float64) float64 {
	switch q.metric {
	case ffmpeg.XPSNR:
		return score / 3
	case ffmpeg.Visual:
		return visual.Fidelity(score)
	case ffmpeg.VMAF:
		return -math.Log2(max(ffmpeg.MaxScore+1-score, 1))
	}
	return -math.Log2(max(1-score, 1e-6))
}

// crfScale returns the scale of the encoder. It leaves out 0, which is lossless and has other headers.
func (v Video) crfScale() crfScale {
	least, most := v.Codec.CRFRange()
	c := crfScale{least: max(1, least), most: most, step: 1, usual: 35, halving: 11, visualHalving: 12, leastInScene: 10, mostInScene: 50, mostLowered: 12}
	if v.Codec.Name == spec.X264.Name || v.Codec.Name == spec.X265.Name {
		c = crfScale{least: 1, most: most, step: 0.1, usual: 25, halving: 5.5, visualHalving: 4, leastInScene: 10, mostInScene: 30, mostLowered: 6}
	}
	if v.Encoder == spec.Hardware { // its CRF comes from samples, which may all be easier than the rest
		c.step, c.most, c.mostLowered = 1, c.mostInScene, 2*c.mostLowered
	}
	return c
}

// nearest returns the valid CRF that is closest to crf.
func (c crfScale) nearest(crf float64) float64 {
	return ffmpeg.Micro(math.Round(min(max(crf, c.least), c.most)/c.step) * c.step)
}

// A curve has measurements of the logarithm of something that falls as the CRF rises.
type curve []point

type point struct{ crf, log float64 }

// solve returns the CRF at which the curve reaches log, and by how much the CRF rises there for each
// halving. usual applies while the points cannot tell. The curve must not be empty.
func (c curve) solve(log, usual float64) (crf, halving float64) {
	c = slices.Clone(c)
	slices.SortStableFunc(c, func(a, b point) int { return cmp.Compare(math.Abs(a.log-log), math.Abs(b.log-log)) })
	near, halving := c[0], usual
	if i := slices.IndexFunc(c, func(p point) bool { return math.Abs(p.crf-near.crf) > usual/10 }); i > 0 {
		slope := (near.log - c[i].log) / (c[i].crf - near.crf)
		halving = 1 / min(max(slope, 0.2/usual), 3/usual)
	}
	return near.crf + (near.log-log)*halving, halving
}

// peak returns the CRF with the highest point, and the next lower one. stuck means that there is such a one, and that no point
// reaches log. Under a ceiling, too low a CRF makes a video worse.
func (c curve) peak(log float64) (crf, lower float64, stuck bool) {
	if len(c) == 0 {
		return 0, 0, false
	}
	best := slices.MaxFunc(c, func(a, b point) int { return cmp.Compare(a.log, b.log) })
	for _, p := range c {
		if p.crf < best.crf {
			lower = max(lower, p.crf)
		}
	}
	return best.crf, lower, lower != 0 && best.log < log
}

// NextCRF returns the CRF at which the video should reach its score, size or bitrate, given the totals of
// the rounds of samples so far. settled means that another round would add little.
func (s Sampler) NextCRF(rounds []Measurement) (crf float64, settled bool) {
	p := s.plan
	scale := p.Video.crfScale()
	fidelity := p.Video.Quality().fidelity
	var c curve
	for _, m := range rounds {
		if p.SearchesCRF() {
			c = append(c, point{m.CRF, fidelity(m.ScoreIn(p.Video.Metric))})
		} else {
			c = append(c, point{m.CRF, math.Log2(max(1, float64(m.Bytes)*s.timesRound(m)))})
		}
	}
	switch best, _, stuck := c.peak(fidelity(p.Video.Target)); {
	case p.SearchesCRF() && stuck && p.Video.MaxBitrate != 0:
		return best, true
	case p.SearchesCRF() && c == nil:
		crf = scale.guess(fidelity(usualScores[p.Video.Metric]) - fidelity(p.Video.Target))
	case p.SearchesCRF():
		halving := 1.4 * scale.halving
		if p.Video.Metric == ffmpeg.Visual {
			halving = scale.visualHalving
		}
		crf, _ = c.solve(fidelity(p.Video.Target), halving)
		crf -= 0.4 * scale.step // rather too good
	case c == nil:
		crf = p.FirstPass().CRF()
	default:
		crf, _ = c.solve(math.Log2(p.Size().video(0)), scale.halving)
	}
	crf = scale.nearest(crf)
	return crf, slices.ContainsFunc(c, func(at point) bool { return math.Abs(at.crf-crf) <= scale.halving/10 })
}

// guess returns a moderate CRF, up to a number of halvings from the usual one.
func (c crfScale) guess(halvings float64) float64 {
	return c.nearest(c.usual + c.halving*min(max(halvings, -1.5), 1.5))
}

// Notes returns a note if the score of the whole result is clearly below the target.
func (q Quality) Notes(result Measurement) []note.Note {
	const tolerated = 1.15 // times the distortion that was asked for
	score := result.ScoreIn(q.metric)
	switch {
	case q.target == 0 || q.own || score == 0 || q.fidelity(q.target)-q.fidelity(score) <= math.Log2(tolerated):
		return nil
	case q.capped:
		return []note.Note{note.CeilingLowersScore.With()}
	case q.metric == ffmpeg.SSIM:
		return []note.Note{note.SSIMBelowTarget.With(note.Decimal(score, 4), ffmpeg.Number(q.target), ffmpeg.Number(result.CRF))}
	}
	return []note.Note{note.ScoreBelowTarget.With(q.metric.Label(), note.Decimal(score, 2), ffmpeg.Number(q.target), ffmpeg.Number(result.CRF))}
}
