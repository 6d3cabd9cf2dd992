package encode

import (
	"path/filepath"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// A film of full range is white at 255, and an encoded one at 235. What a
// container does not tell, a player takes for that.
func TestColoursStayWhatTheyAre(t *testing.T) {
	t.Parallel()
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "color=white:size=64x48:rate=10:duration=2", "-vf", "scale=out_range=pc,format=yuv420p,setparams=range=pc:colorspace=bt709:color_primaries=bt709:color_trc=bt709",
		"-c:v", "libvpx-vp9", "-deadline", "realtime", "-g", "10", "-color_range", "pc",
		"-colorspace", "bt709", "-color_primaries", "bt709", "-color_trc", "bt709")
	info := ffmpegtest.Probe(t, r, in)
	if s, _ := info.Video(); s.Color != (media.Color{Range: "pc", Matrix: "bt709", Transfer: "bt709", Primaries: "bt709"}) {
		t.Fatalf("%+v", s.Color)
	}
	x := ffmpegtest.Index(t, r, in, info)
	for _, row := range []struct{ format, codec string }{{"mkv", spec.X264.Name}, {"webm", spec.VP8.Name}, {"mkv", spec.MPEG4.Name}} {
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "whole."+row.format), Info: info, Threads: 1},
			Request: spectest.To(row.format, spec.Options{VideoCodec: row.codec})}
		convert(t, r, p)
		joined, err := encodeInPieces(t, r, p, x, everyKey(x))
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{p.Output, joined} {
			out := ffmpegtest.Probe(t, r, path)
			white := mediatest.Read(t, ffmpegtest.Make(t, "white.raw", "-i", path, "-map", "0:v", "-frames:v", "1",
				"-vf", "extractplanes=y,scale=1:1:in_range=pc:out_range=pc", "-f", "rawvideo"))
			if s, _ := out.Video(); s.Color != (media.Color{Range: "tv", Matrix: "bt709", Transfer: "bt709", Primaries: "bt709"}) ||
				white[0] < 233 || white[0] > 237 {
				t.Errorf("%s in %s: white is %d of %+v", row.codec, filepath.Base(path), white[0], s.Color)
			}
		}
	}
}
