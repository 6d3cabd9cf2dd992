package encode

import (
	"fmt"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestAV1AndTenBitsWholeAndInSegments(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "testsrc2=size=162x122:rate=25:duration=1", "-f", "lavfi", "-i", "sine=duration=1",
		"-vf", "setsar=4/3", "-c:v", "mpeg4", "-g", "13", "-c:a", "flac")
	for _, row := range []struct {
		format, codec string
		depth         int
	}{{"mp4", "av1", 8}, {"mkv", "av1", 10}, {"webm", "av1", 8}, {"mp4", "libaom-av1", 10}, {"mp4", "h264", 10}, {"mkv", "hevc", 10}, {"webm", "vp9", 10}} {
		t.Run(fmt.Sprint(row), func(t *testing.T) {
			s := spectest.To(row.format, spec.Options{VideoCodec: row.codec, VideoBitDepth: row.depth, Preset: "ultrafast"})
			if err := r.CheckEncoders(s.Encoders()); err != nil {
				t.Skip(err)
			}
			want, _ := grey(t, r, in)
			for _, out := range bothWays(t, r, in, s) {
				film, _ := ffmpegtest.Probe(t, r, out).Video()
				got, _ := grey(t, r, out)
				if film.Depth() != fmt.Sprint(row.depth) || !mediatest.Near(film.SampleAspect, 4.0/3, 0.01) ||
					len(got) != len(want) || unlike(got[20], want[20]) > unlike(got[20], want[18]) {
					t.Errorf("%s: got %d frames of %+v", out, len(got), film)
				}
			}
		})
	}
}

func TestAV1MeetsASizeLimit(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=4", "-c:v", "mpeg4")
	codecs := slices.DeleteFunc([]string{spec.SVTAV1.Name, spec.AOMAV1.Name}, func(codec string) bool { return !r.Has(codec) })
	if len(codecs) == 0 {
		t.Skip("FFmpeg has no AV1 encoder")
	}
	for _, codec := range suite.Size(codecs[:1], codecs) {
		task := Task{Params: ffmpeg.Params{Input: in, Threads: 2},
			Request: spectest.To("mp4", spec.Options{VideoCodec: codec, SizeMB: 0.06, Preset: "ultrafast"})}
		if out := convert(t, r, task); out.Size < 42_000 {
			t.Errorf("%s: got %d bytes, want nearly 60,000", codec, out.Size)
		}
	}
}

func TestAV1UsesASizeLimitAtAVariableFrameRate(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	if !r.Has(spec.SVTAV1.Name) {
		t.Skip("no SVT-AV1")
	}
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=16",
		"-vf", `select=lt(n\,40)+not(mod(n\,7))`, "-c:v", "mpeg4")
	task := Task{Params: ffmpeg.Params{Input: in, Threads: 2},
		Request: spectest.To("mkv", spec.Options{VideoCodec: spec.AnyAV1, SizeMB: 0.15, Preset: "ultrafast"})}
	if out := convert(t, r, task); out.Size < 110_000 {
		t.Errorf("got %d bytes, want nearly 150,000", out.Size)
	}
}

func TestAV1KeepsHDR(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "hdr.mkv", "-f", "lavfi", "-i", "testsrc2=size=96x64:duration=0.2",
		"-vf", "format=yuv420p10le,setparams=color_primaries=bt2020:color_trc=smpte2084:colorspace=bt2020nc", "-c:v", "libx265",
		"-x265-params", "log-level=error:master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(40000000,50):max-cll=3200,450")
	o := spec.Options{VideoCodec: spec.AnyAV1, HDR: spec.HDRKeep, Preset: "ultrafast"}
	if err := r.CheckEncoders(spectest.To("mp4", o).Encoders()); err != nil {
		t.Skip(err)
	}
	out := convertedTo(t, r, in, "mp4", o)
	wantVideoTraits(t, r, hdr10, out)
	if film, _ := ffmpegtest.Probe(t, r, out).Video(); !film.Color.HDR() || film.Depth() != "10" {
		t.Errorf("got %+v, want HDR with 10 bits", film)
	}
}
