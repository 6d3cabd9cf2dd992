package ffmpeg

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
)

// feature720 is a film of so many seconds at 25 pictures a second, with a key
// picture every two.
func feature720(seconds int) (media.Info, media.Index) {
	info := media.Info{Container: media.Matroska, Kind: media.Video, Duration: float64(seconds), Streams: []media.Stream{
		{Index: 0, Type: "video", Codec: "h264", Width: 1280, Height: 720, FPS: 25},
		{Index: 1, Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000},
	}}
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 1000}, Rate: media.Rational{Num: 25, Den: 1}, Size: int64(seconds) * 500_000}
	for i := range seconds * 25 {
		x.Pictures = append(x.Pictures, int64(i)*40)
		if i%50 == 0 {
			x.Keys = append(x.Keys, media.Key{Picture: i, Pos: int64(i) * 20_000, Gap: 2000})
		}
	}
	return info, x
}

func split(t *testing.T, info media.Info, x media.Index, format string, o Options, rate float64) Plan {
	t.Helper()
	plan, err := to(format, o).Split(info, x, rate, nil)
	if err != nil {
		t.Fatal(err)
	}
	if plan.Whole != "" {
		if plan.Segments != nil {
			t.Errorf("whole and cut: %s", plan.Whole)
		}
		return plan
	}
	at, sum := int(o.From*info.Main().FPS), 0.0
	for _, s := range plan.Segments {
		if s.From != at || s.To <= s.From || s.Cost <= 0 {
			t.Fatalf("%+v follows picture %d", s, at)
		}
		if k, ok := x.KeyAt(s.From); at > 0 && (!ok || s.From-k.Picture > at) {
			t.Fatalf("%+v begins far behind a key", s)
		}
		at, sum = s.To, sum+s.Cost
	}
	if at != len(x.Pictures) || sum > plan.Cost+1e-6 {
		t.Fatalf("segments end at %d of %d and cost %.1f of %.1f", at, len(x.Pictures), sum, plan.Cost)
	}
	return plan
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
		info, x := feature720(row.seconds)
		plan, err := to(row.format, Options{}).Split(info, x, row.rate, row.slots)
		if err != nil {
			t.Fatal(err)
		}
		n := len(plan.Segments)
		if n < row.min || n > row.max {
			t.Errorf("%s: %d segments, want %d to %d (%s)", row.name, n, row.min, row.max, plan.Whole)
		}
		for i, s := range plan.Segments {
			if s.Cost > row.most {
				t.Errorf("%s: segment %d costs %.1f s, want at most %v", row.name, i, s.Cost, row.most)
			}
		}
		if last := plan.Segments[n-1].Cost; last > plan.Cost/10 {
			t.Errorf("%s: the last segment costs %.1f of %.1f s, and somebody waits for it alone", row.name, last, plan.Cost)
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
		info, x := feature720(row.seconds)
		if plan, err := to(row.format, Options{}).Split(info, x, 0, row.slots); err != nil || (plan.Whole != "") != row.whole {
			t.Errorf("%+v: %q, %v", row, plan.Whole, err)
		}
	}
}

// TestFilmsAreCutBesideKeyPictures: between those of a recorded screen lie ten seconds,
// and others have but one.
func TestFilmsAreCutBesideKeyPictures(t *testing.T) {
	info, x := feature720(60)
	x.Keys = slices.DeleteFunc(x.Keys, func(k media.Key) bool { return k.Picture%250 != 0 })
	segments := split(t, info, x, "mp4", Options{}, 0).Segments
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
	info, x := feature720(60)
	cheap, few := feature720(3)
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
		o      Options
		why    string
	}{
		{"sound", info, x, "mp3", Options{}, "in one piece"},
		{"no index", info, media.Index{}, "mp4", Options{}, "no index"},
		{"an index that says no", info, media.Index{Unfit: "It is damaged."}, "mp4", Options{}, "It is damaged."},
		{"short work", cheap, few, "mp4", Options{}, "quick to convert"},
		{"a fast encoder", info, x, "avi", Options{}, "fast"},
		{"one key picture", info, alone, "mp4", Options{Preset: "veryfast"}, "for 60 s"},
		{"no rate", info, uneven, "avi", Options{VideoCodec: "libx264"}, "AVI needs a constant frame rate"},
	} {
		plan := split(t, row.info, row.x, row.format, row.o, 0)
		if !strings.Contains(plan.Whole, row.why) {
			t.Errorf("%s: %q, want %q", row.name, plan.Whole, row.why)
		}
	}
	long, frames := feature720(3600)
	frames.TimeBase = media.Rational{Num: 1, Den: 90000}
	if plan, want := split(t, long, frames, "mp4", Options{VideoCodec: "mpeg4"}, 0), "too fine"; !strings.Contains(plan.Whole, want) {
		t.Errorf("MPEG-4 video at 90 kHz: %q, want %q in it", plan.Whole, want)
	}
	if _, err := to("mp4", Options{}).Split(media.Info{Streams: info.Streams[1:]}, x, 0, nil); !errors.Is(err, ErrUnfit) {
		t.Errorf("a film from sound: %v, want %v", err, ErrUnfit)
	}
}

func TestReorderingFilmsOfVariableRateAreCutWhereTimesStayInOrder(t *testing.T) {
	info, x := feature720(60)
	last := int64(0)
	for i := range x.Pictures {
		x.Pictures[i] = last
		if last += 20; i%50 >= 45 { // pictures before a key are due long apart, those behind it close
			last += 200
		}
	}
	if plan := split(t, info, x, "mp4", Options{}, 0); plan.Whole != "" {
		t.Errorf("slow before a key: %s, want none", plan.Whole)
	}
	last = 0
	for i := range x.Pictures {
		x.Pictures[i] = last
		if last += 20; i%50 < 5 {
			last += 200
		}
	}
	for _, s := range split(t, info, x, "mp4", Options{}, 0).Segments[1:] {
		if s.From%50 < 5 {
			t.Errorf("slow behind a key: cut at picture %d", s.From)
		}
	}
	if plan := split(t, info, x, "webm", Options{}, 0); plan.Whole != "" {
		t.Errorf("VP9 does not reorder: %s, want none", plan.Whole)
	}
}

func TestCostsAreLearnedByClass(t *testing.T) {
	info, _ := feature720(100)
	song := media.Info{Container: media.MP3, Kind: media.Audio, Duration: 318, Streams: []media.Stream{{Type: "audio", Codec: "mp3", Channels: 2, SampleRate: 44100}}}
	classes := map[string]bool{}
	for _, f := range Formats() {
		codecs := []VideoCodec{{}}
		if f.Kind == media.Video {
			codecs = f.VideoCodecs
		}
		for _, c := range codecs {
			o := Options{VideoCodec: c.Name, Copy: copyNever}
			class := to(f.Name, o).CostClass()
			if class == "" {
				t.Errorf("%s %s has no class", f.Name, c.Name)
			}
			classes[class] = true
			in := info
			if f.Kind == media.Audio {
				in = song
			}
			guess, units := to(f.Name, o).Cost(in, 0), to(f.Name, o).Units(in)
			if guess <= 0 || units <= 0 {
				t.Errorf("%s: %.1f s for %d units, want guess more than 0 and units more than 0", class, guess, units)
			}
			if a, b := to(f.Name, o).Cost(in, 1000), to(f.Name, o).Cost(in, 2000); b-a < 0.9*1000*float64(units)/1e9 {
				t.Errorf("%s: what is learned does not count: %.3f, %.3f", class, a, b)
			}
		}
	}
	if len(classes) < 10 || to("mp4", Options{Preset: "slow"}).CostClass() == to("mp4", Options{}).CostClass() {
		t.Errorf("classes %v", classes)
	}
	if slow, fast := to("mp4", Options{Preset: "veryslow"}).Cost(info, 0), to("mp4", Options{Preset: "ultrafast"}).Cost(info, 0); slow < 5*fast {
		t.Errorf("veryslow %.1f s, ultrafast %.1f s, want slow at least %v", slow, fast, 5*fast)
	}
	if got := to("mp4", Options{}).SegmentUnits(info, (media.Segment{From: 10, To: 20})); got != 10*1280*720 {
		t.Errorf("got %d, want %v", got, 10*1280*720)
	}
	for _, p := range presets {
		for _, c := range []VideoCodec{x264, x265, vp8, vp9} {
			if rates[c.Name+" "+p] == 0 {
				t.Errorf("no rate of %s %s", c.Name, p)
			}
		}
	}
}

func TestReasonsThatNeedNoIndex(t *testing.T) {
	info, x := feature720(600)
	good := info
	good.Streams = slices.Clone(info.Streams)
	good.Streams[0].PixFmt = "yuv420p"
	stream := info
	stream.Container = media.MPEGTS
	for _, row := range []struct {
		name   string
		info   media.Info
		format string
		o      Options
		rate   float64
		why    string
	}{
		{"a film that fits", good, "mp4", Options{}, 0, "copied without encoding"},
		{"a film that fits, asked for otherwise", good, "mp4", Options{Copy: copyNever}, 0, ""},
		{"a chip", info, "mp4", Options{Encoder: hardware}, 0, "Hardware"},
		{"a size", info, "mp4", Options{SizeMB: 100}, 0, "two passes"},
		{"a bitrate", info, "mp4", Options{VideoBitrate: 1_000_000}, 0, "two passes"},
		{"a rate of pictures", info, "mp4", Options{FPS: 10}, 0, ""},
		{"a part", info, "mp4", Options{From: 10}, 0, ""},
		{"exact pixels", info, "mkv", Options{VideoCodec: "ffv1"}, 0, "FFV1"},
		{"a transport stream", stream, "mp4", Options{}, 0, ""},
		{"little work, as was learned", info, "mp4", Options{}, 0.1, "quick to convert"},
		{"another size of picture", info, "mp4", Options{Resolution: "480p", Channels: 2, Loudness: -16}, 0, ""},
		{"sound", info, "mp3", Options{}, 0, ""},
	} {
		if got := to(row.format, row.o).WhyUnsplit(row.info, row.rate, nil); (got == "") != (row.why == "") || !strings.Contains(got, row.why) {
			t.Errorf("%s: %q, want %q", row.name, got, row.why)
		}
		if plan := split(t, row.info, x, row.format, row.o, row.rate); row.why != "" && !strings.Contains(plan.Whole, row.why) {
			t.Errorf("%s: with an index %q", row.name, plan.Whole)
		} else if row.why == "" && row.format != "mp3" && (plan.RestCost <= 0 || plan.JoinCost <= 0) {
			t.Errorf("%s: %+v", row.name, plan)
		}
	}
}

func TestUnitsCountWhatIsEncoded(t *testing.T) {
	info, _ := feature720(100)
	good := info
	good.Streams = slices.Clone(info.Streams)
	good.Streams[0].PixFmt, good.Streams[1].Profile = "yuv420p", "LC"
	song := media.Info{Container: media.WAV, Kind: media.Audio, Duration: 1, Streams: []media.Stream{{Type: "audio", Codec: "pcm_s16le", Channels: 2, SampleRate: 44100}}}
	for _, row := range []struct {
		name   string
		info   media.Info
		format string
		o      Options
		want   int64
	}{
		{"a film", info, "mp4", Options{}, 2500 * 1280 * 720},
		{"a smaller one", info, "mp4", Options{Resolution: "360p"}, 2500 * 640 * 360},
		{"slower", info, "mp4", Options{FPS: 5}, 500 * 1280 * 720},
		{"a part", info, "mp4", Options{From: 10, To: 20}, 250 * 1280 * 720},
		{"a copied film", good, "mp4", Options{}, 0},
		{"a song", song, "mp3", Options{}, 1000},
		{"a copied song", song, "wav", Options{}, 0},
		{"the sound of a film", info, "mp3", Options{To: 2}, 2000},
	} {
		if got := to(row.format, row.o).Units(row.info); got != row.want {
			t.Errorf("%s: %d, want %d", row.name, got, row.want)
		}
	}
	if got := to("mp4", Options{Resolution: "360p"}).SegmentUnits(info, (media.Segment{From: 0, To: 2500})); got != 2500*640*360 {
		t.Errorf("a segment: %d, want %v", got, 2500*640*360)
	}
	if cost := to("mp4", Options{}).Cost(good, 0); cost > 0.5 {
		t.Errorf("a remux costs %.1f s, want at most 0.5", cost)
	}
	if a, b := to("mp4", Options{SizeMB: 1}).CostClass(), to("mp4", Options{}).CostClass(); a == b {
		t.Errorf("two passes are of the class %s, want other than %q", a, b)
	}
}
