package ffmpeg

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"

	"malla/node/media"
)

// A Plan says how a conversion is divided.
type Plan struct {
	Whole    string          // for users: why it is a single task; empty if it is cut
	Segments []media.Segment // in order, without gaps; none when whole
	Cost     float64         // expected CPU seconds of the whole conversion
	RestCost float64         // expected CPU seconds of [Runner.Audio], when it is cut
	JoinCost float64         // expected CPU seconds of [Runner.Assemble], when it is cut
}

// Segment sizing. Each segment costs a start of ffmpeg and decoding from the preceding keyframe,
// and is redone if its node dies. Each is a share of the remaining work, so the first ones are long
// and the last ones short, and all workers finish at about the same time.
const (
	minSegmentCost    = 1.0  // minimum CPU seconds per segment; the minimum rises to
	lastParts         = 24   // 1/lastParts of a slot's share of the video, but only up to
	minSegmentCostCap = 4.0  // this many CPU seconds: a new mesh may overestimate several times
	maxSegmentCost    = 60.0 // maximum CPU seconds per segment, unless there would be too many segments or keyframes
	segmentLimit      = 500  // for any number of slots: all go into one log entry
	maxSegments       = 340  // of full size; beyond that, segments grow
	minSegmentFrames  = 8    // minimum frames per segment
	maxSegmentShare   = 0.65 // cutting gains nothing if one segment exceeds this share
	defaultSlots      = 8    // assumed if the number is unknown

	alike, mixed = 1.2, 1.5 // parts of the remainder per slot: one small machine, otherwise
	unequal      = 2.0      // several machines: one at half the average speed still finishes in time

	atKey     = 0.1 // a keyframe within this share of a segment from its end is preferred
	behindKey = 0.1 // share of a segment's cost allowed for decoding frames before it
)

// Split decides whether and where to cut a video conversion into segments. It is pure. rate is what
// the mesh has learned for this [Conversion.CostClass], or 0 if unknown. slots is the number of
// concurrent tasks of each machine, or empty if unknown. The error is [ErrUnfit].
func (s Conversion) Split(info media.Info, x media.Index, rate float64, slots []int) (Plan, error) {
	if err := s.format.fits(info); err != nil {
		return Plan{}, err
	}
	c := splitter{info: info, index: x, to: s, streams: s.mapStreams(info), slots: slots}
	c.cost = costOf(info, s, c.streams, rate)
	if from, to := c.frames(); to > from && c.cost.film > 0 {
		c.cost.film = float64(to-from) * s.framesPerInput(*c.streams.Film) * float64(s.pixels(*c.streams.Film)) * rateOf(s, rate) / 1e9
	}
	plan := Plan{Cost: c.cost.all()}
	if s.format.Kind == media.Audio {
		plan.Whole = "Audio is encoded in one piece: segments cannot be joined without gaps."
		return plan, nil
	}
	if plan.Whole = wholeBecause(c, slices.Concat(earlyRules, indexRules)); plan.Whole != "" {
		return plan, nil
	}
	plan.RestCost = c.cost.rest
	plan.JoinCost = startCost + packetsCost*c.packets()
	plan.Segments = c.segments()
	if slices.ContainsFunc(plan.Segments, func(s media.Segment) bool { return s.Cost > maxSegmentShare*c.cost.film }) {
		plan = Plan{Cost: plan.Cost}
		plan.Whole = fmt.Sprintf("The video has no keyframe to split at for %.0f s.", longestGap(c.index))
	}
	return plan, nil
}

// packets estimates the number of packets in the output.
func (c splitter) packets() float64 {
	const second = 50 // packets per second of typical audio
	from, to := c.frames()
	return float64(to-from) + second*c.to.trimmed(c.info.Duration)*float64(len(c.streams.Sounds))
}

// frames returns the range of frames that is converted.
func (c splitter) frames() (from, to int) {
	t := c.to.timeline(c.info, c.index)
	return t.from, t.to
}

// longEnough reports whether a range of frames makes a segment.
func (c splitter) longEnough(from, to int) bool {
	if to-from < minSegmentFrames || c.index.Loose && to-from < media.LooseMargin {
		return false
	}
	return c.to.fps == 0 || secondsOf(c.index, media.Segment{From: from, To: to})*c.to.fps >= minSegmentFrames
}

// segments cuts the video into segments; see [minSegmentCost].
func (c splitter) segments() []media.Segment {
	first, all := c.frames()
	each := c.cost.film / float64(all-first)
	natural := c.naturalCuts()
	c.intervalCost = each * float64(natural.interval)
	c.fewestFrames = (all - first + segmentLimit - 1) / segmentLimit
	var out []media.Segment
	for from := first; from < all; {
		wish := c.targetCost(each*float64(all-from)) / each
		end, free := c.endAfter(from, wish, each, natural)
		if thrifty := c.thriftyLength(all-from, all-first, natural.interval); !free && thrifty > wish {
			end, _ = c.endAfter(from, thrifty, each, natural)
		}
		out = append(out, media.Segment{From: from, To: end, Cost: each * float64(end-from)})
		from = end
	}
	return out
}

// endAfter returns the end of a segment that should have wish frames of each CPU seconds, and whether
// that adds no keyframe.
func (c splitter) endAfter(from int, wish, each float64, natural naturalCuts) (end int, free bool) {
	_, all := c.frames()
	if float64(all-from) <= 1.5*wish {
		return all, true
	}
	lead := behindKey * wish * each / c.decoding()
	end = natural.nearest(from, wish, func(at int) bool {
		key, ok := c.index.KeyAt(at)
		return ok && float64(at-key.Picture) <= lead && c.mayEnd(from, at, all)
	})
	if end != 0 {
		return end, true
	}
	return c.cut(from, wish, lead), false
}

// allSlots returns how many segments are encoded at the same time.
func (c splitter) allSlots() int {
	slots := 0
	for _, n := range c.slots {
		slots += n
	}
	return cmp.Or(slots, defaultSlots)
}

// decoding returns the CPU seconds needed to decode a frame.
func (c splitter) decoding() float64 {
	return float64(max(1, c.streams.Film.Width*c.streams.Film.Height)) * decodeCost
}

// targetCost returns the target CPU seconds of the next segment, given the remaining cost.
func (c splitter) targetCost(left float64) float64 {
	slots, parts := c.allSlots(), mixed
	if c.alone() {
		parts = alike
	} else if len(c.slots) > 1 {
		parts = unequal
	}
	longest := max(maxSegmentCost, c.cost.film/maxSegments, min(c.intervalCost, maxIntervalCost))
	least := max(minSegmentCost, min(c.cost.film/(lastParts*float64(slots)), minSegmentCostCap), c.cost.film/segmentLimit)
	return min(max(left/(parts*float64(slots)), least), longest)
}

// cut returns the end of a segment that starts at from and should have wish frames. It prefers a
// nearby keyframe, then any frame at most lead frames after a keyframe, then the nearest keyframe.
// The result may be the end of the video.
func (c splitter) cut(from int, wish, lead float64) int {
	keys := c.index.Keys
	_, all := c.frames()
	end := from + max(minSegmentFrames, c.fewestFrames, int(wish))
	free := func(at int) bool { return c.mayEnd(from, at, all) }
	next := sort.Search(len(keys), func(i int) bool { return keys[i].Picture >= end })
	best := 0
	for i := next - 1; i <= next; i++ {
		if i < 0 || i >= len(keys) || !free(keys[i].Picture) {
			continue
		}
		if best == 0 || keys[i].Picture-end < end-best {
			best = keys[i].Picture
		}
	}
	if best != 0 && math.Abs(float64(best-end)) <= atKey*wish {
		return best
	}
	if next > 0 && float64(end-keys[next-1].Picture) <= lead && free(end) {
		return end
	}
	for ; best == 0 && next < len(keys); next++ {
		if free(keys[next].Picture) {
			best = keys[next].Picture
		}
	}
	if best == 0 {
		return all
	}
	return best
}

// mayEnd reports whether a segment that starts at from may end at a frame, if the video ends at all.
func (c splitter) mayEnd(from, at, all int) bool {
	return at < all && at-from >= c.fewestFrames && c.longEnough(from, at) && c.longEnough(at, all) && c.fitsAround(at)
}

// fitsAround is like [splitter.fits] for the frames that are encoded. A new frame rate is constant, and
// a loose index places a pause only roughly.
func (c splitter) fitsAround(picture int) bool {
	reach := 0
	if c.index.Loose {
		reach = media.LooseMargin / 2
	}
	for at := picture - reach; at <= picture+reach && c.to.fps == 0; at++ {
		if !c.fits(at) {
			return false
		}
	}
	return true
}

// fits reports whether decoding timestamps stay in order if segments are joined at this frame. With
// a reorder delay of d frames, a segment's first decoding time lies as far before its first frame
// as frame d lies after it, and its last decoding time is that of the d-th frame before the last.
// At a constant frame rate they are always in order.
func (c splitter) fits(picture int) bool {
	const slack = 2000 // microseconds, for containers that count milliseconds
	p := c.index.Pictures
	for d := 1; d <= c.to.reorder(); d++ {
		if picture-1-d < 0 || picture+d >= len(p) {
			continue
		}
		room := (p[picture] - p[picture-1-d]) - (p[picture+d] - p[picture])
		if media.Rescale(room, c.index.TimeBase, media.Microseconds) <= slack {
			return false
		}
	}
	return true
}

// reorder returns the encoder's maximum reorder delay in frames.
func (s Conversion) reorder() int {
	switch {
	case s.format.container == media.AVI:
		return 0
	case s.video.Name == x264.Name:
		return 2
	case s.video.Name == x265.Name:
		return 3
	}
	return 0
}

// longestGap returns the longest time between two cut points, in seconds.
func longestGap(x media.Index) float64 {
	if len(x.Pictures) == 0 {
		return 0
	}
	longest, last := int64(0), x.Pictures[0]
	for _, k := range x.Keys {
		longest = max(longest, x.Pictures[k.Picture]-last)
		last = x.Pictures[k.Picture]
	}
	longest = max(longest, x.Pictures[len(x.Pictures)-1]-last)
	return float64(longest) * x.TimeBase.Float()
}
