package ffmpeg_test

import (
	"errors"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/sandbox"
)

func TestOverlongOutputEndsTheChild(t *testing.T) {
	out := &ffmpeg.CappedBuffer{Limit: 100}
	err := ffmpeg.RunChild(t.Context(), out, ffmpegtest.Installed(t).FFmpeg, "-hide_banner", "-encoders")
	if !errors.Is(err, ffmpeg.ErrTooMuchOutput) || out.Len() > 100 {
		t.Errorf("%d bytes, %v, want %v and at most 100 bytes", out.Len(), err, ffmpeg.ErrTooMuchOutput)
	}
}

func TestOurProgramsRunInAJail(t *testing.T) {
	if err := sandbox.Check(); err != nil {
		t.Skip(err)
	}
	if why := ffmpegtest.Runner(t).SandboxError(); why != nil {
		t.Error(why)
	}
}
