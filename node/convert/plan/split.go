package plan

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"

	"malla/node/convert/spec"
	"malla/node/media"
)

// Cuts say how a conversion is divided.
type Cuts struct {
	Whole    string          // for users: why it is a single task; empty if it is cut
	Segments []media.Segment // in order, without gaps; none when whole
	Cost     float64         // expected CPU seconds of the whole conversion
	RestCost float64         // expected CPU seconds of [encode.Encoder.Audio], when it is cut
	JoinCost float64         // expected CPU seconds of [encode.Encoder.Assemble], when it is cut
}

// SmallInput is the size in bytes up to which reading a whole input costs less than extracting its audio first.
const SmallInput = 32 << 20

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
	MinSegmentFrames  = 8    // minimum frames per segment
	batchFrames       = 100  // likewise for [Splitter.SplitInBatch], if each slot gets a segment
	maxSegmentShare   = 0.65 // cutting gains nothing if one segment exceeds this share
	firstShare        = 0.01 // of an arriving film, for each of its first segments
	defaultSlots      = 8    // assumed if the number is unknown

	alike, mixed = 1.2, 1.5 // parts of the remainder per slot: one small machine, otherwise
	unequal      = 2.0      // more than two machines: one at half the average speed still finishes in time

	atKey     = 0.1 // a keyframe within this share of a segment from its end is preferred
	behindKey = 0.1 // share of a segment's cost allowed for decoding frames before it
)

// SplitArriving is like [Splitter.Split] for a film that is being uploaded. Its first segments are short, so that every
// machine soon has one.
func (s Splitter) SplitArriving(x media.Index) (Cuts, error) {
	s.arriving = true
	return s.Split(x)
}

// SplitInBatch is like [Splitter.Split] for a film whose segments are proved, and after which others wait. Short last segments
// would save no time then, and each costs a keyframe and the decoding of its neighbour's first frames.
func (s Splitter) SplitInBatch(x media.Index) (Cuts, error) {
	s.inBatch = true
	return s.Split(x)
}

// Split decides whether and where to cut a video conversion into segments. The error is [ffmpeg.ErrUnfit].
func (s Splitter) Split(x media.Index) (Cuts, error) {
	p := s.plan
	if err := p.Format.Fits(p.Input); err != nil {
		return Cuts{}, err
	}
	s.index, s.cost = x, costOf(p, s.rate)
	if from, to := s.frames(); to > from && s.cost.film > 0 {
		s.cost.film = float64(to-from) * p.Video.framesPerInput() * float64(p.Video.Pixels()) * rateOf(p, s.rate) / 1e9
	}
	cuts := Cuts{Cost: s.cost.all()}
	if p.Format.Kind == media.Audio {
		cuts.Whole = "Audio is encoded in one piece: segments cannot be merged without gaps."
		return cuts, nil
	}
	cuts.Whole = wholeBecause(s, slices.Concat(earlyRules, indexRules))
	if cuts.Whole != "" {
		return cuts, nil
	}
	cuts.RestCost, cuts.JoinCost = s.cost.rest, s.joinCost()
	if p.ReadsExtract() {
		cuts.RestCost = p.writingCost() + restCost(p)
	}
	cuts.Segments = s.segments()
	if !p.Video.PerScene && slices.ContainsFunc(cuts.Segments, func(part media.Segment) bool { return part.Cost > maxSegmentShare*s.cost.film }) {
		cuts = Cuts{Cost: cuts.Cost}
		cuts.Whole = fmt.Sprintf("The video has no keyframe to split at for %.0f s.", longestGap(s.index))
		if c, ok := p.Video.Ceiling(); ok && p.videoSeconds() < 5*float64(c.refill) {
			cuts.Whole = "The video is too short to split it below a highest bit rate."
		}
		if p.Video.isLadder && p.videoSeconds() < 4*keySeconds {
			cuts.Whole = "The video is too short to split it at the keyframes of a ladder."
		}
	}
	return cuts, nil
}

// joinCost returns the expected CPU seconds of joining the parts and checking the result.
func (s Splitter) joinCost() float64 {
	p := s.plan
	from, to := s.frames()
	frames, listed := float64(to-from), 0.0
	if p.Format.Container != media.MOV { // whose index has the times
		listed = frames
	}
	if listed > 0 && !p.Tracks.CopiesTrueHD() {
		listed += 2 * outputPackets(p) // of the result, and of the audio task
	}
	return p.writingCost() + packetCost*frames + listingCost*listed
}

// frames returns the range of frames that is converted.
func (s Splitter) frames() (from, to int) {
	t := s.plan.Timeline(s.index)
	return t.From, t.To
}

// longEnough reports whether a range of frames makes a segment.
func (s Splitter) longEnough(from, to int) bool {
	if to-from < MinSegmentFrames || (s.index.Loose && to-from < media.LooseMargin) {
		return false
	}
	if c, ok := s.plan.Video.Ceiling(); ok && SecondsOf(s.index, media.Segment{From: from, To: to}) < float64(c.refill) {
		return false
	}
	return s.plan.Video.FPS == 0 || SecondsOf(s.index, media.Segment{From: from, To: to})*s.plan.Video.FPS >= MinSegmentFrames
}

// segments cuts the video into segments; see [minSegmentCost].
func (s Splitter) segments() []media.Segment {
	first, all := s.frames()
	each := s.cost.film / float64(all-first)
	natural := s.naturalCuts()
	s.intervalCost = each * float64(natural.interval)
	s.fewestFrames = (all - first + segmentLimit - 1) / segmentLimit
	var out []media.Segment
	for from := first; from < all; {
		wish := s.targetCost(each*float64(all-from)) / each
		if s.inBatch {
			wish = max(wish, min(batchFrames, float64(all-first)/float64(max(2, s.allSlots()))))
		}
		if v := s.plan.Video; v.PerScene {
			wish = max(wish, sceneSegmentSeconds*v.rate()/v.framesPerInput())
		}
		end, free := s.endAfter(from, wish, each, natural)
		if thrifty := s.thriftyLength(all-from, all-first, natural.interval); !free && thrifty > wish {
			end, _ = s.endAfter(from, thrifty, each, natural)
		}
		out = append(out, media.Segment{From: from, To: end, Cost: each * float64(end-from)})
		from = end
	}
	return out
}

// endAfter returns the end of a segment that should have wish frames of each CPU seconds, and whether
// that adds no keyframe.
func (s Splitter) endAfter(from int, wish, each float64, natural naturalCuts) (end int, free bool) {
	_, all := s.frames()
	if float64(all-from) <= 1.5*wish {
		return all, true
	}
	if s.plan.Video.isLadder {
		return s.cutOnGrid(from, wish, each), true
	}
	lead := behindKey * wish * each / s.decoding()
	end = natural.nearest(from, wish, func(at int) bool {
		key, ok := s.index.KeyAt(at)
		return ok && float64(at-key.Picture) <= lead && s.mayEnd(from, at, all)
	})
	if end != 0 {
		return end, true
	}
	return s.cut(from, wish, lead), false
}

// allSlots returns how many segments are encoded at the same time.
func (s Splitter) allSlots() int {
	slots := 0
	for _, n := range s.slots {
		slots += n
	}
	return cmp.Or(slots, defaultSlots)
}

// decoding returns the CPU seconds needed to decode a frame.
func (s Splitter) decoding() float64 {
	return float64(max(1, s.plan.Video.Source.Width*s.plan.Video.Source.Height)) * DecodeCost
}

// targetCost returns the target CPU seconds of the next segment, given the remaining cost.
func (s Splitter) targetCost(left float64) float64 {
	slots, parts := s.allSlots(), mixed
	if s.alone() {
		parts = alike
	} else if len(s.slots) > 2 {
		parts = unequal
	}
	longest := max(maxSegmentCost, s.cost.film/maxSegments, min(s.intervalCost, maxIntervalCost))
	if s.arriving {
		longest = min(longest, max(firstShare*s.cost.film, (s.cost.film-left)/float64(slots)))
	}
	least := max(minSegmentCost, min(s.cost.film/(lastParts*float64(slots)), minSegmentCostCap), s.cost.film/segmentLimit)
	return max(min(left/(parts*float64(slots)), longest), least)
}

// cut returns the end of a segment that starts at from and should have wish frames. It prefers a
// nearby keyframe, then any frame at most lead frames after a keyframe, then the nearest keyframe.
// The result may be the end of the video.
func (s Splitter) cut(from int, wish, lead float64) int {
	keys := s.index.Keys
	_, all := s.frames()
	end := from + max(MinSegmentFrames, s.fewestFrames, int(wish))
	for _, limited := s.plan.Video.Ceiling(); limited && end < all && !s.longEnough(from, end); {
		end++
	}
	free := func(at int) bool { return s.mayEnd(from, at, all) }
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
	return cmp.Or(best, all)
}

// mayEnd reports whether a segment that starts at from may end at a frame, if the video ends at all.
func (s Splitter) mayEnd(from, at, all int) bool {
	if at >= all || at-from < s.fewestFrames {
		return false
	}
	return s.longEnough(from, at) && s.longEnough(at, all) && s.fitsAround(at)
}

// fitsAround is like [Splitter.fits] for the frames that are encoded. A new frame rate is constant, and
// a loose index places a pause only roughly.
func (s Splitter) fitsAround(picture int) bool {
	reach := 0
	if s.index.Loose {
		reach = media.LooseMargin / 2
	}
	for at := picture - reach; at <= picture+reach && s.plan.Video.FPS == 0; at++ {
		if !s.fits(at) {
			return false
		}
	}
	return true
}

// fits reports whether decoding timestamps stay in order if segments are joined at this frame. With
// a reorder delay of d frames, a segment's first decoding time lies as far before its first frame
// as frame d lies after it, and its last decoding time is that of the d-th frame before the last.
// At a constant frame rate they are always in order.
func (s Splitter) fits(picture int) bool {
	const slack = 2000 // microseconds, for containers that count milliseconds
	p := s.index.Pictures
	for d := 1; d <= s.plan.Video.reorder(); d++ {
		if picture-1-d < 0 || picture+d >= len(p) {
			continue
		}
		room := (p[picture] - p[picture-1-d]) - (p[picture+d] - p[picture])
		if media.Rescale(room, s.index.TimeBase, media.Microseconds) <= slack {
			return false
		}
	}
	return true
}

// reorder returns the encoder's maximum reorder delay in frames.
func (v Video) reorder() int {
	switch {
	case v.Container == media.AVI:
		return 0
	case v.Encoder == spec.Hardware && (v.Codec.ID == spec.X264.ID || v.Codec.ID == spec.X265.ID):
		return 4 // Quick Sync may have the most
	case v.Codec.Name == spec.X264.Name:
		return 2
	case v.Codec.Name == spec.X265.Name:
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
