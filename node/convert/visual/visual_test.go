package visual

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"testing"
)

// A picture returns the brightness of a halved frame, in steps of 8-bit video.
type picture func(frame, x, y int) float64

// measure compares frames of 128×96 pixels after halving, without colour.
func measure(v Video, frames int, source, made picture, times ...float64) (score float64, frame int) {
	const width, height = 128, 96
	v.Width, v.Height = 2*width, 2*height
	m := NewMeter(v)
	for n := range frames {
		var pair []byte
		for _, p := range []picture{source, made} {
			for i := range width * height {
				pair = binary.LittleEndian.AppendUint16(pair, uint16(math.Round(steps*p(n, i%width, i/width))))
			}
		}
		m.Add(append(pair, make([]byte, m.FrameBytes()-len(pair))...))
	}
	return m.Worst(times)
}

func sky(_, x, y int) float64 { return 60 + float64(x+y)/8 }

// Standard deviations of grain after halving.
const light, heavy = 1.5, 3

func withGrain(p picture, strength float64, seed uint64) picture {
	random := rand.New(rand.NewPCG(seed, 1))
	return func(n, x, y int) float64 { return p(n, x, y) + strength*random.NormFloat64() }
}

// inCorner has a fault in a twelfth of the picture, during the second second.
func inCorner(p, fault picture) picture {
	return func(n, x, y int) float64 {
		if x < 32 && y < 32 && n >= 25 && n < 50 {
			return fault(n, x, y)
		}
		return p(n, x, y)
	}
}

func TestScoreToleratesGrainAndNoticesFaultsInAPart(t *testing.T) {
	fence := func(_, x, _ int) float64 { return 100 + 10*float64(x%2) }
	wave := func(n, x, _ int) float64 { return 100 + 30*math.Sin(float64(x+3*n)/9) }
	for name, row := range map[string]struct {
		source, made picture
		same         bool
	}{
		"other grain":        {withGrain(sky, light, 1), withGrain(sky, light, 2), true},
		"no grain":           {withGrain(sky, heavy, 1), sky, true},
		"banding":            {sky, inCorner(sky, func(n, x, y int) float64 { return 4 * math.Round(sky(n, x, y)/4) }), false},
		"banding from grain": {withGrain(sky, heavy, 1), inCorner(sky, func(n, x, y int) float64 { return 4 * math.Round(sky(n, x, y)/4) }), false},
		"blur":               {fence, inCorner(fence, func(_, _, _ int) float64 { return 105 }), false},
		"blocks in motion":   {wave, inCorner(wave, func(n, x, y int) float64 { return wave(n, x/4*4+2, y) }), false},
		"flicker":            {sky, inCorner(sky, func(n, x, y int) float64 { return sky(n, x, y) + float64(n%2*4-2) }), false},
	} {
		score, frame := measure(Video{FPS: 25}, 60, row.source, row.made)
		if (score >= Limit) != row.same || !row.same && (frame < 25 || frame > 37) {
			t.Errorf("%s: got %v from frame %d, want it to look the same: %v", name, score, frame, row.same)
		}
	}
}

func TestScoreOfEqualEmptyAndShortVideos(t *testing.T) {
	black := func(_, _, _ int) float64 { return 16 }
	if got, _ := measure(Video{}, 30, sky, sky); got != 100 {
		t.Errorf("got %v for equal videos, want 100", got)
	}
	if got, _ := measure(Video{}, 0, sky, sky); got != 0 {
		t.Errorf("got %v without frames, want 0", got)
	}
	if got, _ := measure(Video{}, 1, sky, black); got <= 0 || got > 1 {
		t.Errorf("got %v for one black frame, want little more than 0", got)
	}
}

func TestScoreCountsAFrameForAsLongAsItIsShown(t *testing.T) {
	photo := func(n, x, _ int) float64 { return 100 + float64(n%2*(x%2)*6) } // only the second frame has detail
	smeared := func(n, _, _ int) float64 { return 100 + float64(n%2*3) }
	for end, same := range map[float64]bool{0.08: true, 3: false} {
		if got, frame := measure(Video{FPS: 25}, 2, photo, smeared, 0, 0.04, end); (got >= Limit) != same || !same && frame != 1 {
			t.Errorf("got %v from frame %d if it is shown until %v, want it to look the same: %v", got, frame, end, same)
		}
	}
}

func TestScoreIsStricterWithHDR(t *testing.T) {
	brighter := func(n, x, y int) float64 { return sky(n, x, y) + 0.5 }
	sdr, _ := measure(Video{}, 30, sky, brighter)
	hlg, _ := measure(Video{Transfer: "arib-std-b67"}, 30, sky, brighter)
	pq, _ := measure(Video{Transfer: "smpte2084"}, 30, sky, brighter)
	if sdr <= hlg || hlg <= pq || sdr < Limit || pq >= Limit {
		t.Errorf("got %v for SDR, %v for HLG and %v for PQ, want them to fall below the limit", sdr, hlg, pq)
	}
}

func BenchmarkMeter(b *testing.B) {
	m := NewMeter(Video{Width: 1920, Height: 1080})
	frame := make([]byte, m.FrameBytes())
	for b.Loop() {
		m.Add(frame)
	}
}
