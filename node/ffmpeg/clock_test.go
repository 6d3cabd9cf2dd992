package ffmpeg

import (
	"bytes"
	"testing"

	"malla/node/nodetest/suite"
)

// TestClockThatRestarts measures recordings that were put one behind the other.
func TestClockThatRestarts(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	for _, name := range []string{"tv.ts", "camera.m2ts", "disc.vob", "old.mpg"} {
		args := []string{"-f", "lavfi", "-i", "testsrc2=size=128x96:rate=25:duration=6", "-b:v", "2M", "-c:v", "mpeg2video"}
		if name == "old.mpg" {
			args[len(args)-1] = "mpeg1video"
		}
		one := readFile(t, makeMedia(t, name, args...))
		if got := probe(t, r, writeFile(t, name, one)).Duration; !near(got, 6, 0.1) {
			t.Errorf("%s is %.2f s long", name, got)
		}
		two := writeFile(t, name, bytes.Repeat(one, 2))
		info := probe(t, r, two)
		if !near(info.Duration, 12, 0.2) || info.Estimated {
			t.Errorf("two of %s are %.2f s long", name, info.Duration)
		}
		if name == "tv.ts" {
			convert(t, r, Params{Input: two, Info: info, To: to("mp4", Options{Preset: "ultrafast"}), Threads: 1}) // which compares how long they are
		}
	}
}
