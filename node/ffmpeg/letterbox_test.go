package ffmpeg

import (
	"math"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// TestLetterboxForAPictureThatChangesShape converts television that goes from one form to
// another: of other pixels, and of another number of them.
func TestLetterboxForAPictureThatChangesShape(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	part := func(size, aspect, begin string) []byte {
		return readFile(t, makeMedia(t, "part.ts", "-f", "lavfi", "-i", "color=white:size="+size+":rate=10:duration=1", "-aspect", aspect, "-c:v", "mpeg2video", "-r", "25",
			"-muxdelay", "0", "-output_ts_offset", begin))
	}
	first := part("160x128", "4:3", "0")
	for _, row := range []struct {
		name        string
		then        []byte
		above, side bool // are there bars
	}{
		{"wide pixels", part("160x128", "16:9", "1"), true, false},
		{"upright", part("96x160", "9:16", "1"), false, true},
		{"the same", part("320x256", "4:3", "1"), false, false},
	} {
		in := writeFile(t, "in.ts", slices.Concat(first, row.then))
		copied := filepath.Join(t.TempDir(), "copy")
		if _, err := r.Remux(t.Context(), Params{Input: in, Info: probe(t, r, in), Output: copied}); err != nil {
			t.Fatal(err)
		}
		for from, in := range map[string]string{"the film": in, "its copy for players": copied} {
			out := filepath.Join(t.TempDir(), "out.mp4")
			convert(t, r, Params{Input: in, Output: out, To: to("mp4", Options{Preset: "ultrafast"}), Threads: 1})
			raw := readFile(t, makeMedia(t, "out.raw", "-i", out, "-vf", "extractplanes=y", "-f", "rawvideo"))
			const w, h = 160, 128
			white := func(picture []byte, x, y int) bool { return picture[y*w+x] > 128 }
			begin, end := raw[:w*h], raw[len(raw)-w*h:]
			if !white(begin, 2, 2) || !white(end, w/2, h/2) || white(end, w/2, 2) == row.above || white(end, 2, h/2) == row.side {
				t.Errorf("%s, %s: above %v, at the side %v", row.name, from, white(end, w/2, 2), white(end, 2, h/2))
			}
			if film, _ := probe(t, r, out).Video(); math.Abs(film.SampleAspect-16.0/15) > 1e-3 {
				t.Errorf("%s, %s: pixels of %v", row.name, from, film.SampleAspect)
			}
		}
	}
}

func TestFractions(t *testing.T) {
	for v, want := range map[float64]media.Rational{16.0 / 15: {Num: 16, Den: 15}, 64.0 / 45: {Num: 64, Den: 45}, 1: {Num: 1, Den: 1}, 1280.0 / 1281: {Num: 1280, Den: 1281}, 4320.0 / 4739: {Num: 4320, Den: 4739}, 0: {}, math.Inf(1): {}} {
		if got := fraction(v); got != want {
			t.Errorf("%v is %v, want %v", v, got, want)
		}
	}
}
