package tonemap

import (
	"sync"

	"malla/node/media"
)

// Dolby Vision profile 5, used by streaming services, stores colours as PQ-coded IPT (Ebner and
// Fairchild, 1998) with crosstalk between the cone responses. Decoders do not report this, and
// players that assume YCbCr show green and purple. Per-scene metadata adjusts the curves slightly.
// FFmpeg applies it only on some GPUs, so it is ignored here.

// ipt converts IPT values, each from 0 to 1, to linear light.
func ipt(v light) light {
	i, t, p := v[0], v[1]-0.5, v[2]-0.5
	l, m, s := fromPQ(clamp(i+0.0976*t+0.2052*p)), fromPQ(clamp(i-0.1139*t+0.1332*p)), fromPQ(clamp(i+0.0326*t-0.6769*p))
	const mixed = 0.02 // crosstalk from each of the other two cones
	sum := mixed * (l + m + s)
	l, m, s = (l-sum)/(1-3*mixed), (m-sum)/(1-3*mixed), (s-sum)/(1-3*mixed)
	return light{ // from cones (Hunt, Pointer and Estévez) to BT.2020
		3.0644*l - 2.1660*m + 0.1016*s,
		-0.6561*l + 1.7855*m - 0.1294*s,
		0.0174*l - 0.0473*m + 1.0299*s,
	}
}

func clamp(n float64) float64 { return min(max(n, 0), 1) }

var dolbyTable = sync.OnceValue(func() []byte {
	return table(func(v light) light { return ipt(v).toSDR() })
})

// tableOf returns the lookup table for [Filter].
func tableOf(c media.Color) []byte {
	if c.Dolby() {
		return dolbyTable()
	}
	return toneTables[c.Transfer]()
}
