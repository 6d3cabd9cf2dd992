package check

import (
	"encoding/binary"
	"math"
	"slices"
)

// Audio that is encoded gets silence where its timestamps have a gap. If they are wrong, that replaces sound, and the
// length stays right. So both sides are decoded, as one channel of 32-bit floats, and compared.
const (
	SilenceRate    = 8000 // samples per second
	SilenceSeconds = 180  // from the start of a track that are compared
)

// A Hearing says how much of some audio is sound and how much is silence, in seconds.
type Hearing struct {
	Loud, Audible, Silent float64
	Silences              int // stretches of it
}

// Hear measures samples.
func Hear(samples []byte) (h Hearing) {
	const (
		block         = 0.01          // seconds
		loud, audible = 0.005, 0.0001 // peaks; a downmix or a lower loudness does not bridge them
	)
	wasSilent := false
	for part := range slices.Chunk(samples, 4*block*SilenceRate) {
		peak := 0.0
		for ; len(part) >= 4; part = part[4:] {
			peak = max(peak, math.Abs(float64(math.Float32frombits(binary.LittleEndian.Uint32(part)))))
		}
		silent := peak < audible
		switch {
		case silent:
			h.Silent += block
		case peak >= loud:
			h.Loud += block
			fallthrough
		default:
			h.Audible += block
		}
		if silent && !wasSilent {
			h.Silences++
		}
		wasSilent = silent
	}
	return h
}

// MinAddedSilence is the fewest seconds that count.
const MinAddedSilence = 0.25

// AddedSilence returns the seconds of an input's sound that are silent in the output, or 0 if they are too few to be sure.
// Silence that fills a real gap takes no sound away.
func AddedSilence(in, out Hearing) float64 {
	seconds := min(out.Silent-in.Silent, in.Loud-out.Audible)
	if seconds < MinAddedSilence {
		return 0
	}
	return seconds
}
