package jellyfin

import (
	"slices"
	"testing"

	"malla/node/nodetest/suite"
)

func TestOrderOfTheLeadingValuesIsThatOfAFullSort(t *testing.T) {
	r := suite.Rand(t)
	for size := range 40 {
		for _, n := range []int{0, 1, 3, size, size + 1} {
			var all []ranked[int]
			var want []int
			for i, value := range r.Perm(size) {
				all, want = append(all, ranked[int]{sortKey{int64(value / 4), int64(value)}, value}), append(want, i)
			}
			if got, want := leading(all, n), want[:min(n, size)]; !slices.Equal(got, want) {
				t.Errorf("%d of %d: got %v, want %v", n, size, got, want)
			}
		}
	}
}
