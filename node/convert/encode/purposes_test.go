package encode

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestPurposesConvert(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	film := ffmpegtest.Make(t, "in.mp4", countArgs...)
	for _, p := range spec.Purposes() {
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			made, err := spec.ParseRequest(p.Name, "", json.RawMessage(`{"to": 1.5}`))
			if err != nil {
				t.Fatal(err)
			}
			if p.Text == "" || p.Kind != media.Video && p.Kind != media.Audio {
				t.Errorf("%+v", p)
			}
			out := filepath.Join(t.TempDir(), "out")
			info := convert(t, r, Task{Params: ffmpeg.Params{Input: film, Output: out, Threads: 1}, Request: made})
			if info.Kind != p.Kind || !mediatest.Near(info.Duration, 1.5, 0.1) {
				t.Errorf("%+v", info)
			}
			if s, _ := info.Video(); p.Name == "phone" && s.Profile != "Main" {
				t.Errorf("profile %q", s.Profile)
			}
		})
	}
}

func TestPurposeArchiveIsLossless(t *testing.T) {
	t.Parallel()
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	for name, args := range map[string][]string{
		"10 bit 4:2:2": {"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=1", "-pix_fmt", "yuv422p10le", "-c:v", "ffv1"},
		"odd 4:4:4":    {"-f", "lavfi", "-i", "testsrc=size=65x49:rate=10:duration=1", "-pix_fmt", "yuv444p", "-c:v", "ffv1"},
		"RGB":          {"-f", "lavfi", "-i", "testsrc=size=64x48:rate=10:duration=1", "-pix_fmt", "gbrp", "-c:v", "ffv1"},
	} {
		in := ffmpegtest.Make(t, "in.mkv", args...)
		_, path := asked(t, r, in, "mkv", `{"video_codec": "ffv1"}`)
		if a, b := hashes(frames(t, in), 0, 10), hashes(frames(t, path), 0, 10); len(a) != 10 || strings.Join(a, " ") != strings.Join(b, " ") {
			t.Errorf("%s: frames differ", name)
		}
	}
}
