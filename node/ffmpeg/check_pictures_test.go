package ffmpeg

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// withFault returns a runner whose FFmpeg replaces a text in its arguments.
func withFault(t *testing.T, text, with string) *Runner {
	t.Helper()
	tools := newRunner(t, Limits{}).tools
	script := fmt.Sprintf("#!/bin/bash\nwith='%s'\nexec '%s' \"${@/%s/$with}\"\n", with, tools.FFmpeg, text)
	tools.FFmpeg, tools.Free = writeFile(t, "ffmpeg", []byte(script)), errors.New("it is a script")
	r, err := New(t.Context(), Config{Tools: &tools})
	if err := errors.Join(err, os.Chmod(tools.FFmpeg, 0o700)); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestPicturesThatAreWrongAreRejected(t *testing.T) {
	suite.Slow(t)
	r, in := newRunner(t, Limits{}), writeFile(t, "a.mkv", blinking(t, "a.mkv", "-an -preset ultrafast -g 50"))
	info := probe(t, r, in)
	x := index(t, r, in, info)
	for _, fault := range []string{
		"drawbox=t=fill", `drawbox=t=fill:enable=gt(n\,40)`, "drawbox=t=fill:w=iw/4:h=ih/4:c=green", "hue=s=0", "hflip", "shuffleframes=1 0",
	} {
		for _, o := range []Options{{}, {FPS: 20}} {
			t.Run(fmt.Sprint(fault, " ", o.FPS), func(t *testing.T) {
				suite.LongExcept(t, "hue=s=0_0", "hflip_20")
				p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to("mp4", o)}
				_, err := withFault(t, "trim=start_pts", fault+",trim=start_pts").Segment(t.Context(), p, x, media.Segment{From: 50, To: 110}, nil)
				checkOutcome(t, fault, p.Output, err, ErrWrongPictures)
			})
		}
	}
}

func TestPicturesOfOddFilmsRaiseNoAlarm(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	subtitled, shape := filepath.Join(t.TempDir(), "a.mkv"), testmedia.BluRay.Scaled(96)
	shape.Megabits = 0
	if err := shape.Write(t.Context(), subtitled, 12); err != nil {
		t.Fatal(err)
	}
	const h264 = "-an -c:v libx264 -preset superfast -g 25"
	ranges := writeFile(t, "a.ts", slices.Concat(blinking(t, "a.ts", h264), blinking(t, "b.ts", h264+" -pix_fmt yuvj420p")))
	for in, o := range map[string]Options{subtitled: {BurnSubtitles: "1", FPS: 12}, makeMedia(t, "ranges.mkv", "-i", ranges, "-c", "copy"): {}} {
		r := newRunner(t, Limits{})
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to("mp4", o)}
		x := index(t, r, in, p.Info)
		for from := 100; from < 240; from += 35 {
			if _, err := r.Segment(t.Context(), p, x, media.Segment{From: from, To: from + 35}, nil); err != nil {
				t.Errorf("%s from frame %d: got %v%s, want a segment", filepath.Base(in), from, err, details(err))
			}
		}
	}
}

// BenchmarkPictureCheck reports the CPU time of the check, as a share of that of encoding a Blu-ray by default.
func BenchmarkPictureCheck(b *testing.B) {
	r, in := newRunner(b, Limits{}), filepath.Join(b.TempDir(), "film.mkv")
	if err := testmedia.BluRay.Write(b.Context(), in, 30); err != nil {
		b.Fatal(err)
	}
	p := Params{Input: in, Output: in + ".part", Info: probe(b, r, in), To: to("mp4", Options{})}
	x := index(b, r, in, p.Info)
	var encoding, checking time.Duration
	for b.Loop() {
		report, err := r.Segment(b.Context(), p, x, media.Segment{From: 108, To: 608}, nil)
		if err != nil {
			b.Fatal(err)
		}
		encoding, checking = encoding+report.CPU, checking+report.Checking
	}
	b.ReportMetric(100*checking.Seconds()/encoding.Seconds(), "%-of-encode")
}
