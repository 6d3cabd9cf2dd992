package encode

import (
	"bytes"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// TestClockThatRestarts measures recordings that were put one behind the other.
func TestClockThatRestarts(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	for _, name := range []string{"tv.ts", "camera.m2ts", "disc.vob", "old.mpg"} {
		args := []string{"-f", "lavfi", "-i", "testsrc2=size=128x96:rate=25:duration=6", "-b:v", "2M", "-c:v", "mpeg2video"}
		if name == "old.mpg" {
			args[len(args)-1] = "mpeg1video"
		}
		one := mediatest.Read(t, ffmpegtest.Make(t, name, args...))
		if got := ffmpegtest.Probe(t, r, mediatest.Write(t, name, one)).Duration; !mediatest.Near(got, 6, 0.1) {
			t.Errorf("%s is %.2f s long", name, got)
		}
		two := mediatest.Write(t, name, bytes.Repeat(one, 2))
		info := ffmpegtest.Probe(t, r, two)
		if !mediatest.Near(info.Duration, 12, 0.2) || info.Estimated {
			t.Errorf("two of %s are %.2f s long", name, info.Duration)
		}
		if name == "tv.ts" {
			task := Task{Params: ffmpeg.Params{Input: two, Info: info, Threads: 1}, Request: spectest.To("mp4", spec.Options{Preset: "ultrafast"})}
			convert(t, r, task) // which compares how long they are
		}
	}
}
