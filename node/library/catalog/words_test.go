package catalog

import (
	"slices"
	"testing"

	"malla/node/nodetest/suite"
)

func TestWordsAreFoundHoweverFrequent(t *testing.T) {
	const docs = 5000
	r := suite.Rand(t)
	for _, oneIn := range []int{1, 2, 50} {
		var x wordIndex
		var want, wantTitled []uint32
		for doc := uint32(1); doc < docs; doc++ {
			switch {
			case r.IntN(oneIn) > 0 || doc > docs/2 && doc%1000 > 0: // the word becomes rare
				x.add(doc, "sun", "")
			case r.IntN(2) == 0:
				x.add(doc, "rain", "rain")
				want, wantTitled = append(want, doc), append(wantTitled, doc)
			default:
				x.add(doc, "", "rain")
				want = append(want, doc)
			}
		}
		found, titled := x.find([]string{"rai"}, docs)
		if got, gotTitled := slices.Collect(found.all), slices.Collect(titled.all); !slices.Equal(got, want) || !slices.Equal(gotTitled, wantTitled) {
			t.Errorf("one in %d: got %d documents and %d titles, want %d and %d", oneIn, len(got), len(gotTitled), len(want), len(wantTitled))
		}
	}
}
