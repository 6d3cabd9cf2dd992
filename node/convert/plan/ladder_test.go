package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

func ladderOf(film media.Stream, o spec.Options) Plan {
	film.Type, film.Codec, film.PixFmt = "video", "h264", "yuv420p"
	return New(spectest.To("hls", o), media.Info{Container: media.Matroska, Kind: media.Video, Duration: 600, Streams: []media.Stream{film}})
}

func rungsText(v Video) string {
	var words []string
	for _, rung := range v.Ladder().Videos() {
		words = append(words, fmt.Sprintf("%dx%d%s", rung.Out.Width, rung.Out.Height, map[bool]string{true: "hdr"}[rung.KeepsHDR()]))
	}
	return strings.Join(words, " ")
}

func TestLadderFitsTheSourceAndNeverEnlarges(t *testing.T) {
	pq := media.Color{Transfer: "smpte2084", Primaries: "bt2020", Matrix: "bt2020nc"}
	for _, c := range []struct {
		film media.Stream
		o    spec.Options
		want string
	}{
		{media.Stream{Width: 1920, Height: 1080}, spec.Options{}, "1920x1080 1280x720 960x540 640x360 426x240"},
		{media.Stream{Width: 3840, Height: 1600}, spec.Options{}, "1920x800 1280x534 960x400 640x266 426x178"},
		{media.Stream{Width: 3840, Height: 2160}, spec.Options{VideoCodec: "hevc"}, "3840x2160 2560x1440 1920x1080 1280x720 960x540 640x360 426x240"},
		{media.Stream{Width: 1280, Height: 720, Rotation: 90}, spec.Options{}, "720x1280 540x960 360x640 240x426"},
		{media.Stream{Width: 720, Height: 576}, spec.Options{}, "720x576 450x360 300x240"},
		{media.Stream{Width: 161, Height: 121}, spec.Options{}, "160x120"},
		{media.Stream{Width: 1920, Height: 200}, spec.Options{}, "1920x200 1280x134 960x100 640x66"},
		{media.Stream{Width: 1280, Height: 720}, spec.Options{Ladder: "360p,1080p,720p"}, "1280x720 640x360"},
		{media.Stream{Width: 3840, Height: 2160}, spec.Options{Ladder: "2160p,480p"}, "3840x2160 854x480"},
		{media.Stream{Width: 1920, Height: 1080}, spec.Options{Ladder: "360p"}, "640x360"},
		{media.Stream{Width: 640, Height: 360, Color: pq}, spec.Options{VideoCodec: "av1"}, "640x360 426x240"},
		{media.Stream{Width: 640, Height: 360, Color: pq}, spec.Options{VideoCodec: "av1", HDR: spec.HDRKeep}, "640x360hdr 426x240hdr 640x360 426x240"},
	} {
		if got := rungsText(ladderOf(c.film, c.o).Video); got != c.want {
			t.Errorf("%dx%d with %q: got %s, want %s", c.film.Width, c.film.Height, c.o.Ladder, got, c.want)
		}
	}

	notes := note.Texts(ladderOf(media.Stream{Width: 1280, Height: 720}, spec.Options{Ladder: "1080p,720p"}).Notes())
	if want := "The ladder has no 1080p: the video has only 720p, and is never enlarged."; !slices.Equal(notes, []string{want}) {
		t.Errorf("got the notes %q, want %q", notes, want)
	}
}

func TestLadderHasASteadyRateOfAtMost60(t *testing.T) {
	for has, want := range map[float64]string{
		24000.0 / 1001: "24000/1001 48", 25: "25 50", 12.5: "12.5 25", 60000.0 / 1001: "60000/1001 120", 120: "60 120", 100: "50 100",
		29.83: "30 60", 30.04: "30 60", 24.8: "25 50", 7.3: "30 60", 0.2: "30 60", 0: "30 60", 58.1: "60 120", 1: "1 2",
	} {
		v := ladderOf(media.Stream{Width: 640, Height: 360, FPS: has}, spec.Options{}).Video
		if got := fmt.Sprint(spec.RateText(v.FPS), " ", v.KeyFrames); got != want {
			t.Errorf("%v frames per second: got the rate and interval %s, want %s", has, got, want)
		}
	}
	if v := ladderOf(media.Stream{Width: 640, Height: 360, FPS: 25}, spec.Options{FPS: 1.3}).Video; v.KeyFrames != 2 {
		t.Errorf("got a keyframe in every %d frames at 1.3 a second, want 2, which last at most two seconds", v.KeyFrames)
	}
}

// samplesAt returns samples of two seconds at 25 frames per second, for the kilobits per second of each rung.
func samplesAt(rates ...[]int64) (all []RungSample) {
	for _, each := range rates {
		s := RungSample{Frames: 50}
		for _, rate := range each {
			s.Bytes = append(s.Bytes, rate*250)
		}
		all = append(all, s)
	}
	return all
}

func TestLadderSamplesChooseRungsAndLimits(t *testing.T) {
	const unsampled = "1080:18:15600 720:18:7220 540:18:4180 360:18:1935 240:18:894"
	usual, grain := []int64{4000, 2000, 1400, 700, 350}, []int64{15600, 5000, 2500, 900, 400}
	for name, c := range map[string]struct {
		o       spec.Options
		samples []RungSample
		want    string // height:CRF:limit in kb/s
	}{
		"none":          {spec.Options{}, nil, unsampled},
		"of other jobs": {spec.Options{}, samplesAt([]int64{1, 2}), unsampled},
		"usual":         {spec.Options{}, samplesAt(usual, usual), "1080:18:6800 720:18:3400 360:18:1190 240:18:595"},
		"grain":         {spec.Options{}, samplesAt(grain), "1080:23.5:13260 720:20.6:6137 540:19.4:3553 360:18:1530 240:18:680"},
		"chosen CRF":    {spec.Options{CRF: new(17)}, samplesAt(grain), "1080:17:15600 720:17:7220 540:17:4180 360:17:1530 240:17:680"},
		"highest rate":  {spec.Options{MaxBitrate: 3e6}, samplesAt(usual), "1080:18:3000 720:18:3000 360:18:1190 240:18:595"},
		"slides":        {spec.Options{}, samplesAt([]int64{120, 70, 50, 30, 20}), "1080:18:2340 240:18:134"},
		"listed":        {spec.Options{Ladder: "1080p,720p,360p"}, samplesAt([]int64{120, 110, 100}), "1080:18:2340 720:18:1083 360:18:290"},
	} {
		c.o.Preset = "veryfast"
		p := ladderOf(media.Stream{Width: 1920, Height: 1080, FPS: 25}, c.o)
		var got []string
		for _, v := range WithRungs(p, p.Video.Ladder().Choose(c.samples)).Video.Ladder().Videos() {
			got = append(got, fmt.Sprintf("%d:%g:%.0f", v.Out.Height, v.CRF, float64(v.MaxBitrate)/1000))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

func TestLadderIsCutOnlyAtItsKeyframes(t *testing.T) {
	random := suite.Rand(t)
	for range 60 {
		info, x := plantest.Feature720(20 + random.IntN(400))
		o := spec.Options{FPS: []float64{0, 0, 24, 29.97}[random.IntN(4)], From: float64(random.IntN(2)) * random.Float64() * 10}
		if random.IntN(3) == 0 {
			plantest.PauseBefore(x, random.IntN(len(x.Pictures)), random.Int64N(5000))
		}
		p := New(spectest.To("hls", o), info)
		cuts, err := p.Splitter(0, []int{2, 2, 2}).Split(x)
		if err != nil || cuts.Whole != "" && o.FPS == 0 {
			t.Fatalf("%+v: got %v and %q, want segments", o, err, cuts.Whole)
		}
		timeline := p.Timeline(x)
		for i, s := range cuts.Segments {
			if start := timeline.Start(s); start%int64(p.Video.KeyFrames) != 0 || i > 0 && s.From != cuts.Segments[i-1].To {
				t.Fatalf("%+v: segment %d begins at the frame %d, want a multiple of %d", o, i, start, p.Video.KeyFrames)
			}
		}
	}
}
