package media

import (
	"encoding/binary"
	"slices"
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
	return slices.Concat(sps[1:2], avcDecodingBits(sps[1], &bitReader{data: sps[4:]}), rest)
}

// avcDecodingBits reads a sequence parameter set from after the level up to the VUI (H.264, section 7.3.2.1.1).
func avcDecodingBits(profile byte, b *bitReader) []byte {
	const high = 100
	b.skipGolombs(1)
	if profile >= high {
		if b.golomb() == 3 {
			b.take(1)
		}
		b.skipGolombs(2)
		if b.take(2)&1 != 0 { // scaling lists
			return b.data
		}
	}
	b.skipGolombs(1)
	switch b.golomb() { // how pictures are counted
	case 0:
		b.skipGolombs(1)
	case 1:
		return b.data
	}
	b.skipGolombs(1)
	b.take(1)
	b.skipGolombs(2)
	b.take(2 - b.take(1))        // fields
	b.skipGolombs(4 * b.take(1)) // cropping
	return b.taken()
}

// HEVCHeader takes the content of an hvcC box (ISO/IEC 14496-15, section 8.3.3).
func HEVCHeader(config []byte) (header []byte) {
	const fixed, sps, pps = 23, 33, 34
	for rest := config[min(fixed, len(config)):]; len(rest) >= 3; {
		kind, count := rest[0]&0x3f, bigEndian(rest[1:3])
		for rest = rest[3:]; count > 0 && len(rest) > 0; count-- {
			var unit []byte
			switch unit, rest = sizedUnit(rest); kind {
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
	b := &bitReader{data: sps[afterLevel:]}
	b.skipGolombs(1)
	if b.golomb() == 3 {
		b.take(1)
	}
	b.skipGolombs(2)
	b.skipGolombs(4*b.take(1) + 3) // cropping, bit depths, picture count
	b.take(1)
	b.skipGolombs(3 + 6) // buffers, block sizes
	const scalingListsOrPCM = 0b1001
	tools, shortTermSets, longTermSets := b.take(4), b.golomb(), b.take(1)
	if tools&scalingListsOrPCM != 0 || shortTermSets+longTermSets != 0 {
		return b.data
	}
	b.take(2)
	return b.taken()
}

// AV1Header returns the whole sequence header of a keyframe, since a track may have only one. The copy in the
// container does not always match it.
func AV1Header(packet []byte) []byte {
	const sequenceHeader = 1
	for len(packet) > 2 {
		head := 1 + int(packet[0]>>2&1)
		size, n := binary.Uvarint(packet[head:])
		if n <= 0 || size > uint64(len(packet)-head-n) {
			break
		}
		if packet[0]>>3&0xf == sequenceHeader {
			return packet[head+n:][:size]
		}
		packet = packet[head+n:][size:]
	}
	return nil
}

// sizedUnit is like [sizedUnits] for one unit, and removes its emulation prevention bytes.
func sizedUnit(b []byte) (unit, rest []byte) {
	units, rest := sizedUnits(b, 1)
	if len(units) == 0 {
		return nil, nil
	}
	return unescape(units[0]), rest
}
