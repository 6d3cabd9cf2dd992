package encode

import (
	"errors"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// frameSums returns a checksum of each decoded frame.
func frameSums(t *testing.T, path string) (sums []string) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "quiet", "-i", path, "-map", "0:v", "-fps_mode", "passthrough", "-f", "framecrc", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(out)) {
		if f := strings.Split(line, ","); f[0] == "0" {
			sums = append(sums, strings.TrimSpace(f[5]))
		}
	}
	return sums
}

var losslessH264 = spec.Options{CRF: new(0), Preset: "ultrafast", Copy: spec.CopyNever}

func TestSegmentsOfOpenGOPsHaveExactlyTheFramesOfTheSource(t *testing.T) {
	suite.Slow(t)
	const (
		h264 = "-an -c:v libx264 -preset veryfast -x264-params keyint=24:scenecut=0:open-gop=1:b-adapt=0"
		hevc = "-an -c:v libx265 -preset ultrafast -x265-params pools=none:keyint=24:log-level=error"
	)
	for file, args := range map[string]string{
		"bluray.mkv": h264 + ":bluray-compat=1:bframes=2", "pyramid.mkv": h264 + ":ref=4", "h264.mp4": h264,
		"hevc.mkv": hevc, "hevc.mov": hevc, "dvd.mkv": "-an -c:v mpeg2video -g 15 -bf 2 -sc_threshold 1000000000",
		"xvid.mkv": "-an -c:v mpeg4 -g 15 -bf 2 -sc_threshold 1000000000",
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "pyramid.mkv")
			r, in := ffmpegtest.Runner(t), mediatest.Write(t, file, ffmpegtest.Blinking(t, file, args))
			p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in)}, Request: spectest.To("mp4", losslessH264)}
			x := ffmpegtest.Index(t, r, in, p.Info)
			if len(x.Keys) < 6 || !x.ForLevel9().Outdated() {
				t.Fatalf("got the keyframes %v, want six or more, and open ones", x.Keys)
			}
			a, b, c := x.Keys[1].Picture, x.Keys[3].Picture-1, x.Keys[5].Picture+1
			joined, err := encodeInPieces(t, r, p, x, []media.Segment{{To: a}, {From: a, To: b}, {From: b, To: c}, {From: c, To: len(x.Pictures)}})
			if err != nil {
				t.Fatal(err)
			}
			if got, want := frameSums(t, joined), frameSums(t, in); !slices.Equal(got, want) {
				t.Errorf("got the frames %v, want %v", got, want)
			}
		})
	}
}

func TestSegmentAfterAGradualRefreshNeedsALongLeadIn(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := mediatest.Write(t, "a.mkv", ffmpegtest.Blinking(t, "a.mkv", "-an -preset ultrafast -x264-params keyint=24:intra-refresh=1"))
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "part"), Info: ffmpegtest.Probe(t, r, in)},
		Request: spectest.To("mp4", losslessH264)}
	x := ffmpegtest.Index(t, r, in, p.Info)
	s := everyKey(x)[3]
	if _, err := New(r).Segment(t.Context(), p, x, s, nil); !errors.Is(err, ffmpeg.ErrStarved) {
		t.Fatalf("from its keyframe: got %v, want %v", err, ffmpeg.ErrStarved)
	}
	p.Findings.LongLeadIn = true
	if _, err := New(r).Segment(t.Context(), p, x, s, nil); err != nil {
		t.Fatal(err)
	}
	if got, want := frameSums(t, p.Output), frameSums(t, in)[s.From:s.To]; !slices.Equal(got, want) {
		t.Errorf("got the frames %v, want %v", got, want)
	}
}

func TestSegmentsOfAFilmCutWithinAGOPEqualTheWhole(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	encoders := []string{
		"-c:v mpeg2video -g 15 -bf 2 -sc_threshold 1000000000",
		"-c:v libx264 -preset veryfast -x264-params keyint=24:scenecut=0:open-gop=1:b-adapt=0",
		"-c:v libx265 -preset ultrafast -x265-params pools=none:keyint=24:log-level=error",
	}
	for _, args := range suite.Size(encoders[:1], encoders) {
		whole := mediatest.Write(t, "a.mkv", ffmpegtest.Blinking(t, "a.mkv", args))
		checkSplitEqualsWhole(t, ffmpegtest.Make(t, "cut.mkv", "-ss", "1.3", "-i", whole, "-c", "copy"), "mkv", spec.Options{})
	}
}
