package worker

import (
	"testing"
	"time"

	"malla/node/ffmpeg"
)

func TestPhaseLeftFollowsWhatThePhaseHasDone(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	reading := phase{name: ffmpeg.Reading, began: at(100), from: 1000, bytes: 400}
	encoding := reading.withEncoder(0, 0.25, at(200)).withEncoder(0.25, 0.5, at(210))
	for name, row := range map[string]struct{ got, want PhaseProgress }{
		"a quarter is read":            {reading.progress(1100, 0, at(110)), PhaseProgress{ffmpeg.Reading, 0.25, 30}},
		"nothing is read yet":          {reading.progress(1000, 0, at(110)), PhaseProgress{ffmpeg.Reading, 0, 0}},
		"the encoder has its own time": {encoding.progress(9999, 0.5, at(210)), PhaseProgress{"", 0.5, 20}},
		"it starts again":              {encoding.withEncoder(0.5, 0.125, at(300)).progress(0, 0.125, at(300)), PhaseProgress{"", 0.125, 0}},
	} {
		if row.got != row.want {
			t.Errorf("%s: got %+v, want %+v", name, row.got, row.want)
		}
	}
}
