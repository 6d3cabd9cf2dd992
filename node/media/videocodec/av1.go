package videocodec

import (
	"bytes"
	"encoding/binary"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// AV1Header returns the whole sequence header of a keyframe, since a track may have only one. The copy in the
// container does not always match it.
func AV1Header(packet []byte) []byte {
	_, header := findAV1Header(packet)
	return header
}

// ReplaceAV1Header returns the patch that puts another sequence header into a list of OBUs, of which only the start is needed.
// ok is false if they have none.
func ReplaceAV1Header(obus, header []byte) (p media.Patch, ok bool) {
	at, old := findAV1Header(obus)
	return media.Patch{Span: at, Data: append(binary.AppendUvarint(nil, uint64(len(header))), header...)}, old != nil
}

// findAV1Header returns the first sequence header, and where it is together with its size (AV1, section 5.3).
func findAV1Header(obus []byte) (at media.Span, header []byte) {
	const sequenceHeader = 1
	for rest := obus; len(rest) > 2; {
		head := 1 + int(rest[0]>>2&1)
		size, n := binary.Uvarint(rest[head:])
		if n <= 0 || size > uint64(len(rest)-head-n) {
			break
		}
		if rest[0]>>3&0xf == sequenceHeader {
			from := int64(len(obus) - len(rest) + head)
			return media.Span{From: from, To: from + int64(n) + int64(size)}, rest[head+n:][:size]
		}
		rest = rest[head+n:][size:]
	}
	return media.Span{}, nil
}

// WithoutDisplayDelay returns an AV1 sequence header without its initial display delay (AV1, section 5.5.1). That is a hint for
// buffering, which SVT-AV1 4 writes and older versions do not. A header that is damaged or has timing information stays as it is.
func WithoutDisplayDelay(header []byte) []byte {
	const reduced, timing, delay = 0b100, 0b010, 0b001
	const highestWithoutTier = 7
	if len(header) == 0 || header[0]>>1&(reduced|timing|delay) != delay {
		return header
	}

	in := &binio.Bits{Data: header}
	var bits []byte // one in each
	keep := func(n int) (value int) {
		for range n {
			bit := in.Take(1)
			bits, value = append(bits, byte(bit)), value<<1|bit
		}
		return value
	}
	keep(6)
	in.Take(1)
	bits = append(bits, 0)
	for range keep(5) + 1 { // operating points
		keep(12)
		if level := keep(5); level > highestWithoutTier {
			keep(1)
		}
		in.Take(4 * in.Take(1))
	}
	rest := len(bits)
	keep(8*len(header) - in.At)
	if !slices.Contains(bits[rest:], 1) { // the bit that ends every header
		return header
	}

	var out []byte
	for i, bit := range bits[:bytes.LastIndexByte(bits, 1)+1] {
		if i%8 == 0 {
			out = append(out, 0)
		}
		out[i/8] |= bit << (7 - i%8)
	}
	return out
}
