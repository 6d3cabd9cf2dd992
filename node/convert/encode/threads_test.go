package encode

import (
	"path/filepath"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestThreadsOfALargeMachineSuitEveryEncoder(t *testing.T) {
	suite.Slow(t)
	r, in := ffmpegtest.Runner(t), ffmpegtest.Make(t, "a.mkv", "-f", "lavfi", "-i", "testsrc2=s=160x120:d=0.2", "-c:v", "mpeg4")
	info := ffmpegtest.Probe(t, r, in)
	for _, c := range spectest.To("mkv", spec.Options{}).Format.VideoCodecs {
		t.Run(c.Name, func(t *testing.T) {
			suite.LongExcept(t, spec.X265.Name)
			p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, Threads: 256},
				Request: spectest.To("mkv", spec.Options{VideoCodec: c.Name, Copy: spec.CopyNever})}
			if _, err := New(r).Convert(t.Context(), p, nil); err != nil {
				t.Errorf("got %v%s, want a result", err, ffmpegtest.Details(err))
			}
		})
	}
}
