package plan

import (
	"slices"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
	"malla/node/media/mediatest"
)

func keysAt(pictures ...int) (keys []media.Key) {
	for _, p := range pictures {
		keys = append(keys, media.Key{Picture: p})
	}
	return keys
}

func TestSplitKeepsDecodingTimesInOrder(t *testing.T) {
	type pauses = map[int]int64 // frame, counted from the cut -> milliseconds before it, besides the usual 40
	for _, row := range []struct {
		name, format, codec string
		pauses              pauses
		want                bool
	}{
		{"the frame rate is constant", "mp4", "libx265", nil, true},
		{"3 ms of room are enough", "mp4", "libx264", pauses{1: 37}, true},
		{"2 ms of room may be rounded away", "mp4", "libx264", pauses{1: 38}, false},
		{"a pause at the cut makes room", "mp4", "libx264", pauses{0: 99, 1: 99}, true},
		{"a pause just before the cut makes room", "mp4", "libx264", pauses{-1: 99, 1: 99}, true},
		{"the encoder may delay only one frame", "mp4", "libx264", pauses{-2: 99, 1: 99}, false},
		{"H.264 delays two frames", "mp4", "libx264", pauses{2: 99}, false},
		{"H.264 does not delay three", "mp4", "libx264", pauses{3: 99}, true},
		{"H.265 delays three frames", "mkv", "libx265", pauses{3: 99}, false},
		{"H.265 does not delay four", "mkv", "libx265", pauses{4: 99}, true},
		{"VP9 does not reorder", "webm", "libvpx-vp9", pauses{1: 99}, true},
		{"H.264 in AVI does not reorder", "avi", "libx264", pauses{1: 99}, true},
	} {
		info, x := plantest.Feature720(4)
		for at, ms := range row.pauses {
			plantest.PauseBefore(x, 50+at, ms)
		}
		if got := (Splitter{index: x, plan: New(spectest.To(row.format, spec.Options{VideoCodec: row.codec}), info)}).fits(50); got != row.want {
			t.Errorf("%s: got %t, want %t", row.name, got, row.want)
		}
	}
}

func TestSplitChoosesTheEndOfASegment(t *testing.T) {
	for _, row := range []struct { // the segment begins at frame 100 of 500
		name        string
		wish, lead  float64
		keys, unfit []int
		want        int
	}{
		{"a keyframe is at the end", 100, 200, []int{199, 200, 201}, nil, 200},
		{"the earlier keyframe is nearer", 100, 200, []int{196, 205}, nil, 196},
		{"the later keyframe is nearer", 100, 200, []int{195, 204}, nil, 204},
		{"a keyframe is a tenth early", 100, 200, []int{190}, nil, 190},
		{"a keyframe is a tenth late", 100, 200, []int{100, 210}, nil, 210},
		{"a keyframe is too early", 100, 200, []int{189}, nil, 200},
		{"a keyframe is too late", 100, 200, []int{100, 211}, nil, 200},
		{"decoding up to the end is just affordable", 100, 30, []int{170, 260}, nil, 200},
		{"decoding up to the end costs too much", 100, 29, []int{170, 260}, nil, 170},
		{"the first keyframe comes later", 100, 200, []int{450}, nil, 450},
		{"the nearest keyframe cannot be joined", 100, 200, []int{193, 202}, []int{202}, 193},
		{"the end cannot be joined", 100, 200, []int{170, 260}, []int{200}, 170},
		{"the next keyframes cannot be joined", 100, 0, []int{100, 220, 240, 260, 280}, []int{220, 240}, 260},
		{"a keyframe leaves 8 frames before it", 100, 0, []int{108}, nil, 108},
		{"a keyframe leaves 7 frames before it", 100, 0, []int{107}, nil, 500},
		{"a keyframe leaves 8 frames after it", 100, 0, []int{100, 492}, nil, 492},
		{"a keyframe leaves 7 frames after it", 100, 0, []int{100, 493}, nil, 500},
		{"less than 8 frames are wanted", 2, 200, []int{100}, nil, 108},
	} {
		info, x := plantest.Feature720(20)
		x.Keys = keysAt(row.keys...)
		for _, at := range row.unfit {
			plantest.PauseBefore(x, at+1, 99)
		}
		if got := (Splitter{index: x, plan: New(spectest.To("mp4", spec.Options{}), info)}).cut(100, row.wish, row.lead); got != row.want {
			t.Errorf("%s: got frame %d, want %d", row.name, got, row.want)
		}
	}
}

func TestSplitSizesSegmentsByTheWorkThatIsLeft(t *testing.T) {
	for _, row := range []struct {
		name            string
		slots           []int
		all, left, want float64 // CPU seconds
	}{
		{"the slots of all machines share the work", []int{1, 1, 2}, 300, 120, 15},
		{"two machines get longer segments", []int{1, 3}, 300, 120, 20},
		{"one small machine gets longer segments", []int{2}, 300, 120, 50},
		{"eight slots are assumed", nil, 300, 120, 10},
		{"a segment takes a minute at most", nil, 3000, 3000, 60},
		{"segments grow if there would be too many", nil, 34_000, 34_000, 100},
		{"the last segments take a second at least", nil, 20, 2, 1},
		{"the last segments grow with the video", nil, 384, 5, 2},
		{"the last segments grow to four seconds", nil, 1500, 5, 4},
		{"all segments fit into one log entry", []int{1000}, 5000, 5000, 10},
	} {
		if got := (Splitter{slots: row.slots, cost: cost{film: row.all, rest: 7}}).targetCost(row.left); !mediatest.Near(got, row.want, 1e-9) {
			t.Errorf("%s: got %v s, want %v s", row.name, got, row.want)
		}
	}
}

func TestSplitGivesUpIfOneSegmentHasMostOfTheWork(t *testing.T) {
	info, x := plantest.Feature720(400)
	info.Streams[0].FPS = 1 // only the index knows the number of frames
	x.Keys = keysAt(0, 2000, 8490)
	want := []media.Segment{{From: 0, To: 2000, Cost: 4}, {From: 2000, To: 8490, Cost: 12.98}, {From: 8490, To: 10_000, Cost: 3.02}}
	same := func(a, b media.Segment) bool {
		return a.From == b.From && a.To == b.To && mediatest.Near(a.Cost, b.Cost, 1e-9)
	}
	if got := split(t, info, x, "mp4", spec.Options{}, rateForCost(x, 20)); !slices.EqualFunc(got.Segments, want, same) {
		t.Errorf("64.9%%: got %+v, want %+v", got, want)
	}
	x.Keys = keysAt(0, 2000, 8510)
	if got := split(t, info, x, "mp4", spec.Options{}, rateForCost(x, 20)); !plantest.IsReason(got.Whole, "for 260 s") || got.Cost < 20 {
		t.Errorf("65.1%%: got %+v, want one piece, with no keyframe for 260 s", got)
	}
}

func TestSplitOfAnArrivingFilmBeginsWithShortSegments(t *testing.T) {
	info, x := plantest.Feature720(300)
	p, rate, slots := New(spectest.To("mp4", spec.Options{Copy: spec.CopyNever}), info), rateForCost(x, 900), []int{4, 4, 4}
	usual, _ := p.Splitter(rate, slots).Split(x)
	got, err := p.Splitter(rate, slots).SplitArriving(x)
	if err != nil || len(got.Segments) < 12 || len(got.Segments) > len(usual.Segments)*5/4 {
		t.Fatalf("got %d segments, %v, want little more than %d", len(got.Segments), err, len(usual.Segments))
	}
	if sixth, before := got.Segments[5].To, usual.Segments[5].To; sixth > len(x.Pictures)/12 || sixth > before/2 {
		t.Errorf("got six segments up to frame %d of %d, and %d otherwise, want them to arrive much sooner", sixth, len(x.Pictures), before)
	}
}

func TestSplitInABatchHasNoShortSegments(t *testing.T) {
	info, x := plantest.Feature720(30)
	got, err := New(spectest.To("mp4", spec.Options{Copy: spec.CopyNever}), info).Splitter(rateForCost(x, 60), []int{1, 1, 1}).SplitInBatch(x)
	isShort := func(s media.Segment) bool { return s.To-s.From < batchFrames/2 }
	if err != nil || len(got.Segments) < 3 || slices.ContainsFunc(got.Segments, isShort) {
		t.Errorf("got %+v and %v, want a segment for each slot, and none of a few frames", got.Segments, err)
	}
}
