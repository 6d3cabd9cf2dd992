package check

import (
	"sync/atomic"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestActivityCountsReadingBeforeTheFirstFrame(t *testing.T) {
	suite.Slow(t)
	r, in := ffmpegtest.Runner(t), mediatest.Write(t, "a.mkv", ffmpegtest.Blinking(t, "a.mkv", "-preset ultrafast"))
	var moved atomic.Int64
	if _, err := Describe(ffmpeg.WithActivity(t.Context(), &moved), r, ffmpegtest.Probe(t, r, in), in); err != nil || moved.Load() == 0 {
		t.Errorf("got %d bytes, %v, want those of the packet headers", moved.Load(), err)
	}
}
