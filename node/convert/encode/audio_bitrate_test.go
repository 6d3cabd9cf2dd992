package encode

import (
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestAudioKeepsItsTrebleByDefault(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for _, layout := range []string{"stereo", "quad", "5.1", "7.1"} {
		for _, f := range spec.Formats() {
			t.Run(f.Name+"-"+layout, func(t *testing.T) {
				suite.LongExcept(t, "mp4-5.1", "m4a-7.1")
				_, channels := convertedSound(t, ffmpegtest.Runner(t), ffmpegtest.NoisyFilm(t, layout), f.Name, spec.Options{Copy: spec.CopyNever})
				ffmpegtest.CheckTreble(t, channels[0])
			})
		}
	}
}
