package ffmpeg

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

func TestAV1EncoderIsChosenOncePerJob(t *testing.T) {
	for _, row := range []struct {
		asked, nodes string
		height       int
		want         string
	}{
		{"av1", "libaom-av1 libsvtav1", 720, "libsvtav1"},
		{"av1", "libaom-av1 aac", 720, "libaom-av1"},
		{"av1", "aac", 720, "libsvtav1"},
		{"av1", "libaom-av1 libsvtav1", 62, "libaom-av1"},
		{"libaom-av1", "libsvtav1", 720, "libaom-av1"},
		{"h264", "", 720, "libx264"}, {"hevc", "", 720, "libx265"}, {"vp9", "", 720, "libvpx-vp9"},
	} {
		info, _ := feature720(1)
		info.Streams[0].Height = row.height
		var nodes []uint64
		for name := range strings.FieldsSeq(row.nodes) {
			nodes = append(nodes, EncoderBits([]string{name}))
		}
		s := to("mkv", Options{VideoCodec: row.asked}).ForEncoders(info, nodes)
		if s.Options().VideoCodec != row.want || s.Recipe(info) != to("mkv", s.Options()).Recipe(info) {
			t.Errorf("%+v: got %s with the recipe %s", row, s.Options().VideoCodec, s.Recipe(info))
		}
		if got := s.Level9Field(); (got != "") != strings.Contains(row.asked, "av1") {
			t.Errorf("%+v: level 9 is needed for %q", row, got)
		}
	}
}

func TestAV1AndTenBitsWholeAndInSegments(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	in := makeMedia(t, "in.mkv", "-f", "lavfi", "-i", "testsrc2=size=162x122:rate=25:duration=1", "-f", "lavfi", "-i", "sine=duration=1",
		"-vf", "setsar=4/3", "-c:v", "mpeg4", "-g", "13", "-c:a", "flac")
	for _, row := range []struct {
		format, codec string
		depth         int
	}{{"mp4", "av1", 8}, {"mkv", "av1", 10}, {"webm", "av1", 8}, {"mp4", "libaom-av1", 10}, {"mp4", "h264", 10}, {"mkv", "hevc", 10}, {"webm", "vp9", 10}} {
		t.Run(fmt.Sprint(row), func(t *testing.T) {
			suite.LongExcept(t, "{mkv_av1_10}", "{mkv_hevc_10}")
			s := to(row.format, Options{VideoCodec: row.codec, VideoBitDepth: row.depth, Preset: "ultrafast"})
			if err := r.CanConvert(s); err != nil {
				t.Skip(err)
			}
			want, _ := grey(t, r, in)
			for _, out := range bothWays(t, r, in, s) {
				film, _ := probe(t, r, out).Video()
				got, _ := grey(t, r, out)
				if film.Depth() != fmt.Sprint(row.depth) || !near(film.SampleAspect, 4.0/3, 0.01) ||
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
	r := newRunner(t, Limits{})
	in := makeMedia(t, "in.mp4", "-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=4", "-c:v", "mpeg4")
	codecs := slices.DeleteFunc([]string{svtAV1.Name, aomAV1.Name}, func(codec string) bool { return !r.tools.Has(codec) })
	if len(codecs) == 0 {
		t.Skip("FFmpeg has no AV1 encoder")
	}
	for _, codec := range suite.Rows(1, codecs) {
		if out := convert(t, r, Params{Input: in, To: to("mp4", Options{VideoCodec: codec, SizeMB: 0.06, Preset: "ultrafast"}), Threads: 2}); out.Size < 42_000 {
			t.Errorf("%s: got %d bytes, want nearly 60,000", codec, out.Size)
		}
	}
}

func TestAV1UsesASizeLimitAtAVariableFrameRate(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	if !r.tools.Has(svtAV1.Name) {
		t.Skip("no SVT-AV1")
	}
	in := makeMedia(t, "in.mkv", "-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=16", "-vf", `select=lt(n\,40)+not(mod(n\,7))`, "-c:v", "mpeg4")
	if out := convert(t, r, Params{Input: in, To: to("mkv", Options{VideoCodec: anyAV1, SizeMB: 0.15, Preset: "ultrafast"}), Threads: 2}); out.Size < 110_000 {
		t.Errorf("got %d bytes, want nearly 150,000", out.Size)
	}
}

func TestAV1KeepsHDR(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := makeMedia(t, "hdr.mkv", "-f", "lavfi", "-i", "testsrc2=size=96x64:duration=0.2",
		"-vf", "format=yuv420p10le,setparams=color_primaries=bt2020:color_trc=smpte2084:colorspace=bt2020nc", "-c:v", "libx265",
		"-x265-params", "log-level=error:master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(40000000,50):max-cll=3200,450")
	o := Options{VideoCodec: anyAV1, HDR: hdrKeep, Preset: "ultrafast"}
	if err := r.CanConvert(to("mp4", o)); err != nil {
		t.Skip(err)
	}
	out := convertedTo(t, r, in, "mp4", o)
	wantVideoTraits(t, r, hdr10, out)
	if film, _ := probe(t, r, out).Video(); !film.Color.HDR() || film.Depth() != "10" {
		t.Errorf("got %+v, want HDR with 10 bits", film)
	}
}
