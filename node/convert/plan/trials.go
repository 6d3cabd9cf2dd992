package plan

import (
	"math"
	"sort"

	"malla/node/convert/visual"
	"malla/node/media"
)

// A job that may replace its input tries samples first, and has each segment compared as soon as it is encoded. So it can give
// up early, and repeat the segments that do not look the same.

// A Trial is the result of encoding a sample or a segment.
type Trial struct {
	Share float64 // from [ShareOf]
	Bytes int64
}

// AreCheap reports whether samples cost little enough to try them before the conversion.
func (s Sampler) AreCheap() bool { return s.count*s.share <= 0.1 }

// TrialStage returns the stage of those samples: after any search for the CRF.
func (s Sampler) TrialStage() int {
	if s.plan.SearchesCRF() {
		return SearchRounds
	}
	return 0
}

// ShareOf returns the part of a video's bytes that some of its frames have, as far as its keyframes show that. What was hard
// to encode once is hard again, so this predicts their part of a result better than their number does.
func ShareOf(x media.Index, part media.Segment) float64 {
	keys, all := x.Keys, len(x.Pictures)
	byFrames := float64(part.To-part.From) / float64(all)
	if len(keys) < 2 || !sort.SliceIsSorted(keys, func(i, j int) bool { return keys[i].Pos < keys[j].Pos }) {
		return byFrames
	}
	offset := func(picture int) float64 {
		i := sort.Search(len(keys), func(i int) bool { return keys[i].Picture > picture })
		from, to := keys[0], keys[len(keys)-1] // frames outside of them have the mean size
		if i > 0 && i < len(keys) {
			from, to = keys[i-1], keys[i]
		}
		return float64(from.Pos) + float64(to.Pos-from.Pos)*float64(picture-from.Picture)/float64(max(1, to.Picture-from.Picture))
	}
	if share := (offset(part.To) - offset(part.From)) / (offset(all) - offset(0)); share > 0 {
		return share
	}
	return byFrames
}

// LeastBytes returns the size that the video of a result is unlikely to stay below, from its samples and its finished segments.
func (s Sampler) LeastBytes(samples, segments []Trial) int64 {
	const bias = 0.05 // by which short encodes may be too large
	done := sumOf(segments)
	if len(samples) < 2 {
		return done.Bytes
	}

	sum, n, squares := sumOf(samples), float64(len(samples)), 0.0
	whole := float64(sum.Bytes) / sum.Share
	for _, t := range samples {
		squares += math.Pow(float64(t.Bytes)-whole*t.Share, 2)
	}
	standardError := math.Sqrt(squares*n/(n-1)) / sum.Share
	// Samples of a lecture may all show slides. They say nothing about the few scenes that have most of the bytes.
	represented := min(1, sum.Share/(n*s.share))
	return done.Bytes + int64(max(0, represented-done.Share)*max(0, (1-bias)*whole-standardError))
}

func sumOf(trials []Trial) (sum Trial) {
	for _, t := range trials {
		sum.Share, sum.Bytes = sum.Share+t.Share, sum.Bytes+t.Bytes
	}
	return sum
}

// A Rescue finds a lower CRF for a video that does not look like its original. The zero value has not tried yet.
type Rescue struct {
	CRF   float64 // of the next encode; 0 before the first failure
	floor float64
	tries int
}

// AsStart returns the rescue of a sample as that of a segment, which has not been encoded yet.
func (r Rescue) AsStart() Rescue {
	r.tries = 0
	return r
}

// Lower records the visual score of an encode at a CRF. It reports whether another one should reach the limit.
func (r *Rescue) Lower(v Video, crf, score float64) bool {
	const mostTries, safety = 2, 0.3 // safety is in halvings of the distortion
	scale := v.crfScale()
	if v.inScenes {
		scale.least = scale.leastInScene
	}
	if r.floor == 0 {
		r.floor = max(scale.least, crf-scale.mostLowered)
	}
	enough := crf - scale.visualHalving*(visual.Fidelity(visual.Limit)-visual.Fidelity(score))
	if crf == 0 || score >= visual.Limit || enough < r.floor || r.tries == mostTries {
		return false
	}
	r.CRF = scale.nearest(max(r.floor, enough-safety*scale.visualHalving))
	r.tries++
	return true
}
