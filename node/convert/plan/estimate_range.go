package plan

import "math"

// A Spread says how much samples differ in something. The zero value has none.
type Spread struct{ Count, Sum, Squares float64 }

// With adds the value of a sample.
func (s Spread) With(value float64) Spread {
	return Spread{s.Count + 1, s.Sum + value, s.Squares + value*value}
}

// doubt returns the share by which their mean may differ from that of the whole video, 19 times of 20. They cover a share of it. The
// first few samples say little about the spread, so the usual one counts like two of them.
func (s Spread) doubt(usual, covered float64) float64 {
	const weight = 2
	if s.Count < 1 || s.Sum <= 0 {
		return 2 * usual
	}
	mean := s.Sum / s.Count
	variance := (max(0, s.Squares/(mean*mean)-s.Count) + weight*usual*usual) / (s.Count - 1 + weight)
	return 2 * math.Sqrt(variance*max(0, 1-covered)/s.Count)
}

// Evidence is what an estimate rests on.
type Evidence struct {
	Bytes, Seconds Spread  // for each frame of the samples
	Covered        float64 // their share of the video
	Frames         float64 // in each of them
	Searching      bool    // the CRF may still change
	Audio          int64   // bytes of the estimate
	AudioMeasured  bool    // otherwise it is a guess
}

// A Range has the lowest and the highest likely value.
type Range [2]float64

// around returns the range of a value that may be wrong for several independent reasons, each a share of it.
func around(value float64, doubts ...float64) Range {
	all := 0.0
	for _, doubt := range doubts {
		all = math.Hypot(all, doubt)
	}
	factor := math.Exp(min(all, 2))
	return Range{value / factor, value * factor}
}

// SizeRange returns the likely bytes of the result, around those from [Sampler.Estimate]. Its constants were measured on real footage.
func (s Sampler) SizeRange(bytes int64, e Evidence) Range {
	p, video := s.plan, float64(max(0, bytes-e.Audio))
	var r Range
	switch {
	case p.SizeMB != 0:
		return Range{0.9 * float64(bytes), float64(p.SizeLimit())}
	case !p.EncodesVideo():
		r = around(video, 0.03)
	case p.HasTargetRate():
		r = around(video, 0.08)
	default:
		doubts := []float64{e.Bytes.doubt(0.5, e.Covered), 0.05, 7 / max(e.Frames, 20)} // a short sample is encoded differently
		if e.Searching {
			doubts = append(doubts, 0.4)
		}
		if p.Video.PerScene { // the samples have one CRF
			doubts = append(doubts, 0.4)
		}
		r = around(video, doubts...)
	}

	doubt := 0.3 // of a guess
	if e.AudioMeasured {
		doubt = 0.02 + 0.15*(1-s.AudioSample().Seconds/max(p.Duration(), 0.001))
	}
	audio := around(float64(min(e.Audio, bytes)), doubt)
	const headers = 2_000
	return Range{r[0] + audio[0], r[1] + audio[1] + headers}
}

// TimeRange returns the likely seconds until the result is there, if it needs those from [Sampler.Estimate] after waiting for other work.
func (s Sampler) TimeRange(seconds, wait float64, e Evidence) Range {
	const (
		machines = 0.4 // they differ in their load, their threads and their disks
		costs    = 0.7 // of other tasks, which no sample has measured
		steps    = 3   // seconds to hand out the tasks, and to check and store the result
	)
	work, before := around(seconds, machines, e.Seconds.doubt(0.25, e.Covered)), around(wait, costs)
	return Range{work[0] + before[0], 1.25*work[1] + before[1] + steps} // more things delay a job than speed it up
}
