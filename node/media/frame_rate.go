package media

import (
	"math"
	"slices"
)

// Matroska counts milliseconds, so the frames of a video with 60 per second last 16 or 17 of them. Their rate is constant all the same.

// FrameRates returns the exact rates that a declared one may stand for, the nearest first.
func FrameRates(fps float64) (rates []Rational) {
	if !(fps >= 1 && fps < 1e4) {
		return nil
	}
	whole := int64(math.Round(fps))
	rates = []Rational{{whole, 1}, {1000 * whole, 1001}}
	off := func(r Rational) float64 { return math.Abs(r.Float() - fps) }
	if off(rates[1]) < off(rates[0]) {
		slices.Reverse(rates)
	}
	if off(rates[0]) > 0.0005*fps {
		rates = slices.Insert(rates, 0, Rational{int64(math.Round(1000 * fps)), 1000})
	}
	return rates
}

// FitsRate reports whether ascending times are those of frames at a constant rate, rounded to milliseconds. Frames may be missing.
func FitsRate(times []int64, base, rate Rational) bool {
	const rounding = 0.00105 // seconds, of a frame and of the first
	last := -1.0
	for _, at := range times {
		frames := float64(at-times[0]) * base.Float() * rate.Float()
		slot := math.Round(frames)
		if slot <= last || math.Abs(frames-slot) > min(0.25, rounding*rate.Float()) {
			return false
		}
		last = slot
	}
	return len(times) > 0
}
