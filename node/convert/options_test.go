package convert

import (
	"errors"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestOptionsNeedLevel9AndAreResolvedOnce(t *testing.T) {
	suite.Slow(t)
	r := newRig(t)
	r.cfg.Encoders = func() []uint64 { return []uint64{ffmpeg.EncoderBits([]string{"libaom-av1", "aac", "libopus"})} }
	path := ffmpegtest.Make(t, "film.mp4", strings.Fields("-f lavfi -i testsrc2=s=160x88:d=2 -f lavfi -i sine=d=2 -vf pad=160:120:0:16 -c:v mpeg4")...)
	film, _, err := r.importer(t).Import(t.Context(), "u1", "film.mp4", r.Blob(path), false)
	if err != nil {
		t.Fatal(err)
	}
	ask := state.Conversion{Format: "mp4", Options: []byte(`{"video_codec": "av1", "crop": "auto"}`)}
	for _, ask := range []state.Conversion{ask, {Format: "opus"}, {Format: "m4a", Options: []byte(`{"sample_rate": 48000}`)}} {
		if _, _, err := r.Convert(t.Context(), film, ask); !errors.Is(err, state.ErrInvalid) || !strings.Contains(err.Error(), "level 9") {
			t.Errorf("%s: got %v, want a refusal that names the level", ask.Format, err)
		}
	}
	if _, err := r.Propose(t.Context(), state.RaiseLevel{To: state.Level}); err != nil {
		t.Fatal(err)
	}
	job, _, err := r.Convert(t.Context(), film, ask)
	if want := `{"video_codec":"libaom-av1","crop":"16:16:0:0"}`; err != nil || string(job.Options) != want || r.Taken.Load() != 0 {
		t.Errorf("got %s, %v and %d reservations, want %s", job.Options, err, r.Taken.Load(), want)
	}
}
