package plan

import (
	"math"
	"testing"

	"malla/node/convert/spec"
	"malla/node/media"
)

func TestTrialsPredictWhatTheResultHasAtLeast(t *testing.T) {
	even := []Trial{{0.01, 10}, {0.02, 20}, {0.01, 10}, {0.04, 40}}
	for name, row := range map[string]struct {
		samples, segments []Trial
		least, most       int64
	}{
		"nothing is known":                  {},
		"one sample says nothing":           {samples: even[:1]},
		"segments count as they are":        {segments: []Trial{{0.1, 300}}, least: 300, most: 300},
		"samples that agree are believed":   {samples: even, least: 940, most: 960},
		"samples that disagree are not":     {samples: []Trial{{0.01, 1}, {0.01, 1}, {0.01, 37}, {0.01, 1}}, most: 100},
		"samples of still pictures are not": {samples: []Trial{{0.0001, 5}, {0.0001, 5}, {0.0001, 5}}, most: 500},
		"segments replace the forecast":     {samples: even, segments: []Trial{{0.5, 100}, {0.4, 80}}, least: 270, most: 280},
	} {
		if got := (Sampler{share: 0.01}).LeastBytes(row.samples, row.segments); got < row.least || got > row.most {
			t.Errorf("%s: got %d, want %d to %d", name, got, row.least, row.most)
		}
	}
}

func TestTrialsHaveTheShareOfTheirBytes(t *testing.T) {
	x := media.Index{Pictures: make([]int64, 30), Keys: []media.Key{{Pos: 500}, {Picture: 10, Pos: 600}, {Picture: 20, Pos: 900}}}
	for part, want := range map[media.Segment]float64{{To: 10}: 1.0 / 6, {From: 10, To: 15}: 1.0 / 4, {From: 20, To: 30}: 1.0 / 3, {To: 30}: 1} {
		if got := ShareOf(x, part); math.Abs(got-want) > 1e-9 {
			t.Errorf("got %v for %+v, want %v", got, part, want)
		}
	}
	x.Keys[2].Pos = 0
	if got := ShareOf(x, media.Segment{To: 3}); got != 0.1 {
		t.Errorf("got %v with keyframes out of order, want the share of the frames", got)
	}
}

func TestRescueLowersTheCRFOnlyIfThatIsEnough(t *testing.T) {
	v := Video{VideoSettings: spec.VideoSettings{Codec: spec.X265}}
	for name, row := range map[string]struct {
		crf    float64
		scores []float64
		tries  int
	}{
		"it passes":          {18, []float64{80}, 0},
		"one is enough":      {18, []float64{70, 83}, 1},
		"two at most":        {18, []float64{79, 79, 79}, 2},
		"it is far off":      {34, []float64{45}, 0},
		"it stays far off":   {18, []float64{62, 62}, 1},
		"it has no CRF":      {0, []float64{79}, 0},
		"none is left below": {1, []float64{79}, 0},
	} {
		var r Rescue
		crf, tries := row.crf, 0
		for r.Lower(v, crf, row.scores[tries]) {
			if r.CRF >= crf || r.CRF < row.crf-6 {
				t.Errorf("%s: got the CRF %v after %v", name, r.CRF, crf)
			}
			crf, tries = r.CRF, tries+1
		}
		if tries != row.tries {
			t.Errorf("%s: got %d more encodes, want %d", name, tries, row.tries)
		}
	}
}
