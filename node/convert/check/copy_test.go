package check

import (
	"fmt"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestAudioComparisonFindsOtherBytes(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	p := ffmpeg.Params{Input: ffmpegtest.FilmWithTracks(t, "in.mkv", "ac3 ac3"), Output: ffmpegtest.FilmWithTracks(t, "out.mkv", "ac3 ac3", "-b:a:1", "96k")}
	p.Info = ffmpegtest.Probe(t, r, p.Input)
	sounds := plan.New(spectest.To("mkv", spec.Options{}), p.Info).Tracks.Sounds()
	if got := note.Texts(CopiedAudio(t.Context(), r, p, sounds, p.Info)); !strings.Contains(fmt.Sprint(got), "not identical") {
		t.Errorf("got %q, want a note that the audio differs", got)
	}
}
