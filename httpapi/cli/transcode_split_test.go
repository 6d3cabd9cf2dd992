package cli

import (
	"math"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

func TestTranscodeSplitsEveryKindOfFilm(t *testing.T) {
	suite.Long(t)
	for _, c := range []struct {
		file, flags string
		frames      int
	}{
		{"a.ts", "", 600}, {"a.mkv", "--from 1 --to 23", 550}, {"a.mkv", "--fps 24", 576},
		{"a.ts", "--video-bitrate 150k", 600}, {"a.mkv", "--target-ssim 0.96", 600},
	} {
		t.Run(c.file+c.flags, func(t *testing.T) {
			withTranscodeRig(t, 2, func(t *testing.T, r *transcodeRig) {
				r.writeScene(c.file, 24)
				job := r.transcodeJob(c.file, "b.mkv", strings.Fields("--preset veryslow "+c.flags)...)
				frames, err := testmedia.Pictures(t.Context(), r.at("b.mkv"))
				if err != nil || len(frames) != c.frames || job.Segments < 2 || job.Redone != "" {
					t.Errorf("got %d frames from %d segments: %v %s%s, want length %v and job.Segments at least 2 and job.Redone empty",
						len(frames), job.Segments, err, job.Whole, job.Redone, c.frames)
				}
				if strings.Contains(c.flags, "ssim") && math.Abs(job.SSIM-0.96) > 0.015 {
					t.Errorf("got the SSIM %v", job.SSIM)
				}
				r.wantEmptyMesh()
			})
		})
	}
}
