package plan

import (
	"math"
	"testing"

	"malla/node/media"
)

func TestFractions(t *testing.T) {
	for v, want := range map[float64]media.Rational{
		16.0 / 15: {Num: 16, Den: 15}, 64.0 / 45: {Num: 64, Den: 45}, 1: {Num: 1, Den: 1},
		1280.0 / 1281: {Num: 1280, Den: 1281}, 4320.0 / 4739: {Num: 4320, Den: 4739}, 0: {}, math.Inf(1): {},
	} {
		if got := fraction(v); got != want {
			t.Errorf("%v is %v, want %v", v, got, want)
		}
	}
}
