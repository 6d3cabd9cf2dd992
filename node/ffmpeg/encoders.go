package ffmpeg

import "slices"

// anyHardware returns the pseudo encoder name that stands for any working hardware encoder of a
// codec.
func anyHardware(codec string) string { return codec + "_" + hardware }

// EncoderBits packs encoder names into a bit set for gossip. Encoders that malla does not use are
// ignored.
func EncoderBits(names []string) uint64 {
	var bits uint64
	for _, name := range names {
		if i := slices.Index(encoderTable, name); i >= 0 {
			bits |= 1 << i
		}
	}
	return bits
}

// NeedBits returns the encoder bits that the conversion needs. A node can run it if need&have ==
// need.
func (s Conversion) NeedBits() uint64 { return EncoderBits(s.needs()) }

// Encoders returns the software encoders of this node's ffmpeg that malla uses, and the hardware
// encoders that were found to work.
func (r *Runner) Encoders() []string {
	var names []string
	for _, name := range encoderTable {
		if _, chip := hardwareNamed(name); !chip && r.tools.Has(name) {
			names = append(names, name)
		}
	}
	for _, h := range r.working() {
		if family := anyHardware(h.codec); !slices.Contains(names, family) {
			names = append(names, family)
		}
		names = append(names, h.name)
	}
	return names
}
