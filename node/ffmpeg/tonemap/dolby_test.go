package tonemap

import (
	"math"
	"testing"

	"malla/node/ffmpeg/tonemap/tonemaptest"
)

func TestDolbyVisionBecomesTheRightColours(t *testing.T) {
	for _, p := range tonemaptest.Patches {
		if p.Transfer != "smpte2084" {
			continue
		}
		got := ipt(tonemaptest.Dolby(p)).toSDR()
		for c, want := range p.SDR {
			if math.Abs(255*got[c]-float64(want)) > 9 {
				t.Errorf("%s is %v, want %v", p.Name, got.times(255), p.SDR)
				break
			}
		}
	}
}
