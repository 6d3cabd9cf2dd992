package tonemap

import (
	"fmt"
	"math"

	"malla/node/media"
)

// Subtitles are made for SDR. Drawn into HDR as they are, their white would be the brightest that the signal has: 10,000 cd/m²
// in PQ. It should be the reference white (BT.2408, section 2.1).

// toSignal converts linear light to values from 0 to 1 with the transfer function of c.
func toSignal(c media.Color, l light) light {
	if c.Transfer == "smpte2084" {
		return light{toPQ(l[0]), toPQ(l[1]), toPQ(l[2])}
	}

	l = l.times(1 / peakBrightness)
	if y := l.luminance(); y > 0 {
		l = l.times(math.Pow(y, 1/hlgGamma-1))
	}
	for i, e := range l {
		if e <= 1.0/12 {
			l[i] = math.Sqrt(3 * e)
		} else {
			l[i] = hlgA*math.Log(12*e-hlgB) + hlgC
		}
	}
	return l
}

// toBT2020 converts l from the BT.709 primaries (BT.2087, annex 1).
func (l light) toBT2020() light {
	return light{
		0.6274*l[0] + 0.3293*l[1] + 0.0433*l[2],
		0.0691*l[0] + 0.9195*l[1] + 0.0114*l[2],
		0.0164*l[0] + 0.0880*l[1] + 0.8956*l[2],
	}
}

// TextColor returns the colour that looks in a video with the HDR colours c as rgb does in SDR. It is meant for a filter
// that draws with the matrix of BT.601.
func TextColor(c media.Color, rgb [3]uint8) [3]uint8 {
	var l light
	for i, v := range rgb {
		l[i] = referenceWhite * math.Pow(float64(v)/255, 2.4)
	}
	v := toSignal(c, l.toBT2020())

	y := v.luminance()
	blue, red := (v[2]-y)/1.8814, (v[0]-y)/1.4746
	for i, n := range (light{y + 1.402*red, y - 0.3441*blue - 0.7141*red, y + 1.772*blue}) {
		rgb[i] = uint8(math.Round(255 * clamp(n)))
	}
	return rgb
}

// BitmapFilter returns the filter that keeps bitmap subtitles at or below the reference white of the HDR colours c. It
// only limits them, because those of an Ultra HD Blu-ray are made for HDR already.
func BitmapFilter(c media.Color) string {
	white := TextColor(c, [3]uint8{255, 255, 255})[0]
	return fmt.Sprintf(`lutrgb=r=min(val\,%[1]d):g=min(val\,%[1]d):b=min(val\,%[1]d)`, white)
}
