package encode

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

func TestPicturesThatAreWrongAreRejected(t *testing.T) {
	suite.Slow(t)
	r, in := ffmpegtest.Runner(t), mediatest.Write(t, "a.mkv", ffmpegtest.Blinking(t, "a.mkv", "-an -preset ultrafast -g 50"))
	info := ffmpegtest.Probe(t, r, in)
	x := ffmpegtest.Index(t, r, in, info)
	for _, fault := range []string{
		"drawbox=t=fill", `drawbox=t=fill:enable=gt(n\,40)`, "drawbox=t=fill:w=iw/4:h=ih/4:c=green", "hue=s=0", "hflip", "shuffleframes=1 0",
	} {
		for _, o := range []spec.Options{{}, {FPS: 20}} {
			t.Run(fmt.Sprint(fault, " ", o.FPS), func(t *testing.T) {
				suite.LongExcept(t, "hue=s=0_0", "hflip_20")
				p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info}, Request: spectest.To("mp4", o)}
				_, err := New(ffmpegtest.WithFault(t, "trim=start_pts", fault+",trim=start_pts")).Segment(t.Context(),
					p, x, media.Segment{From: 50, To: 110}, nil)
				checkOutcome(t, fault, p.Output, err, ffmpeg.ErrWrongPictures)
			})
		}
	}
}

func TestPicturesOfOddFilmsRaiseNoAlarm(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	subtitled, shape := filepath.Join(t.TempDir(), "a.mkv"), testmedia.BluRay.Scaled(96)
	shape.Megabits = 0
	if err := shape.Write(t.Context(), subtitled, 12); err != nil {
		t.Fatal(err)
	}
	const h264 = "-an -c:v libx264 -preset superfast -g 25"
	ranges := mediatest.Write(t, "a.ts", slices.Concat(ffmpegtest.Blinking(t, "a.ts", h264), ffmpegtest.Blinking(t, "b.ts", h264+" -pix_fmt yuvj420p")))
	for in, o := range map[string]spec.Options{subtitled: {BurnSubtitles: "1", FPS: 12}, ffmpegtest.Make(t, "ranges.mkv", "-i", ranges, "-c", "copy"): {}} {
		r := ffmpegtest.Runner(t)
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in)}, Request: spectest.To("mp4", o)}
		x := ffmpegtest.Index(t, r, in, p.Info)
		for from := 100; from < 240; from += 35 {
			if _, err := New(r).Segment(t.Context(), p, x, media.Segment{From: from, To: from + 35}, nil); err != nil {
				t.Errorf("%s from frame %d: got %v%s, want a segment", filepath.Base(in), from, err, ffmpegtest.Details(err))
			}
		}
	}
}

// BenchmarkPictureCheck reports the CPU time of the check, as a share of that of encoding a Blu-ray by default.
func BenchmarkPictureCheck(b *testing.B) {
	r, in := ffmpegtest.Runner(b), filepath.Join(b.TempDir(), "film.mkv")
	if err := testmedia.BluRay.Write(b.Context(), in, 30); err != nil {
		b.Fatal(err)
	}
	p := Task{Params: ffmpeg.Params{Input: in, Output: in + ".part", Info: ffmpegtest.Probe(b, r, in)}, Request: spectest.To("mp4", spec.Options{})}
	x := ffmpegtest.Index(b, r, in, p.Info)
	var encoding, checking time.Duration
	e := New(r)
	for b.Loop() {
		report, err := e.Segment(b.Context(), p, x, media.Segment{From: 108, To: 608}, nil)
		if err != nil {
			b.Fatal(err)
		}
		encoding, checking = encoding+report.CPU, checking+report.Checking
	}
	b.ReportMetric(100*checking.Seconds()/encoding.Seconds(), "%-of-encode")
}
