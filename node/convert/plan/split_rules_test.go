package plan

import (
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

// rateForCost returns the rate at which the frames of a [plantest.Feature720] take so many CPU seconds.
func rateForCost(x media.Index, seconds float64) float64 {
	return seconds * 1e9 / (float64(len(x.Pictures)) * 1280 * 720)
}

func TestSplitOnlyWhereItPays(t *testing.T) {
	info, x := plantest.Feature720(60)
	for _, row := range []struct {
		codec string
		slots []int
		least float64 // CPU seconds
	}{
		{"libx264", nil, 10}, {"libx264", []int{3}, 10}, {"libx264", []int{1, 1}, 10}, {"libvpx", []int{2}, 10},
		{"libx264", []int{2}, 240}, {"libx265", []int{2}, 240}, {"libvpx-vp9", []int{1}, 240},
		{"mpeg4", nil, 60}, {"mpeg4", []int{2}, 60},
	} {
		c := spectest.To("mkv", spec.Options{VideoCodec: row.codec})
		for seconds, want := range map[float64]bool{row.least - 0.01: false, row.least + 0.01: true} {
			cuts, err := New(c, info).Splitter(rateForCost(x, seconds), row.slots).Split(x)
			early := New(c, info).Splitter(rateForCost(x, seconds), row.slots).WhyUnsplit()
			if err != nil || (cuts.Whole == "") != want || early != cuts.Whole {
				t.Errorf("%+v, %v s: got %q (%q without an index), %v, want split: %t", row, seconds, cuts.Whole, early, err, want)
			}
		}
	}
}

func TestSplitLeavesAShortVideoAmongManyWhole(t *testing.T) {
	info, x := plantest.Feature720(60)
	for seconds, want := range map[float64]string{59: "other files", 61: ""} {
		splitter := New(spectest.To("mkv", spec.Options{VideoCodec: "libx264"}), info).Splitter(rateForCost(x, seconds), []int{4, 4})
		if why := splitter.OneOfMany().WhyUnsplit(); !plantest.IsReason(why, want) {
			t.Errorf("%v s: got %q, want %q", seconds, why, want)
		}
	}
}

func TestSplitOnlyWhatCanBeJoinedExactly(t *testing.T) {
	type change = func(*media.Index)
	same := func(*media.Index) {}
	lateKey := func(x *media.Index) { x.Keys[0].Picture = 1 }
	crowded := func(x *media.Index) { x.Pictures[7] = x.Pictures[6] + 19 }
	clock := func(den int64) change {
		return func(x *media.Index) {
			x.TimeBase.Den = den
			for i := range x.Pictures {
				x.Pictures[i] *= 65
			}
		}
	}
	lastSlot := func(slot int64) change {
		return func(x *media.Index) {
			x.Pictures[1499] = slot * 40
			for i := range x.Pictures {
				x.Pictures[i] += 5000
			}
		}
	}
	mkv, mp4, avi, old := media.Matroska, spectest.To("mp4", spec.Options{}),
		spectest.To("avi", spec.Options{}), spectest.To("mp4", spec.Options{VideoCodec: "mpeg4"})
	for _, row := range []struct {
		name   string
		from   media.Container
		to     spec.Request
		change change
		want   string
	}{
		{"only a start is given", mkv, spectest.To("mp4", spec.Options{From: 1}), same, ""},
		{"only an end is given", mkv, spectest.To("mp4", spec.Options{To: 59}), same, ""},
		{"the first frame is no keyframe", mkv, mp4, lateKey, "cut off"},
		{"no frame is a keyframe", mkv, mp4, func(x *media.Index) { x.Keys = nil }, "cut off"},
		{"an MP4 still has the frames before its first", media.MOV, mp4, lateKey, ""},
		{"MPEG-4 holds the time base", mkv, old, clock(65535), ""},
		{"MPEG-4 cannot hold the time base", mkv, old, clock(65536), "too fine"},
		{"H.264 holds any time base", mkv, mp4, clock(65536), ""},
		{"every frame has a slot in the AVI", mkv, avi, same, ""},
		{"two frames share a slot in the AVI", mkv, avi, crowded, "constant frame rate"},
		{"an MP4 has no slots", mkv, old, crowded, ""},
		{"half of the slots are filled", mkv, avi, lastSlot(2999), ""},
		{"most slots are empty", mkv, avi, lastSlot(3000), "constant frame rate"},
		{"the frame rate is unknown", mkv, avi, func(x *media.Index) { x.Rate = media.Rational{} }, "constant frame rate"},
	} {
		info, x := plantest.Feature720(60)
		info.Container = row.from
		row.change(&x)
		cuts, err := New(row.to, info).Splitter(rateForCost(x, 300), nil).Split(x)
		if err != nil || !plantest.IsReason(cuts.Whole, row.want) || (len(cuts.Segments) > 1) != (row.want == "") {
			t.Errorf("%s: got %d segments, %q, %v, want %q", row.name, len(cuts.Segments), cuts.Whole, err, row.want)
		}
	}
}

func TestSplitLeavesASilentMP4WithACoverAndChaptersWhole(t *testing.T) {
	info, _ := plantest.Feature720(60)
	info.Streams = []media.Stream{info.Streams[0], {Index: 1, Type: "video", Codec: "mjpeg", Width: 64, Height: 64, Cover: true}}
	for chapters, want := range map[int]string{0: "", 2: "a cover and chapters"} {
		info.Chapters = chapters
		if why := New(spectest.To("mp4", spec.Options{Copy: spec.CopyNever}), info).Splitter(1e9, nil).WhyUnsplit(); !plantest.IsReason(why, want) {
			t.Errorf("%d chapters: got %q, want %q", chapters, why, want)
		}
	}
}
