package previews

import (
	"image"
	"math"
)

// poster returns the image that represents a file: its cover, or else its most detailed scene. It
// returns nil if there is neither.
func poster(seen Decoded) *image.YCbCr {
	if seen.Cover != nil {
		return seen.Cover
	}
	var best *image.YCbCr
	most := math.Inf(-1)
	for i, s := range seen.Scenes {
		if t := entropy(s) * sceneWeight(i, len(seen.Scenes)); t > most {
			best, most = s, t
		}
	}
	return best
}

// sceneWeight weights scene i by its position in the video: the start tends to show logos, and the end
// credits and spoilers.
func sceneWeight(i, all int) float64 {
	switch at := (float64(i) + 0.5) / float64(all); {
	case i == 0:
		return 0.5
	case at < 0.08 || at > 0.85:
		return 0.8
	case at > 0.6:
		return 0.95
	}
	return 1
}

// entropy returns the entropy of an image's brightness in bits, as a measure of detail. It is low for
// black or white frames, fades, and white text on black.
func entropy(p *image.YCbCr) float64 {
	const shades = 64
	var counts [shades]int
	for _, y := range p.Y {
		counts[int(y)*shades/256]++
	}
	bits := 0.0
	for _, n := range counts {
		if n > 0 {
			share := float64(n) / float64(len(p.Y))
			bits -= share * math.Log2(share)
		}
	}
	return bits
}

// shrink scales p down so that its longer side has at most the given number of pixels.
func shrink(p *image.YCbCr, most int) *image.YCbCr {
	size := p.Rect.Size()
	longer := max(size.X, size.Y)
	if longer <= most {
		return p
	}
	even := func(n int) int { return max(2, (n*most+longer)/(2*longer)*2) }
	out := image.NewYCbCr(image.Rect(0, 0, even(size.X), even(size.Y)), image.YCbCrSubsampleRatio420)
	to := out.Rect.Size()
	scale(plane{out.Y, out.YStride, to}, plane{p.Y, p.YStride, size})
	scale(plane{out.Cb, out.CStride, to.Div(2)}, plane{p.Cb, p.CStride, size.Div(2)})
	scale(plane{out.Cr, out.CStride, to.Div(2)}, plane{p.Cr, p.CStride, size.Div(2)})
	return out
}

// A plane is one of the three channels of a YCbCr image.
type plane struct {
	points []uint8
	stride int
	size   image.Point
}

// scale scales a plane down. Each pixel is the mean of the area that it covers.
func scale(to, from plane) {
	across, down := areas(to.size.X, from.size.X), areas(to.size.Y, from.size.Y)
	for y, rows := range down {
		for x, columns := range across {
			sum, all := 0.0, 0.0
			for i, h := range rows.shares {
				line := from.points[(rows.first+i)*from.stride+columns.first:]
				for k, w := range columns.shares {
					sum += h * w * float64(line[k])
					all += h * w
				}
			}
			to.points[y*to.stride+x] = uint8(sum/all + 0.5)
		}
	}
}

// An area lists the source pixels that one destination pixel covers along one axis, and the share
// of each.
type area struct {
	first  int
	shares []float64
}

func areas(to, from int) []area {
	all := make([]area, to)
	for i := range all {
		begin, end := float64(i)*float64(from)/float64(to), float64(i+1)*float64(from)/float64(to)
		all[i].first = int(begin)
		for n := int(begin); n < from && float64(n) < end-1e-9; n++ {
			all[i].shares = append(all[i].shares, min(end, float64(n+1))-max(begin, float64(n)))
		}
	}
	return all
}
