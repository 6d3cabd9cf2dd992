package plan

import (
	"malla/node/convert/spec"
)

// Cropping a part of the picture is worse than leaving a bar. So a bar must be pure black, and end at a
// straight edge that several frames show in the same place. The darkness of a night scene does neither.

// Bars describes the margins of one frame.
type Bars struct {
	Black spec.Margins // those of a black frame are as large as the frame
	Edge  [4]bool      // the picture begins abruptly there
	Empty bool         // the frame is black
}

// BarsOf measures a frame of brightness values in the full range.
func BarsOf(frame []byte, w, h int) (b Bars) {
	const (
		blackMean, blackPeak = 2, 32 // the highest mean and the highest pixel of a black line
		visibleMean          = 8
		edgeWidth            = 4 // lines that scaling and compression may blur
	)
	measure := func(side, first, next, lines, step, length int) {
		line := func(n int) (sum, peak int) {
			for i := range length {
				v := int(frame[first+n*next+i*step])
				sum, peak = sum+v, max(peak, v)
			}
			return sum, peak
		}
		n := 0
		for ; n < lines; n++ {
			if sum, peak := line(n); sum > blackMean*length || peak > blackPeak {
				break
			}
		}
		if b.Black[side] = n &^ 1; n+3*edgeWidth < lines {
			near, _ := line(n + edgeWidth)
			far, _ := line(n + 3*edgeWidth)
			b.Edge[side] = near >= visibleMean*length && 3*near >= 2*far // a light keeps getting brighter
		}
	}
	measure(0, 0, w, h, 1, w)
	if b.Black[0] == h {
		return Bars{Black: spec.Margins{h, h, w, w}, Empty: true}
	}
	measure(1, (h-1)*w, -w, h, 1, w)
	top, rows := b.Black[0]*w, h-b.Black[0]-b.Black[1]
	measure(2, top, 1, w, w, rows)
	measure(3, top+w-1, -1, w, w, rows)
	return b
}

// CommonBars returns the bars that all frames have.
func CommonBars(frames []Bars) (common spec.Margins) {
	const jitter = 2 // pixels
	for side := range common {
		least, edges, lit := 0, 0, 0
		for i, b := range frames {
			if i == 0 || b.Black[side] < least {
				least = b.Black[side]
			}
		}
		for _, b := range frames {
			if !b.Empty {
				lit++
			}
			if b.Edge[side] && b.Black[side] <= least+jitter {
				edges++
			}
		}
		if edges >= max(1, min(2, lit)) {
			common[side] = least
		}
	}
	return common
}
