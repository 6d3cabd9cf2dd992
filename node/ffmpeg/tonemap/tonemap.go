// Package tonemap has the filters and lookup tables that convert HDR video to SDR.
package tonemap

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"sync"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// HDR video encodes brightness with PQ or HLG (ITU-R BT.2100) and uses the BT.2020 primaries.
// Players without HDR support show it grey and pale, so 8-bit output is tone mapped to BT.709. This
// uses a lookup table, which every FFmpeg applies in the same way. Some builds lack zscale, and
// segments encoded by different builds must look alike.

// A light is an RGB triple.
type light [3]float64

const (
	referenceWhite = 203.0  // cd/m², HDR reference white: BT.2408, section 2.1
	peakBrightness = 1000.0 // cd/m², typical HDR peak brightness
)

// lights maps ffmpeg's name of a transfer function to its conversion to linear light in cd/m².
var lights = map[string]func(light) light{
	"smpte2084":    pq,
	"arib-std-b67": hlg,
}

// Constants of PQ: BT.2100, table 4.
const (
	pqM1 = 2610.0 / 16384
	pqM2 = 2523.0 / 4096 * 128
	pqC1 = 3424.0 / 4096
	pqC2 = 2413.0 / 4096 * 32
	pqC3 = 2392.0 / 4096 * 32
	pqL  = 10_000.0 // cd/m²
)

func fromPQ(v float64) float64 {
	e := math.Pow(v, 1/pqM2)
	return pqL * math.Pow(max(e-pqC1, 0)/(pqC2-pqC3*e), 1/pqM1)
}

func toPQ(l float64) float64 {
	y := math.Pow(l/pqL, pqM1)
	return math.Pow((pqC1+pqC2*y)/(1+pqC3*y), pqM2)
}

func pq(v light) light { return light{fromPQ(v[0]), fromPQ(v[1]), fromPQ(v[2])} }

// Constants of HLG: BT.2100, table 5.
const hlgA, hlgB, hlgC, hlgGamma = 0.17883277, 0.28466892, 0.55991073, 1.2

// hlg converts HLG to linear light for a display that peaks at [peakBrightness]: BT.2100, table 5.
func hlg(v light) light {
	for i, e := range v {
		if e <= 0.5 {
			v[i] = e * e / 3
		} else {
			v[i] = (math.Exp((e-hlgC)/hlgA) + hlgB) / 12
		}
	}
	return v.times(peakBrightness * math.Pow(v.luminance(), hlgGamma-1))
}

// luminance weighs the BT.2020 primaries.
func (l light) luminance() float64 { return 0.2627*l[0] + 0.6780*l[1] + 0.0593*l[2] }

func (l light) times(f float64) light { return light{l[0] * f, l[1] * f, l[2] * f} }

// toBT709 converts l to the BT.709 primaries (BT.2087, annex 2) and clips colours outside that
// gamut.
func (l light) toBT709() light {
	return light{
		max(0, 1.660491*l[0]-0.587641*l[1]-0.072850*l[2]),
		max(0, -0.124550*l[0]+1.132900*l[1]-0.008349*l[2]),
		max(0, -0.018151*l[0]-0.100579*l[1]+1.118730*l[2]),
	}
}

// compressHighlights compresses brightness up to [peakBrightness] into the range up to [referenceWhite]. Values below a knee are
// unchanged (BT.2390, section 5.4.1).
func compressHighlights(l float64) float64 {
	top := toPQ(peakBrightness)
	e, most := min(toPQ(l)/top, 1), toPQ(referenceWhite)/top
	knee := 1.5*most - 0.5
	if e <= knee {
		return l
	}
	t := (e - knee) / (1 - knee)
	t2, t3 := t*t, t*t*t
	e = (2*t3-3*t2+1)*knee + (t3-2*t2+t)*(1-knee) + (-2*t3+3*t2)*most
	return fromPQ(e * top)
}

// transferToSDR converts values with the given transfer function to BT.709 values from 0 to 1.
func transferToSDR(transfer string, v light) light { return lights[transfer](v).toSDR() }

// toSDR converts linear light to BT.709 values from 0 to 1. All channels are scaled like the
// brightest one, which preserves the hue.
func (l light) toSDR() light {
	l = l.toBT709()
	if brightest := max(l[0], l[1], l[2]); brightest > 0 {
		l = l.times(compressHighlights(brightest) / brightest / referenceWhite)
	}
	for i := range l {
		l[i] = math.Pow(min(l[i], 1), 1/2.4) // BT.1886
	}
	return l
}

// toneSteps is the size of the lookup table along each axis.
const toneSteps = 33

// toneTable builds the lookup table for a transfer function.
func toneTable(transfer string) []byte {
	return table(func(v light) light { return transferToSDR(transfer, v) })
}

// table builds a lookup table for the lut3d filter (Adobe Cube LUT 1.0). Red changes fastest.
func table(become func(light) light) []byte {
	var b bytes.Buffer
	b.WriteString("LUT_3D_SIZE " + strconv.Itoa(toneSteps) + "\n")
	for i := range toneSteps * toneSteps * toneSteps {
		at := func(n int) float64 { return float64(n%toneSteps) / (toneSteps - 1) }
		c := become(light{at(i), at(i / toneSteps), at(i / toneSteps / toneSteps)})
		line := b.AvailableBuffer()
		for _, n := range c {
			line = append(strconv.AppendFloat(line, n, 'f', 5, 64), ' ')
		}
		b.Write(append(line, '\n'))
	}
	return b.Bytes()
}

// toneFile is the name of the lookup table in a child's working directory.
const toneFile = "tone.cube"

// Filter returns the filters that apply the lookup table. The string continues the options of a
// preceding scale filter, and ends in another scale filter to which options may be appended.
func Filter(c media.Color) string {
	if c.Dolby() {
		// Look up the raw planes: no other filter understands them.
		return ":out_range=pc,format=yuv444p16le," + ffmpeg.AsRGB + ",lut3d=file=" + toneFile + ":interp=tetrahedral,scale=out_color_matrix=bt709"
	}
	matrix := "bt2020"
	if c.Matrix == "bt709" {
		matrix = c.Matrix
	}
	return ":in_color_matrix=" + matrix + ",format=gbrp16le,lut3d=file=" + toneFile + ":interp=tetrahedral,scale=out_color_matrix=bt709"
}

// Tags tags the tone mapped frames as BT.709.
const Tags = ",setparams=range=tv:color_primaries=bt709:color_trc=bt709:colorspace=bt709"

// toneTables builds each table on first use.
var toneTables = map[string]func() []byte{
	"smpte2084":    sync.OnceValue(func() []byte { return toneTable("smpte2084") }),
	"arib-std-b67": sync.OnceValue(func() []byte { return toneTable("arib-std-b67") }),
}

// WriteTable puts the lookup table for [Filter] into FFmpeg's working directory.
func WriteTable(dir string, c media.Color) error {
	if err := os.WriteFile(filepath.Join(dir, toneFile), tableOf(c), 0o600); err != nil {
		return fmt.Errorf("colour lookup table: %w", err)
	}
	return nil
}
