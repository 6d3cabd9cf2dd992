package ffmpeg

import (
	"path/filepath"
	"strconv"
	"testing"

	"malla/node/nodetest/suite"
)

func TestSSIMOfSegmentsWithDifferentCRFsIsThatOfTheResult(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := makeMedia(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=160x120:d=1.2", "-g", "15", "-preset", "ultrafast")
	info := probe(t, r, in)
	x := index(t, r, in, info)
	for codec, format := range map[string]string{x264.Name: "mkv", x265.Name: "mp4", vp9.Name: "webm", vp8.Name: "webm", svtAV1.Name: "mp4", aomAV1.Name: "mkv"} {
		t.Run(codec, func(t *testing.T) {
			suite.LongExcept(t, "libx264")
			t.Parallel()
			s, dir := to(format, Options{VideoCodec: codec, Preset: "ultrafast", SizeMB: 1}), t.TempDir()
			if !r.tools.Has(codec) {
				t.Skip("FFmpeg lacks the encoder")
			}
			params := func(name string, s Conversion) Params {
				return Params{Input: in, Output: filepath.Join(dir, name), Info: info, To: s, Score: true, Urgency: Watched}
			}
			must := func(report Report, err error) Report {
				if t.Helper(); err != nil {
					t.Fatal(details(err))
				}
				return report
			}
			join := Join{Segments: everyKey(x), Rest: filepath.Join(dir, "rest")}
			var parts []Measurement
			for i, segment := range join.Segments {
				p := params(strconv.Itoa(i), s.AtCRF(s.crfScale().nearest(18.3+25*float64(i))))
				parts, join.Parts = append(parts, p.To.Measurement(must(r.Segment(t.Context(), p, x, segment, nil)))), append(join.Parts, p.Output)
			}
			must(r.Audio(t.Context(), params("rest", s), nil))
			must(r.Assemble(t.Context(), params("out", s), x, join, nil))
			if _, want := quality(t, in, filepath.Join(dir, "out")); !near(Total(parts).SSIM, want, 0.0005) || parts[1].Bytes > parts[0].Bytes*4/5 {
				t.Errorf("got %+v, want a mean SSIM of %v and a smaller second part", parts, want)
			}
			sample := must(r.Sample(t.Context(), params("sample", s.AtCRF(18)), Sample{Start: 0.4, Seconds: 0.4}, nil))
			if sample.Frames != 10 || !near(sample.SSIM, parts[0].SSIM, 0.01) || sample.keyBytes == 0 || sample.keyBytes >= sample.Bytes {
				t.Errorf("got the sample %+v, want one like %+v", sample, parts[0])
			}
		})
	}
}

func TestSampleLateInATransportStreamHasAnSSIM(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := makeMedia(t, "in.ts", "-f", "lavfi", "-i", "testsrc2=64x64:d=40", "-c:v", "libx264", "-preset", "ultrafast")
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "sample"), Info: probe(t, r, in), To: to("mp4", Options{Preset: "ultrafast"}), Score: true}
	if got, err := r.Sample(t.Context(), p, Sample{Start: 35, Seconds: 1}, nil); err != nil || got.Frames != 25 || got.SSIM < 0.95 {
		t.Errorf("got %+v, %v, want Frames 25 and SSIM at least 0.95", got, err)
	}
}

func TestSizeOfJoinedSegmentsIsLeftToTheBudget(t *testing.T) {
	suite.Slow(t)
	r, dir := newRunner(t, Limits{}), t.TempDir()
	in := makeMedia(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=160x120:d=1.2,noise=alls=50:allf=t", "-g", "15", "-preset", "ultrafast")
	p := Params{Input: in, Output: filepath.Join(dir, "rest"), Info: probe(t, r, in), To: to("mp4", Options{Preset: "ultrafast", SizeMB: 0.1})}
	x := index(t, r, in, p.Info)
	join := Join{Segments: everyKey(x), Rest: p.Output}
	_, err := r.Audio(t.Context(), p, nil)
	for i := 0; i < len(join.Segments) && err == nil; i++ {
		part := p
		part.Output, part.To = filepath.Join(dir, strconv.Itoa(i)), p.To.AtCRF(10)
		_, err = r.Segment(t.Context(), part, x, join.Segments[i], nil)
		join.Parts = append(join.Parts, part.Output)
	}
	p.Output = filepath.Join(dir, "out")
	if got, failed := r.Assemble(t.Context(), p, x, join, nil); err != nil || failed != nil || got.Bytes <= 100_000 {
		t.Errorf("got %d bytes, %v, %v; want a file over the limit", got.Bytes, err, failed)
	}
}

func FuzzSSIMIsAFraction(f *testing.F) {
	const line = "[Parsed_ssim_6 @ 0x55d0] [info] SSIM Y:0.97 (15.2) U:0.99 (20.0) V:0.99 (20.0) All:0.976543 (16.3)\n"
	if got := parseSSIM(line); got != 0.976543 {
		f.Errorf("got %v, want 0.976543", got)
	}
	f.Add(line)
	f.Fuzz(func(t *testing.T, log string) {
		if got := parseSSIM(log); !(got >= 0 && got <= 1) {
			t.Errorf("got %v", got)
		}
	})
}
