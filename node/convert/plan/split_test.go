package plan

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/media"
)

func split(t *testing.T, info media.Info, x media.Index, format string, o spec.Options, rate float64) Cuts {
	t.Helper()
	cuts, err := New(spectest.To(format, o), info).Splitter(rate, nil).Split(x)
	if err != nil {
		t.Fatal(err)
	}
	if cuts.Whole != "" {
		if cuts.Segments != nil {
			t.Errorf("whole and cut: %s", cuts.Whole)
		}
		return cuts
	}
	at, sum := int(o.From*info.Main().FPS), 0.0
	for _, s := range cuts.Segments {
		if s.From != at || s.To <= s.From || s.Cost <= 0 {
			t.Fatalf("%+v follows picture %d", s, at)
		}
		if k, ok := x.KeyAt(s.From); at > 0 && (!ok || s.From-k.Picture > at) {
			t.Fatalf("%+v begins far behind a key", s)
		}
		at, sum = s.To, sum+s.Cost
	}
	if at != len(x.Pictures) || sum > cuts.Cost+1e-6 {
		t.Fatalf("segments end at %d of %d and cost %.1f of %.1f", at, len(x.Pictures), sum, cuts.Cost)
	}
	return cuts
}

func TestFilmsAreCutByCost(t *testing.T) {
	for _, row := range []struct {
		name     string
		seconds  int
		format   string
		rate     float64
		slots    []int
		min, max int     // segments
		most     float64 // CPU seconds of a segment
	}{
		{"a film on one machine", 180, "mp4", 0, []int{2}, 6, 20, 62},
		{"a clip on a large mesh", 60, "mp4", 0, []int{8, 8}, 40, 90, 8},
		{"a clip with slow VP9", 60, "webm", 500, []int{2}, 8, 40, 80},
		{"a clip with VP9 that takes 118 s from keyframe to keyframe", 60, "webm", 1000, []int{2}, 8, 40, 118},
		{"a film of two hours", 7200, "mp4", 0, nil, 150, 400, 70},
		{"a film of two hours on a very large mesh", 7200, "mp4", 0, []int{128, 128}, 400, 500, 70},
		{"a film of two hours on a fast machine", 7200, "mp4", 10, []int{2}, 25, 60, 62},
		{"a heavy film of two hours", 7200, "webm", 0, nil, 300, 450, 2000},
	} {
		info, x := plantest.Feature720(row.seconds)
		cuts, err := New(spectest.To(row.format, spec.Options{}), info).Splitter(row.rate, row.slots).Split(x)
		if err != nil {
			t.Fatal(err)
		}
		n := len(cuts.Segments)
		if n < row.min || n > row.max {
			t.Errorf("%s: %d segments, want %d to %d (%s)", row.name, n, row.min, row.max, cuts.Whole)
		}
		for i, s := range cuts.Segments {
			if s.Cost > row.most {
				t.Errorf("%s: segment %d costs %.1f s, want at most %v", row.name, i, s.Cost, row.most)
			}
		}
		if last := cuts.Segments[n-1].Cost; last > cuts.Cost/10 {
			t.Errorf("%s: the last segment costs %.1f of %.1f s, and somebody waits for it alone", row.name, last, cuts.Cost)
		}
	}
}

// TestPlanKeepsAClipWholeOnOneMachine: its encoder keeps both processors busy by itself. More
// machines share it, and what takes long is cut also for one.
func TestPlanKeepsAClipWholeOnOneMachine(t *testing.T) {
	for _, row := range []struct {
		format  string
		seconds int
		slots   []int
		whole   bool
	}{
		{"mp4", 60, []int{2}, true}, {"mp4", 60, []int{1}, true}, {"mp4", 60, []int{1, 1}, false}, {"mp4", 60, []int{8}, false},
		{"webm", 20, []int{2}, true}, {"webm", 20, []int{8}, false}, {"webm", 60, []int{2}, false},
	} {
		info, x := plantest.Feature720(row.seconds)
		if cuts, err := New(spectest.To(row.format, spec.Options{}), info).Splitter(0, row.slots).Split(x); err != nil || (cuts.Whole != "") != row.whole {
			t.Errorf("%+v: %q, %v", row, cuts.Whole, err)
		}
	}
}

// TestFilmsAreCutBesideKeyPictures: between those of a recorded screen lie ten seconds,
// and others have but one.
func TestFilmsAreCutBesideKeyPictures(t *testing.T) {
	info, x := plantest.Feature720(60)
	x.Keys = slices.DeleteFunc(x.Keys, func(k media.Key) bool { return k.Picture%250 != 0 })
	segments := split(t, info, x, "mp4", spec.Options{}, 0).Segments
	if len(segments) < 8 {
		t.Errorf("%d segments, want at least 8", len(segments))
	}
	for _, s := range segments {
		if s.To-s.From > 250 {
			t.Errorf("%+v: got %v, want at most 250", s, s.To-s.From)
		}
	}
}

func TestPlanSaysWhyAFileStaysWhole(t *testing.T) {
	info, x := plantest.Feature720(60)
	cheap, few := plantest.Feature720(3)
	uneven := x
	uneven.Pictures = slices.Clone(x.Pictures)
	uneven.Pictures[7] = uneven.Pictures[6] + 1
	fine := x
	fine.TimeBase = media.Rational{Num: 1, Den: 90000}
	alone := x
	alone.Keys = x.Keys[:1]
	for _, row := range []struct {
		name   string
		info   media.Info
		x      media.Index
		format string
		o      spec.Options
		why    string
	}{
		{"sound", info, x, "mp3", spec.Options{}, "in one piece"},
		{"no index", info, media.Index{}, "mp4", spec.Options{}, "no index"},
		{"an index that says no", info, media.Index{Unfit: "It is damaged."}, "mp4", spec.Options{}, "It is damaged."},
		{"short work", cheap, few, "mp4", spec.Options{}, "quick to convert"},
		{"a fast encoder", info, x, "avi", spec.Options{}, "fast"},
		{"one key picture", info, alone, "mp4", spec.Options{Preset: "veryfast"}, "for 60 s"},
		{"no rate", info, uneven, "avi", spec.Options{VideoCodec: "libx264"}, "AVI needs a constant frame rate"},
	} {
		cuts := split(t, row.info, row.x, row.format, row.o, 0)
		if !strings.Contains(cuts.Whole, row.why) {
			t.Errorf("%s: %q, want %q", row.name, cuts.Whole, row.why)
		}
	}
	long, frames := plantest.Feature720(3600)
	frames.TimeBase = media.Rational{Num: 1, Den: 90000}
	if cuts, want := split(t, long, frames, "mp4", spec.Options{VideoCodec: "mpeg4"}, 0), "too fine"; !strings.Contains(cuts.Whole, want) {
		t.Errorf("MPEG-4 video at 90 kHz: %q, want %q in it", cuts.Whole, want)
	}
	if _, err := New(spectest.To("mp4", spec.Options{}), media.Info{Streams: info.Streams[1:]}).Splitter(0, nil).Split(x); !errors.Is(err, ffmpeg.ErrUnfit) {
		t.Errorf("a film from sound: %v, want %v", err, ffmpeg.ErrUnfit)
	}
}

func TestReorderingFilmsOfVariableRateAreCutWhereTimesStayInOrder(t *testing.T) {
	info, x := plantest.Feature720(60)
	last := int64(0)
	for i := range x.Pictures {
		x.Pictures[i] = last
		if last += 20; i%50 >= 45 { // pictures before a key are due long apart, those behind it close
			last += 200
		}
	}
	if cuts := split(t, info, x, "mp4", spec.Options{}, 0); cuts.Whole != "" {
		t.Errorf("slow before a key: %s, want none", cuts.Whole)
	}
	last = 0
	for i := range x.Pictures {
		x.Pictures[i] = last
		if last += 20; i%50 < 5 {
			last += 200
		}
	}
	for _, s := range split(t, info, x, "mp4", spec.Options{}, 0).Segments[1:] {
		if s.From%50 < 5 {
			t.Errorf("slow behind a key: cut at picture %d", s.From)
		}
	}
	if cuts := split(t, info, x, "webm", spec.Options{}, 0); cuts.Whole != "" {
		t.Errorf("VP9 does not reorder: %s, want none", cuts.Whole)
	}
}

func TestReasonsThatNeedNoIndex(t *testing.T) {
	info, x := plantest.Feature720(600)
	good := info
	good.Streams = slices.Clone(info.Streams)
	good.Streams[0].PixFmt = "yuv420p"
	stream := info
	stream.Container = media.MPEGTS
	for _, row := range []struct {
		name   string
		info   media.Info
		format string
		o      spec.Options
		rate   float64
		why    string
	}{
		{"a film that fits", good, "mp4", spec.Options{}, 0, "copied without encoding"},
		{"a film that fits, asked for otherwise", good, "mp4", spec.Options{Copy: spec.CopyNever}, 0, ""},
		{"a chip", info, "mp4", spec.Options{Encoder: spec.Hardware}, 0, ""},
		{"a chip with a size", info, "mp4", spec.Options{Encoder: spec.Hardware, SizeMB: 100}, 0, "graphics card"},
		{"a size", info, "mp4", spec.Options{SizeMB: 100}, 0, "two passes"},
		{"a bitrate", info, "mp4", spec.Options{VideoBitrate: 1_000_000}, 0, "two passes"},
		{"a rate of pictures", info, "mp4", spec.Options{FPS: 10}, 0, ""},
		{"a part", info, "mp4", spec.Options{From: 10}, 0, ""},
		{"exact pixels", info, "mkv", spec.Options{VideoCodec: "ffv1"}, 0, "FFV1"},
		{"a transport stream", stream, "mp4", spec.Options{}, 0, ""},
		{"little work, as was learned", info, "mp4", spec.Options{}, 0.1, "quick to convert"},
		{"another size of picture", info, "mp4", spec.Options{Resolution: "480p", Channels: 2, Loudness: -16}, 0, ""},
		{"sound", info, "mp3", spec.Options{}, 0, ""},
	} {
		got := New(spectest.To(row.format, row.o), row.info).Splitter(row.rate, nil).WhyUnsplit()
		if (got == "") != (row.why == "") || !strings.Contains(got, row.why) {
			t.Errorf("%s: %q, want %q", row.name, got, row.why)
		}
		if cuts := split(t, row.info, x, row.format, row.o, row.rate); row.why != "" && !strings.Contains(cuts.Whole, row.why) {
			t.Errorf("%s: with an index %q", row.name, cuts.Whole)
		} else if row.why == "" && row.format != "mp3" && (cuts.RestCost <= 0 || cuts.JoinCost <= 0) {
			t.Errorf("%s: %+v", row.name, cuts)
		}
	}
}
