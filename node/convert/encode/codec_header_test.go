package encode

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestCodecHeadersDifferOnlyIfDecodingDoes(t *testing.T) {
	suite.Slow(t)
	const other = " -r 120 -aspect 2 -colorspace bt709 -crf 20"
	for encoder, options := range map[string][]string{ // the first two can be joined
		"libx264 -x264-params stitchable=1":    {"", other, ":cabac=0", ":ref=8", " -s 128x126"},
		"libx265 -x265-params log-level=error": {"", other, ":sao=0", ":ctu=32", ":signhide=0", ":strong-intra-smoothing=0"},
		"libaom-av1 -cpu-used 8":               {"", " -crf 20", " -enable-cdef 0"},
	} {
		var args, paths []string
		for _, more := range options {
			paths = append(paths, filepath.Join(t.TempDir(), "part.mp4"))
			args = append(append(args, strings.Fields("-c:v "+encoder+more)...), paths[len(paths)-1])
		}
		ffmpegtest.Make(t, "unused.nut", append([]string{"-f", "lavfi", "-i", "color=s=128x128:d=0.04"}, args...)...)
		for i, path := range paths {
			if err := (Join{Parts: []string{paths[0], path}}).checkHeaders(); errors.Is(err, ffmpeg.ErrMismatch) != (i > 1) {
				t.Errorf("%s%s: got %v, want a mismatch: %t", encoder, options[i], err, i > 1)
			}
		}
	}
}
