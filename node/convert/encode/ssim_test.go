package encode

import (
	"math"
	"path/filepath"
	"strconv"
	"testing"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestSSIMOfSegmentsWithDifferentCRFsIsThatOfTheResult(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=160x120:d=1.2", "-g", "15", "-preset", "ultrafast")
	info := ffmpegtest.Probe(t, r, in)
	x := ffmpegtest.Index(t, r, in, info)
	for codec, format := range map[string]string{spec.X264.Name: "mkv", spec.X265.Name: "mp4", spec.VP9.Name: "webm",
		spec.VP8.Name: "webm", spec.SVTAV1.Name: "mp4", spec.AOMAV1.Name: "mkv"} {
		t.Run(codec, func(t *testing.T) {
			suite.LongExcept(t, "libx264")
			t.Parallel()
			s, dir := spectest.To(format, spec.Options{VideoCodec: codec, Preset: "ultrafast", SizeMB: 1}), t.TempDir()
			if !r.Has(codec) {
				t.Skip("FFmpeg lacks the encoder")
			}
			params := func(name string, s spec.Request) Task {
				return Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(dir, name), Info: info, Urgency: ffmpeg.Watched}, Request: s, Score: true}
			}
			must := func(report Report, err error) Report {
				if t.Helper(); err != nil {
					t.Fatal(ffmpegtest.Details(err))
				}
				return report
			}
			join := Join{Segments: everyKey(x), Rest: filepath.Join(dir, "rest")}
			var parts []plan.Measurement
			for i, segment := range join.Segments {
				crf := 18.3 + 25*float64(i)
				if codec != spec.X264.Name && codec != spec.X265.Name { // the others take no fractions
					crf = math.Round(crf)
				}
				p := params(strconv.Itoa(i), s.AtCRF(crf))
				parts, join.Parts = append(parts, must(New(r).Segment(t.Context(), p, x, segment, nil)).Measurement(p.Request)), append(join.Parts, p.Output)
			}
			must(New(r).Audio(t.Context(), params("rest", s), nil))
			must(New(r).Assemble(t.Context(), params("out", s), x, join, nil))
			if _, want := quality(t, in, filepath.Join(dir, "out")); !mediatest.Near(plan.Total(parts).SSIM, want, 0.0005) ||
				parts[1].Bytes > parts[0].Bytes*4/5 {
				t.Errorf("got %+v, want a mean SSIM of %v and a smaller second part", parts, want)
			}
			sample := must(New(r).Sample(t.Context(), params("sample", s.AtCRF(18)), plan.Sample{Start: 0.4, Seconds: 0.4}, nil))
			if sample.Frames != 10 || !mediatest.Near(sample.SSIM, parts[0].SSIM, 0.01) || sample.KeyBytes == 0 || sample.KeyBytes >= sample.Bytes {
				t.Errorf("got the sample %+v, want one like %+v", sample, parts[0])
			}
		})
	}
}

func TestSampleLateInATransportStreamHasAnSSIM(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.ts", "-f", "lavfi", "-i", "testsrc2=64x64:d=40", "-c:v", "libx264", "-preset", "ultrafast")
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "sample"), Info: ffmpegtest.Probe(t, r, in)},
		Request: spectest.To("mp4", spec.Options{Preset: "ultrafast"}), Score: true}
	if got, err := New(r).Sample(t.Context(), p, plan.Sample{Start: 35, Seconds: 1}, nil); err != nil || got.Frames != 25 || got.SSIM < 0.95 {
		t.Errorf("got %+v, %v, want Frames 25 and SSIM at least 0.95", got, err)
	}
}

func TestSizeOfJoinedSegmentsIsLeftToTheBudget(t *testing.T) {
	suite.Slow(t)
	r, dir := ffmpegtest.Runner(t), t.TempDir()
	in := ffmpegtest.Make(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=160x120:d=1.2,noise=alls=50:allf=t", "-g", "15", "-preset", "ultrafast")
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(dir, "rest"), Info: ffmpegtest.Probe(t, r, in)},
		Request: spectest.To("mp4", spec.Options{Preset: "ultrafast", SizeMB: 0.1})}
	x := ffmpegtest.Index(t, r, in, p.Info)
	join := Join{Segments: everyKey(x), Rest: p.Output}
	_, err := New(r).Audio(t.Context(), p, nil)
	for i := 0; i < len(join.Segments) && err == nil; i++ {
		part := p
		part.Output, part.Request = filepath.Join(dir, strconv.Itoa(i)), p.Request.AtCRF(10)
		_, err = New(r).Segment(t.Context(), part, x, join.Segments[i], nil)
		join.Parts = append(join.Parts, part.Output)
	}
	p.Output = filepath.Join(dir, "out")
	if got, failed := New(r).Assemble(t.Context(), p, x, join, nil); err != nil || failed != nil || got.Bytes <= 100_000 {
		t.Errorf("got %d bytes, %v, %v; want a file over the limit", got.Bytes, err, failed)
	}
}

func FuzzSSIMIsAFraction(f *testing.F) {
	const line = "[Parsed_ssim_6 @ 0x55d0] [info] SSIM Y:0.97 (15.2) U:0.99 (20.0) V:0.99 (20.0) All:0.976543 (16.3)\n"
	if got := ffmpeg.SSIM.Score(line); got != 0.976543 {
		f.Errorf("got %v, want 0.976543", got)
	}
	f.Add(line)
	f.Fuzz(func(t *testing.T, log string) {
		if got := ffmpeg.SSIM.Score(log); !(got >= 0 && got <= 1) {
			t.Errorf("got %v", got)
		}
	})
}
