package tonemap

import (
	"math"
	"testing"
)

func TestBrightnessRises(t *testing.T) {
	for transfer := range lights {
		last := -1.0
		for i := range 1001 {
			v := float64(i) / 1000
			c := transferToSDR(transfer, light{v, v, v})
			if c[0] < last-1e-5 || c[0] > 1 || math.Abs(c[0]-c[1]) > 1e-4 || math.Abs(c[0]-c[2]) > 1e-4 {
				t.Fatalf("%s: grey of %.3f is %v after %.4f", transfer, v, c, last)
			}
			last = c[0]
		}
	}
}
