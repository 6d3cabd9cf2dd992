package ffmpeg

import (
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestDecodeTimesKeepCopiedFramesInPlace(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	if r.tools.dialect.useVsync {
		t.Skip("this FFmpeg cannot parse the filter")
	}
	in := recorded(t, "in.mkv", 2, "V:red -c:v libx264 -g 20 -x264-params b-adapt=0:bframes=3")
	info := probe(t, r, in)
	film, _ := info.Video()
	args := videoCopyArgs(film, to("mp4", Options{}))
	if got := r.tools.withDecodeTimes(info, args); !slices.Equal(got, args) {
		t.Errorf("a complete FFmpeg got %q, want no change", got)
	}
	args = Tools{}.withDecodeTimes(info, args)
	args[len(args)-1] = "setts=pts=PTS:dts=PTS," + args[len(args)-1] // the guess without a decoder
	out, err := r.probePackets(t.Context(), makeMedia(t, "out.mp4", append([]string{"-i", in}, args...)...), media.MOV)
	if err != nil || len(out.film().times) != 50 {
		t.Fatalf("got %+v, %v, want 50 frames", out, err)
	}
	for i, ticks := range out.film().times {
		if got := out.film().seconds(ticks); !near(got, float64(i)/25, 0.001) {
			t.Fatalf("frame %d is at %.3f s", i, got)
		}
	}
}
