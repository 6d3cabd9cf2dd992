// Package tonemaptest has HDR colours and what they must look like in SDR.
package tonemaptest

import "math"

// A Patch is a colour in numbers of a transfer for bright screens, and those that
// ordinary screens have for it.
type Patch struct {
	Name     string
	Transfer string
	HDR      [3]float64
	SDR      [3]int // of 255
}

// Patches are of BT.2408, table 1, and of BT.709 colours that were put into BT.2020.
var Patches = []Patch{
	{"black", "arib-std-b67", [3]float64{0, 0, 0}, [3]int{0, 0, 0}},
	{"grey card", "arib-std-b67", [3]float64{0.38, 0.38, 0.38}, [3]int{108, 108, 108}},
	{"white paper", "arib-std-b67", [3]float64{0.75, 0.75, 0.75}, [3]int{230, 230, 230}},
	{"glare", "arib-std-b67", [3]float64{1, 1, 1}, [3]int{255, 255, 255}},
	{"grey card in PQ", "smpte2084", [3]float64{0.38, 0.38, 0.38}, [3]int{108, 108, 108}},
	{"white paper in PQ", "smpte2084", [3]float64{0.58, 0.58, 0.58}, [3]int{230, 230, 230}},
	{"red in PQ", "smpte2084", wide([3]float64{0.2, 0, 0}), [3]int{130, 0, 0}},
	{"green in PQ", "smpte2084", wide([3]float64{0, 0.2, 0}), [3]int{0, 130, 0}},
	{"skin in PQ", "smpte2084", wide([3]float64{0.3, 0.15, 0.1}), [3]int{154, 116, 98}},
}

// wide are the numbers of PQ for BT.709 light, 1 being white paper: BT.2087, annex 1.
func wide(l [3]float64) [3]float64 {
	const white = 203 // cd/m²
	return [3]float64{
		toPQ(white * (0.6274*l[0] + 0.3293*l[1] + 0.0433*l[2])),
		toPQ(white * (0.0691*l[0] + 0.9195*l[1] + 0.0114*l[2])),
		toPQ(white * (0.0164*l[0] + 0.0880*l[1] + 0.8956*l[2])),
	}
}

// Dolby are the numbers of IPT for a patch in PQ: by XYZ to cones, whose
// lights are mixed, then by PQ.
func Dolby(p Patch) [3]float64 {
	c := [3]float64{fromPQ(p.HDR[0]), fromPQ(p.HDR[1]), fromPQ(p.HDR[2])}
	x := 0.6370*c[0] + 0.1446*c[1] + 0.1689*c[2]
	y := 0.2627*c[0] + 0.6780*c[1] + 0.0593*c[2]
	z := 0.0281*c[1] + 1.0610*c[2]
	l, m, s := 0.4002*x+0.7076*y-0.0808*z, -0.2263*x+1.1653*y+0.0457*z, 0.9182*z
	mixed := func(one float64) float64 { return toPQ(max(0, 0.94*one+0.02*(l+m+s))) }
	l, m, s = mixed(l), mixed(m), mixed(s)
	return [3]float64{0.4*l + 0.4*m + 0.2*s, 0.5 + 4.4550*l - 4.8510*m + 0.3960*s, 0.5 + 0.8056*l + 0.3572*m - 1.1628*s}
}

// The constants of PQ, from SMPTE ST 2084.
const m1, m2, c1, c2, c3, peak = 2610.0 / 16384, 2523.0 / 32, 3424.0 / 4096, 2413.0 / 128, 2392.0 / 128, 10_000

func toPQ(light float64) float64 {
	y := math.Pow(light/peak, m1)
	return math.Pow((c1+c2*y)/(1+c3*y), m2)
}

func fromPQ(signal float64) float64 {
	v := math.Pow(signal, 1/m2)
	return peak * math.Pow(max(0, v-c1)/(c2-c3*v), 1/m1)
}
