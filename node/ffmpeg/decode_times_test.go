package ffmpeg_test

import (
	"slices"
	"testing"

	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestDecodeTimesKeepCopiedFramesInPlace(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	if ffmpegtest.IsOld(t) {
		t.Skip("this FFmpeg cannot parse the filter")
	}
	in := ffmpegtest.Recorded(t, "in.mkv", 2, "V:red -c:v libx264 -g 20 -x264-params b-adapt=0:bframes=3")
	info := ffmpegtest.Probe(t, r, in)
	args := encode.VideoCopyArgs(plan.New(spectest.To("mp4", spec.Options{}), info).Video)
	if got := ffmpeg.WithDecodeTimes(ffmpegtest.Installed(t), info, args); !slices.Equal(got, args) {
		t.Errorf("a complete FFmpeg got %q, want no change", got)
	}
	args = ffmpeg.WithDecodeTimes(ffmpeg.Tools{}, info, args)
	args[len(args)-1] = "setts=pts=PTS:dts=PTS," + args[len(args)-1] // the guess without a decoder
	out, err := r.ProbePackets(t.Context(), ffmpegtest.Make(t, "out.mp4", append([]string{"-i", in}, args...)...), media.MOV)
	if err != nil || len(out.Film().Times) != 50 {
		t.Fatalf("got %+v, %v, want 50 frames", out, err)
	}
	for i, ticks := range out.Film().Times {
		if got := out.Film().Seconds(ticks); !mediatest.Near(got, float64(i)/25, 0.001) {
			t.Fatalf("frame %d is at %.3f s", i, got)
		}
	}
}
