package plan

import (
	"encoding/json"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
)

func TestTrimBeyondTheEndIsRefused(t *testing.T) {
	for raw, want := range map[string]string{
		`{"from": 10}`:            "options.from: the file is 10.0 s long; choose an earlier time",
		`{"from": 2, "to": 10.4}`: "",
		`{"to": 11}`:              "options.to: the file is 10.0 s long; choose an earlier time or leave it out",
	} {
		o, err := spectest.Options("mp3", json.RawMessage(raw))
		if err != nil {
			t.Fatal(err)
		}
		err = New(spectest.To("mp3", o), plantest.Song).Check()
		if (err == nil) != (want == "") || err != nil && err.Error() != want {
			t.Errorf("%s: got %v", raw, err)
		}
		guess := plantest.Song
		guess.Estimated = true
		if err := New(spectest.To("mp3", o), guess).Check(); err != nil {
			t.Errorf("%s, the duration is a guess: %v", raw, err)
		}
	}
}

func TestCheckOutputExpectsTheLengthOfTheConvertedStreams(t *testing.T) {
	for _, row := range []struct {
		name         string
		streams      [][2]float64 // start and duration of video and audio, in a file of 100 s
		video, audio float64      // seconds of each kind of output
	}{
		{"the audio starts and ends later", [][2]float64{{2, 30}, {5, 40}}, 43, 40},
		{"the video starts and ends later", [][2]float64{{7, 30}, {3, 20}}, 34, 20},
		{"there is no audio", [][2]float64{{7, 30}}, 30, 100},
		{"the video has no duration", [][2]float64{{7, 0}, {3, 20}}, 100, 20},
		{"the audio has no duration", [][2]float64{{7, 30}, {3, 0}}, 100, 100},
	} {
		in, _ := plantest.Feature720(100)
		in.Streams = in.Streams[:len(row.streams)]
		for i, s := range row.streams {
			in.Streams[i].Start, in.Streams[i].Duration = s[0], s[1]
		}
		if v, a := New(spectest.To("mp4", spec.Options{}), in).Duration(),
			New(spectest.To("mp3", spec.Options{}), in).Duration(); v != row.video || a != row.audio {
			t.Errorf("%s: got %v s and %v s, want %v s and %v s", row.name, v, a, row.video, row.audio)
		}
	}
}
