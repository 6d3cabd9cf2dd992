package plan

import (
	"math"
	"sort"

	"malla/node/convert/spec"
)

// Every segment starts with a keyframe, which is many times larger than other frames. A cut adds no bytes
// where the encoder would write one anyway: at a scene change, or a whole number of its keyframe
// intervals after the last one.
const (
	naturalEarly, naturalLate = 0.5, 1.3 // factors by which a segment may differ from its target to end there
	maxIntervalCost           = 600.0    // CPU seconds up to which a segment may grow to fill one interval
	keyJitter                 = 3        // frames by which regular keyframes move because of B-frames
	thriftyIntervals          = 6        // per slot, from which whole intervals keep all slots busy
	extraKeyframes            = 0.08     // share of the intervals that are then halved, at the end
)

// thriftyLength returns the fewest frames for a segment whose end adds a keyframe, when left of all frames
// remain. It is 0 if longer segments would cost more time than they save bytes.
func (s Splitter) thriftyLength(left, all, interval int) float64 {
	switch {
	case s.alone() || all < thriftyIntervals*interval*s.allSlots() || s.intervalCost > maxIntervalCost:
		return 0
	case float64(left) > extraKeyframes*float64(all):
		return float64(interval)
	}
	return float64(interval) / 2
}

// KeyInterval returns the most frames that the encoder writes from one keyframe to the next.
func (v Video) KeyInterval() int {
	if n := v.ChosenKeyInterval(); n != 0 {
		return n
	}
	switch v.Codec.Name {
	case spec.SVTAV1.Name, spec.AOMAV1.Name:
		const seconds = 10 // by default, libaom writes too few keyframes for seeking
		return min(max(int(seconds*v.rate()), 32), 300)
	case spec.X264.Name, spec.X265.Name:
		return 250
	case spec.VP8.Name, spec.VP9.Name:
		return 128
	}
	return 12
}

// naturalCuts predicts the keyframes of an encode in one piece.
type naturalCuts struct {
	interval int   // in frames of the input
	scenes   []int // first frames, in order
}

// naturalCuts takes those keyframes of the input for scene changes that break its usual interval.
func (s Splitter) naturalCuts() naturalCuts {
	keys := s.index.Keys
	n := naturalCuts{interval: max(1, int(float64(s.plan.Video.KeyInterval())/s.plan.Video.framesPerInput()))}
	v := s.plan.Video
	followsScenes := v.PerScene || v.Codec.Name == spec.X264.Name || v.Codec.Name == spec.X265.Name // the others mostly ignore scenes
	if s.index.Loose || !followsScenes {
		return n
	}
	count, usual := map[int]int{}, 0
	for i := 1; i < len(keys); i++ {
		gap := keys[i].Picture - keys[i-1].Picture
		count[gap]++
		if count[gap]*gap > count[usual]*usual {
			usual = gap
		}
	}
	for i := 1; i < len(keys); i++ {
		if gap := keys[i].Picture - keys[i-1].Picture; gap < usual-keyJitter || gap > usual+keyJitter {
			n.scenes = append(n.scenes, keys[i].Picture)
		}
	}
	return n
}

// nearest returns the allowed end that is closest to wish frames after from, or 0 if none is close enough.
func (n naturalCuts) nearest(from int, wish float64, allowed func(end int) bool) (best int) {
	distance := func(end int) float64 { return math.Abs(float64(end-from) - wish) }
	scenes := n.scenes[sort.SearchInts(n.scenes, from+1):]
	for end := from; ; {
		end += n.interval
		if len(scenes) > 0 && scenes[0] <= end {
			end, scenes = scenes[0], scenes[1:]
		}
		length := float64(end - from)
		if length > naturalLate*wish {
			return best
		}
		if length >= naturalEarly*wish && (best == 0 || distance(end) < distance(best)) && allowed(end) {
			best = end
		}
	}
}
