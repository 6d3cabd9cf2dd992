package videocodec

import (
	"slices"

	"malla/node/media/internal/binio"
)

// The functions of this file return the part of a codec header on which decoding depends. Segments can share
// a track only if it is equal. They leave out the level and the VUI, which follow the frame rate and the
// colour tags of each segment's input.

// AVCHeader takes the content of an avcC box (ISO/IEC 14496-15, section 5.3.3).
func AVCHeader(config []byte) []byte {
	const fixed = 6
	sps, rest := sizedUnit(config[min(fixed, len(config)):])
	if len(sps) < 4 {
		return config
	}
	return slices.Concat(sps[1:2], avcDecodingBits(sps[1], &binio.Bits{Data: sps[4:]}), rest)
}

// avcDecodingBits reads a sequence parameter set from after the level up to the VUI (H.264, section 7.3.2.1.1).
func avcDecodingBits(profile byte, b *binio.Bits) []byte {
	const high = 100
	b.SkipGolombs(1)
	if profile >= high {
		if b.Golomb() == 3 {
			b.Take(1)
		}
		b.SkipGolombs(2)
		if b.Take(2)&1 != 0 { // scaling lists
			return b.Data
		}
	}
	b.SkipGolombs(1)
	switch b.Golomb() { // how pictures are counted
	case 0:
		b.SkipGolombs(1)
	case 1:
		return b.Data
	}
	b.SkipGolombs(1)
	b.Take(1)
	b.SkipGolombs(2)
	b.Take(2 - b.Take(1))        // fields
	b.SkipGolombs(4 * b.Take(1)) // cropping
	return b.Taken()
}

// HEVCHeader takes the content of an hvcC box (ISO/IEC 14496-15, section 8.3.3).
func HEVCHeader(config []byte) (header []byte) {
	const fixed, sps, pps = 23, 33, 34
	for rest := config[min(fixed, len(config)):]; len(rest) >= 3; {
		kind, count := rest[0]&0x3f, binio.Uint(rest[1:3])
		for rest = rest[3:]; count > 0 && len(rest) > 0; count-- {
			var unit []byte
			unit, rest = sizedUnit(rest)
			switch kind {
			case sps:
				header = append(header, hevcDecodingBits(unit)...)
			case pps:
				header = append(header, unit...)
			}
		}
	}
	return header
}

// hevcDecodingBits is like [avcDecodingBits] for a whole unit (H.265, section 7.3.2.2.1).
func hevcDecodingBits(sps []byte) []byte {
	const afterLevel, subLayers = 15, 0x0e
	if len(sps) < afterLevel || sps[2]&subLayers != 0 {
		return sps
	}
	b := &binio.Bits{Data: sps[afterLevel:]}
	b.SkipGolombs(1)
	if b.Golomb() == 3 {
		b.Take(1)
	}
	b.SkipGolombs(2)
	b.SkipGolombs(4*b.Take(1) + 3) // cropping, bit depths, picture count
	b.Take(1)
	b.SkipGolombs(3 + 6) // buffers, block sizes
	const scalingListsOrPCM = 0b1001
	tools, shortTermSets, longTermSets := b.Take(4), b.Golomb(), b.Take(1)
	if tools&scalingListsOrPCM != 0 || shortTermSets+longTermSets != 0 {
		return b.Data
	}
	b.Take(2)
	return b.Taken()
}

// sizedUnit is like [sizedUnits] for one unit, and removes its emulation prevention bytes.
func sizedUnit(b []byte) (unit, rest []byte) {
	units, rest := sizedUnits(b, 1)
	if len(units) == 0 {
		return nil, nil
	}
	return unescape(units[0]), rest
}
