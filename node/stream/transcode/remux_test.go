package transcode

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// TestFilmsThatCannotBeCutAreRefitted looks whether the copy of each kind can be entered.
func TestFilmsThatCannotBeCutAreRefitted(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	x264 := []string{"-c:v", "libx264", "-preset", "veryfast"}
	for name, row := range map[string]struct {
		make  []string
		spoil func([]byte) []byte
	}{
		"in.ts":   {make: ffmpegtest.MovingArgs(x264...)},
		"in.flv":  {make: ffmpegtest.MovingArgs(ffmpegtest.With(x264, "-ar", "44100")...)},
		"in.mpg":  {make: ffmpegtest.MovingArgs("-r", "25")},
		"in.rm":   {make: ffmpegtest.MovingArgs("-c:v", "rv20", "-s", "64x48")},
		"in.wtv":  {make: ffmpegtest.MovingArgs("-r", "25")},
		"in.wmv":  {make: ffmpegtest.MovingArgs()},
		"in.264":  {make: ffmpegtest.MovingArgs(ffmpegtest.With(x264, "-bf", "0", "-an", "-f", "h264")...)},
		"in.ogv":  {make: ffmpegtest.MovingArgs("-c:v", "libtheora")},
		"in.avi":  {ffmpegtest.MovingArgs("-c:v", "mpeg4"), func(b []byte) []byte { return b[:bytes.LastIndex(b, []byte("idx1"))] }},
		"b.avi":   {make: ffmpegtest.MovingArgs(x264...)},
		"cut.mkv": {ffmpegtest.MovingArgs(x264...), func(b []byte) []byte { return b[:len(b)*3/4] }},
	} {
		t.Run(strings.ReplaceAll(name, ".", "_"), func(t *testing.T) {
			suite.LongExcept(t, "in_ts", "in_avi", "cut_mkv")
			t.Parallel()
			ffmpegtest.NeedEncoders(t, row.make)
			in := ffmpegtest.Make(t, name, row.make...)
			if row.spoil != nil {
				if err := os.WriteFile(in, row.spoil(mediatest.Read(t, in)), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			info := ffmpegtest.Probe(t, r, in)
			out := filepath.Join(t.TempDir(), "out.mkv")
			if _, err := New(r).Remux(t.Context(), ffmpeg.Params{Input: in, Output: out, Info: info}); err != nil {
				t.Fatalf("%v%s", err, ffmpegtest.Details(err))
			}
			info = ffmpegtest.Probe(t, r, out)
			x := ffmpegtest.Index(t, r, out, info)
			if x.Unfit != "" || len(x.Pictures) < 30 || len(x.Keys) == 0 {
				t.Errorf("%d pictures, %d keys, %s, want x.Unfit empty and at least 30 Pictures and some Keys", len(x.Pictures), len(x.Keys), x.Unfit)
			}
		})
	}
}
