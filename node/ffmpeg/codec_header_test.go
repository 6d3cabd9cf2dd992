package ffmpeg_test

import (
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func buildMaskOf(codec, preset string) uint64 {
	r := spectest.To("mp4", spec.Options{VideoCodec: codec, Preset: preset})
	return ffmpeg.BuildMask(ffmpeg.EncoderBits(r.Encoders()), r.CostClass())
}

func TestBuildsDifferOnlyInTheEncoderThatChanged(t *testing.T) {
	suite.Slow(t)
	path := filepath.Join(t.TempDir(), "build")
	changed := ffmpegtest.Runner(t).Builds(t.Context(), path) ^ ffmpegtest.WithFault(t, "pools=1", "pools=1:sao=0").Builds(t.Context(), path)
	if hevc := buildMaskOf(spec.X265.Name, ""); changed == 0 || changed&^hevc != 0 {
		t.Errorf("got the changed bits %x, want some of %x", changed, hevc)
	}
}

func TestBuildMaskGroupsVersionsLikeTheirHeaders(t *testing.T) {
	// FFmpeg 5.1, 6.1, 7.1 and 9.0, with SVT-AV1 1.4, 2.3, 3.1 and 4.2. Then 7.1 and 9.0 as an earlier release reports them.
	builds := []uint64{0x51ae83d0ddb26139, 0x518f0c9b10ca3139, 0x51a7878b10ca3139, 0x51b7278b10ca3139, 0xb10ca3139, 0xb1069b139}
	for _, row := range []struct {
		codec   string
		presets []string
		groups  string // a letter for each build
	}{
		{spec.X264.Name, spec.Presets, "aaaaaa"},
		{spec.X265.Name, spec.Presets, "aaaaaa"},
		{spec.SVTAV1.Name, []string{"", "ultrafast", "superfast", "veryfast", "fast", "medium", "slower", "veryslow", "5", "13"}, "abbbbf"},
		{spec.SVTAV1.Name, []string{"slow", "6", "1", "0"}, "abccef"},
		{spec.SVTAV1.Name, []string{"faster", "9"}, "abcdef"},
		{spec.AOMAV1.Name, []string{"", "ultrafast", "medium"}, "abbbbb"},
		{spec.AOMAV1.Name, []string{"slow", "slower", "veryslow"}, "aaaaee"},
	} {
		for _, preset := range row.presets {
			mask, got := buildMaskOf(row.codec, preset), ""
			for _, own := range builds {
				got += string(rune('a' + slices.IndexFunc(builds, func(other uint64) bool { return (own^other)&mask == 0 })))
			}
			if got != row.groups {
				t.Errorf("%s %s: got the groups %s, want %s", row.codec, preset, got, row.groups)
			}
		}
	}
}
