package catalog

import (
	"cmp"
	"slices"
	"testing"

	"malla/node/nodetest/suite"
)

func TestSmallestEqualsAFullSort(t *testing.T) {
	r := suite.Rand(t)
	for size := range 40 {
		for _, n := range []int{0, 1, 3, size, size + 1} {
			all := r.Perm(size)
			want := slices.Sorted(slices.Values(all))[:min(n, size)]
			if got := Smallest(all, n, cmp.Compare); !slices.Equal(got, want) {
				t.Errorf("%d of %d: got %v, want %v", n, size, got, want)
			}
		}
	}
}
