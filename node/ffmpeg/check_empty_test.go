package ffmpeg

import (
	"path/filepath"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestCheckAcceptsATrackWithNothingToPlay(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, row := range []struct{ name, tracks, options string }{
		{"it is empty", "-map 1 -map 1 -filter:a:1 atrim=start=100", `{}`},
		{"it ends before the range", "-map 1 -map 1 -filter:a:1 atrim=end=1", `{"from": 3}`},
		{"the only one ends before the range", "-map 1 -af atrim=end=1", `{"from": 3}`},
	} {
		in := recorded(t, "in.mkv", 5, "V:red A:400 -c:a ac3 -map 0 "+row.tracks)
		p := Params{Input: in, Info: probe(t, r, in), Output: filepath.Join(t.TempDir(), "out")}
		for i := range p.Info.Streams {
			p.Info.Streams[i].Traits = media.Traits{} // as below format level 9
		}
		var err error
		if p.To, err = NewConversion("mkv", []byte(row.options)); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Convert(t.Context(), p, nil); err != nil {
			t.Errorf("%s: %v", row.name, err)
		}
	}
}
