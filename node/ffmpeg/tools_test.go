package ffmpeg_test

import (
	"context"
	"errors"
	"path/filepath"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/nodetest/suite"
)

func TestMissingToolsAreTold(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if _, err := ffmpeg.Locate(context.Background(), "", ""); !errors.Is(err, ffmpeg.ErrMissing) {
		t.Errorf("got %v, want %v", err, ffmpeg.ErrMissing)
	}
	for _, cfg := range []ffmpeg.Config{{}, {FFmpeg: "/nowhere/ffmpeg", FFprobe: "/nowhere/ffprobe"}, {FFmpeg: "/bin/false", FFprobe: "/bin/false"}} {
		if _, err := ffmpeg.New(context.Background(), cfg); !errors.Is(err, ffmpeg.ErrMissing) {
			t.Errorf("%+v: got %v, want %v", cfg, err, ffmpeg.ErrMissing)
		}
	}
}

func TestToolsOfThisMachine(t *testing.T) {
	suite.Slow(t)
	tools, err := ffmpeg.Locate(context.Background(), "", "")
	if err != nil {
		t.Fatal(err)
	}
	if !filepath.IsAbs(tools.FFmpeg) || !filepath.IsAbs(tools.FFprobe) || tools.Version == "unknown" {
		t.Errorf("%+v", tools)
	}
	for _, name := range []string{"libx264", "aac", "libmp3lame", "flac", "pcm_s16le", "libvorbis", "libopus", "libvpx-vp9", "mpeg4"} {
		if !tools.Has(name) {
			t.Errorf("no encoder %s", name)
		}
	}
	if tools.Has("=") || tools.Has("libnothing") {
		t.Error("an encoder that is none")
	}
}
