package encode

import (
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// bar are the arguments of a film of a bar that moves fast, a second long.
func bar(rate, filter string, args ...string) []string {
	return ffmpegtest.With([]string{"-f", "lavfi", "-i",
		"nullsrc=size=96x64:rate=" + rate + ":duration=1,geq=lum=if(lt(mod(X-T*180+960\\,96)\\,16)\\,235\\,60):cb=128:cr=128,format=yuv420p",
		"-vf", filter, "-c:v", "libx264", "-preset", "ultrafast", "-crf", "5", "-g", "6", "-threads", "1"}, args...)
}

var (
	asFields = []string{"-flags", "+ildct+ilme", "-x264-params", "tff=1"}
	woven    = bar("50", "tinterlace=mode=interleave_top,setfield=tff", asFields...)
)

// grey decodes a film as it is seen to the lightness of its pixels.
func grey(t testing.TB, r *ffmpeg.Runner, path string) (pictures [][]byte, width int) {
	t.Helper()
	film, _ := ffmpegtest.Probe(t, r, path).Video()
	w, h := film.Size()
	raw := mediatest.Read(t, ffmpegtest.Make(t, "grey.raw", "-i", path, "-map", "0:v", "-fps_mode", "passthrough", "-pix_fmt", "gray", "-f", "rawvideo"))
	return slices.Collect(slices.Chunk(raw, w*h)), w
}

// stripes is by how much the lines of a film differ from both of their neighbours.
func stripes(t testing.TB, r *ffmpeg.Runner, path string) float64 {
	t.Helper()
	sum, count := 0, 0
	pictures, w := grey(t, r, path)
	for _, p := range pictures {
		for i := w; i+w < len(p); i++ {
			above, line, below := int(p[i-w]), int(p[i]), int(p[i+w])
			if line > max(above, below) {
				sum += line - max(above, below)
			} else if line < min(above, below) {
				sum += min(above, below) - line
			}
			count++
		}
	}
	return float64(sum) / float64(count)
}

func TestInterlacedFilmsAreDeinterlaced(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mp4", woven...)
	if film, _ := ffmpegtest.Probe(t, r, in).Video(); !film.Interlaced || stripes(t, r, in) < 10 {
		t.Fatalf("%.1f of stripes in %+v, want at least 10, and interlaced", stripes(t, r, in), film)
	}
	for format, o := range map[string]spec.Options{"avi": {}, "webm": {}, "mkv": {Copy: spec.CopyNever, FPS: 10}} {
		t.Run(format, func(t *testing.T) {
			t.Parallel()
			p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out."+format), Threads: 1}, Request: spectest.To(format, o)}
			out := convert(t, r, p)
			if film, _ := out.Video(); film.Interlaced || stripes(t, r, p.Output) > 1 {
				t.Errorf("%.1f of stripes in %+v, want at most 1, and not interlaced", stripes(t, r, p.Output), film)
			}
		})
	}
	t.Run("unless that is not wanted", func(t *testing.T) {
		t.Parallel()
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out.mkv"), Threads: 1},
			Request: spectest.To("mkv", spec.Options{Copy: spec.CopyNever, Deinterlace: spec.DeinterlaceNever})}
		out := convert(t, r, p)
		if film, _ := out.Video(); !film.Interlaced || stripes(t, r, p.Output) < 10 {
			t.Errorf("%.1f of stripes in %+v, want at least 10, and interlaced", stripes(t, r, p.Output), film)
		}
	})
	t.Run("in pieces", func(t *testing.T) {
		t.Parallel()
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "whole.mp4"), Threads: 1},
			Request: spectest.To("mp4", spec.Options{Copy: spec.CopyNever})}
		convert(t, r, p)
		whole, _ := grey(t, r, p.Output)
		pieces, _ := grey(t, r, inPieces(t, r, in, "mp4"))
		if len(whole) != 25 || len(pieces) != 25 {
			t.Fatalf("%d pictures, whole %d, want 25 and 25", len(pieces), len(whole))
		}
		for i := range whole {
			if d := unlike(whole[i], pieces[i]); d > 2 {
				t.Errorf("picture %d differs by %.1f, want at most 2", i, d)
			}
		}
	})
}

func TestTurnedFieldsAreDeinterlaced(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	film := mediatest.Read(t, ffmpegtest.Make(t, "in.mp4", woven...))
	for _, m := range [][4]int32{{-1, 0, 0, -1}, {0, -1, -1, 0}} {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			in := shown(t, film, m[0], m[1], m[2], m[3])
			p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out.mkv"), Threads: 1}, Request: spectest.To("mkv", spec.Options{})}
			convert(t, r, p)
			got, _ := grey(t, r, p.Output)
			truth, _ := grey(t, r, shown(t, mediatest.Read(t, ffmpegtest.Make(t, "truth.mp4", bar("25", "null")...)), m[0], m[1], m[2], m[3]))
			for i := 1; i < len(truth)-1; i++ {
				if d := unlike(got[i], truth[i]); d > 4 {
					t.Fatalf("%v: picture %d differs by %.1f, want at most 4", m, i, d)
				}
			}
		})
	}
}

func TestWholePicturesThatAreCalledInterlacedStayAsTheyAre(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mp4", ffmpegtest.With([]string{"-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=1",
		"-vf", "gblur=sigma=0.7,setfield=tff", "-pix_fmt", "yuv420p",
		"-c:v", "libx264", "-preset", "ultrafast", "-crf", "5"}, asFields...)...)
	crf := 5
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out.mkv"), Threads: 1},
		Request: spectest.To("mkv", spec.Options{Copy: spec.CopyNever, CRF: &crf})}
	convert(t, r, p)
	before, _ := grey(t, r, in)
	after, _ := grey(t, r, p.Output)
	for i := 6; i < len(before); i++ {
		if d := unlike(before[i], after[i]); d > 1 {
			t.Errorf("picture %d differs by %.1f, want at most 1", i, d)
		}
	}
}
