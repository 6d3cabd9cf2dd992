package ffmpeg_test

import (
	"path/filepath"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestBuildsDifferOnlyInTheEncoderThatChanged(t *testing.T) {
	suite.Slow(t)
	path := filepath.Join(t.TempDir(), "build")
	changed := ffmpegtest.Runner(t).Builds(t.Context(), path) ^ ffmpegtest.WithFault(t, "pools=1", "pools=1:sao=0").Builds(t.Context(), path)
	if hevc := ffmpeg.BuildMask(ffmpeg.EncoderBits(spectest.To("mp4", spec.Options{VideoCodec: spec.X265.Name}).Encoders())); changed == 0 ||
		changed&^hevc != 0 {
		t.Errorf("got the changed bits %x, want some of %x", changed, hevc)
	}
}
