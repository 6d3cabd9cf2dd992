package encode

import (
	"math"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestDenoiseIsTheSameInSegments(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "noisy.mkv", "-f", "lavfi", "-i", "color=gray:size=64x48:duration=2,noise=c0s=8:c0f=t", "-c:v", "libx264", "-qp", "1", "-g", "25")
	noise := func(path string) float64 { // at the start of the second segment
		frames, _ := grey(t, r, path)
		return unlike(frames[25], frames[24])
	}
	before := noise(in)
	for _, strength := range suite.Size([]string{"light"}, []string{"light", "medium", "strong"}) {
		made := bothWays(t, r, in, spectest.To("mkv", spec.Options{Denoise: strength, CRF: new(0), Preset: "ultrafast"}))
		whole, joined := noise(made[0]), noise(made[1])
		if whole > 0.9*before || math.Abs(joined-whole) > 0.1*whole {
			t.Errorf("%s: got the noise %.2f, and %.2f in segments; want the same, and less than %.2f", strength, whole, joined, before)
		}
		before = whole
	}
}
