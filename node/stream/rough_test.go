package stream

import (
	"context"
	"math"
	"os"
	"slices"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// roughFilm returns the rough index of the file at path, and whether it has one.
func roughFilm(t *testing.T, path string) (media.Info, media.Index, bool) {
	t.Helper()
	info, err := ffmpegtest.Runner(t).Probe(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	x, ok, err := matroska.RoughIndex(f, info)
	if err != nil {
		t.Fatal(err)
	}
	return info, x, ok
}

func TestRoughIndexShowsEachPictureOnceAtItsTime(t *testing.T) {
	suite.Slow(t)
	lateSound := []string{"-f", "lavfi", "-i", "sine=duration=10", "-itsoffset", "0.3"}
	for name, row := range map[string]struct {
		args      []string
		qualities []string
	}{
		"plain":     {counted("8", "-g", "40"), []string{"copy", "v360"}},
		"ntsc":      {counted("8", "-g", "37", "-vf", "settb=1001/24000,setpts=N", "-r", "24000/1001"), []string{"copy", "v360"}},
		"late":      {append(lateSound, counted("8", "-g", "50")...), []string{"copy", "v360"}},
		"long GOPs": {counted("24", "-g", "400", "-sc_threshold", "0"), []string{"v360"}},
		"open GOPs": {counted("8", "-g", "30", "-sc_threshold", "0", "-x264-params", "open-gop=1:b-adapt=0"), []string{"v360"}},
		"hevc":      {counted("8", "-c:v", "libx265", "-x265-params", "log-level=error:pools=1:keyint=40:open-gop=0"), []string{"copy", "v360"}},
		"pause":     {counted("24", "-g", "50", "-sc_threshold", "0", "-vf", `select=not(between(n\,110\,114))`, "-fps_mode", "passthrough"), []string{"copy"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "ntsc")
			path := ffmpegtest.Make(t, "film.mkv", row.args...)
			info, x, ok := roughFilm(t, path)
			if !ok {
				t.Fatal("got no rough index")
			}
			exact, err := ffmpegtest.Runner(t).Index(t.Context(), path, info)
			if got := x.Approximates(exact); err != nil || got != (name != "pause") {
				t.Errorf("got %t, %v for whether it approximates the exact index, want %v", got, err, (name != "pause"))
			}
			p := newPlan(info, x)
			if want := slices.Contains(row.qualities, copyName); p.copied != want {
				t.Errorf("got copied %t, want %t", p.copied, want)
			}
			p.blob = blobs.Blob{Ref: blobs.RefOf([]byte(name)), Size: info.Size}
			m := &videoMaker{Blobs: disk{path}, FFmpeg: transcode.New(ffmpegtest.Runner(t)), Scratch: t.TempDir(), Threads: 1}
			m.Plan = func(context.Context, state.Media) (plan, error) { return p, nil }
			wantTimes, wantNumbers := shown(t, path), numbers(t, path)
			for _, q := range row.qualities {
				list := written(t, m, state.Media{}, p, q)
				near := func(got, want float64) bool { return math.Abs(got-want+info.StartTime()) < 0.0025 }
				if got := shown(t, list); !slices.EqualFunc(got, wantTimes, near) {
					t.Errorf("%s: got the times %v, want %v", q, got, wantTimes)
				}
				if got := numbers(t, list); !slices.Equal(got, wantNumbers) {
					t.Errorf("%s: got the pictures %v, want %v", q, got, wantNumbers)
				}
			}
		})
	}
}

func TestRoughIndexLeavesOddFilmsToTheExactOne(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name, args := range map[string][]string{
		"no cues":        counted("4", "-g", "25", "-live", "1"),
		"variable rate":  counted("4", "-g", "50", "-vf", `settb=1/1000,setpts=N*41+mod(N*7\,29)`, "-fps_mode", "passthrough", "-enc_time_base", "1/1000"),
		"only keyframes": counted("4", "-g", "1"),
	} {
		if _, _, ok := roughFilm(t, ffmpegtest.Make(t, "film.mkv", args...)); ok {
			t.Errorf("%s: got a rough index, want none", name)
		}
	}
}
