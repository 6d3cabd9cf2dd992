package plan

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
)

func planAtRate(fps float64, o spec.Options) Plan {
	info, _ := plantest.Feature720(1)
	info.Streams[0].FPS = fps
	return New(spectest.To("mkv", o), info)
}

func TestCeilingOfTheFrameRateOnlyLowers(t *testing.T) {
	for _, row := range []struct{ has, most, want float64 }{
		{23.976, 30, 0}, {30, 30, 0}, {30.02, 30, 0}, {59.94, 30, 29.97}, {50, 30, 25}, {60, 30, 30},
		{120, 50, 40}, {30, 25, 25}, {30, 29.97, 29.97}, {47.3, 30, 30},
	} {
		if got := planAtRate(row.has, spec.Options{MaxFPS: row.most}).Video.FPS; math.Abs(got-row.want) > 0.001 {
			t.Errorf("%+v: got %v", row, got)
		}
	}
}

func TestCeilingOfALevelRefusesWhatItCannotHold(t *testing.T) {
	for _, row := range []struct {
		fps  float64
		o    spec.Options
		want string
	}{
		{30, spec.Options{Level: "3.1"}, "<nil>"},
		{60, spec.Options{Level: "3.1"}, "choose 3.2"},
		{60, spec.Options{Level: "3.1", MaxFPS: 30}, "<nil>"},
		{30, spec.Options{Level: "3.1", VideoBitrate: 30_000_000}, "choose 4.1"},
		{30, spec.Options{Level: "3.1", EncoderParams: "ref=6"}, "ref can be at most 5"},
		{30, spec.Options{Level: "3.0", VideoCodec: spec.X265.Name}, "choose 3.1"},
	} {
		if got := fmt.Sprint(planAtRate(row.fps, row.o).Check()); !strings.Contains(got, row.want) {
			t.Errorf("%+v: got %s", row, got)
		}
	}
}

func TestCeilingStopsTheSearchAtTheBestCRF(t *testing.T) {
	p := planAtRate(25, spec.Options{VideoCodec: spec.SVTAV1.Name, TargetSSIM: 0.99, MaxBitrate: 100_000})
	if crf, settled := p.Sampler().NextCRF([]Measurement{{CRF: 30, SSIM: 0.95}, {CRF: 8, SSIM: 0.93}}); crf != 30 || !settled {
		t.Errorf("got the CRF %v, %v, want the one with the higher score", crf, settled)
	}
}
