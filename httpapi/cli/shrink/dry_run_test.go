package shrink

import (
	"math"
	"testing"

	"malla/node/convert/survey"
	"malla/node/nodetest/suite"
)

// The share that a film keeps follows its guess only roughly, and films that save too little save nothing.
func TestDryRunPredictsALargeLibraryFromFewFilms(t *testing.T) {
	random := suite.Rand(t)
	var films []*film
	saved := map[*film]float64{}
	for range 2000 {
		size := int64(3e9 * math.Exp(random.NormFloat64()))
		guess := 0.5 * math.Exp(0.6*random.NormFloat64())
		f := &film{size: size, Facts: survey.Facts{Guess: int64(guess * float64(size))}}
		if share := guess * math.Exp(0.2*random.NormFloat64()); share <= 0.8 {
			saved[f] = 1 - share
		}
		films = append(films, f)
	}

	var real, predicted float64
	measured := map[*film]bool{}
	for f, model := range modelsOf(films, mostMeasured) {
		real, predicted = real+saved[f]*float64(f.size), predicted+saved[model]*float64(f.size)
		measured[model] = true
	}
	if math.Abs(predicted/real-1) > 0.15 || len(measured) > mostMeasured {
		t.Errorf("%d films predict %.2f of the real saving", len(measured), predicted/real)
	}
}
