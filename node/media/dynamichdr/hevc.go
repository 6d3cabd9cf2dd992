package dynamichdr

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Types of NAL units (H.265, table 7-1). The last two are Dolby's.
const (
	lastSlice     = 31
	delimiter     = 35
	endOfSequence = 36
	endOfStream   = 37
	prefixSEI     = 39
	rpuUnit       = 62
	layerUnit     = 63
)

const (
	lengthBytes = 4 // before each unit of a sample
	headerBytes = 2 // of a unit
	t35Message  = 4 // a type of SEI message
	unitEnd     = 0x80
)

// rpuStart is the header of an RPU's unit, and its prefix.
var rpuStart = []byte{rpuUnit << 1, 1, 0x19}

func typeOf(unit []byte) byte { return unit[0] >> 1 & 0x3f }

func isSlice(unit []byte) bool { return typeOf(unit) <= lastSlice }

// sizedUnits splits a sample. ok is false if something follows the units.
func sizedUnits(sample []byte) (units [][]byte, ok bool) {
	for len(sample) >= lengthBytes {
		size, rest := uint64(binary.BigEndian.Uint32(sample)), sample[lengthBytes:]
		if size > uint64(len(rest)) {
			return units, false
		}
		if size >= headerBytes {
			units = append(units, rest[:size])
		}
		sample = rest[size:]
	}
	return units, len(sample) == 0
}

// startedUnits splits a raw stream at its start codes (H.265, annex B).
func startedUnits(packet []byte) (units [][]byte) {
	for unit := range bytes.SplitSeq(packet, []byte{0, 0, 1}) {
		if len(unit) >= headerBytes {
			units = append(units, unit)
		}
	}
	return units
}

func joinUnits(units [][]byte) []byte {
	size := 0
	for _, unit := range units {
		size += lengthBytes + len(unit)
	}
	sample := make([]byte, 0, size)
	for _, unit := range units {
		sample = append(binary.BigEndian.AppendUint32(sample, uint32(len(unit))), unit...)
	}
	return sample
}

// unescape removes the bytes that keep a unit from containing a start code, and the zeros after it.
func unescape(unit []byte) []byte {
	return bytes.TrimRight(bytes.ReplaceAll(unit, []byte{0, 0, 3}, []byte{0, 0}), "\x00")
}

func escape(plain []byte) (unit []byte) {
	zeros := 0
	for _, c := range plain {
		if zeros == 2 && c <= 3 {
			unit, zeros = append(unit, 3), 0
		}
		if unit, zeros = append(unit, c), zeros+1; c != 0 {
			zeros = 0
		}
	}
	return unit
}

// dataOfUnits returns the data of a frame as it is stored.
func dataOfUnits(units [][]byte) (d Data) {
	for _, unit := range units {
		if typeOf(unit) == rpuUnit && len(unit) > len(rpuStart) {
			d.Dolby = append([]byte{}, unescape(unit[len(rpuStart):])...)
		} else if message := plusOf(unit); message != nil {
			d.Plus = message
		}
	}
	return d
}

// plusOf returns the HDR10+ in a unit, or nil.
func plusOf(unit []byte) []byte { return messageOf(unit, t35Message, plusPrefix) }

// messageOf returns the SEI message of a unit (H.265, section 7.3.5) that has a type and a prefix, or nil.
func messageOf(unit []byte, wanted int, prefix []byte) []byte {
	if typeOf(unit) != prefixSEI {
		return nil
	}
	rest := unescape(unit[headerBytes:])
	number := func() (n int) {
		for more := true; more && len(rest) > 0; rest = rest[1:] {
			n, more = n+int(rest[0]), rest[0] == 0xff
		}
		return n
	}
	for len(rest) > 1 {
		kind := number()
		size := number()
		if size > len(rest) {
			break
		}
		if kind == wanted && bytes.HasPrefix(rest[:size], prefix) {
			return rest[:size]
		}
		rest = rest[size:]
	}
	return nil
}

// unitBefore returns a unit with the temporal layer of a slice.
func unitBefore(slice []byte, kind byte, content []byte) []byte {
	return append([]byte{kind << 1, slice[1] & 7}, escape(content)...)
}

// withRPUUnit puts an RPU after the slices. Dolby requires a delimiter before them.
func withRPUUnit(sample, rpu []byte) ([]byte, error) {
	const anySlices = 0x50
	units, ok := sizedUnits(sample)
	if !ok {
		return nil, ErrSample
	}
	units = slices.DeleteFunc(units, func(unit []byte) bool { return typeOf(unit) == rpuUnit || typeOf(unit) == layerUnit })
	first := slices.IndexFunc(units, isSlice)
	if rpu == nil || first < 0 {
		return joinUnits(units), nil
	}

	if typeOf(units[0]) != delimiter {
		units = slices.Insert(units, 0, unitBefore(units[first], delimiter, []byte{anySlices}))
	}
	end := len(units)
	for typeOf(units[end-1]) == endOfSequence || typeOf(units[end-1]) == endOfStream {
		end--
	}
	return joinUnits(slices.Insert(units, end, slices.Concat(rpuStart, escape(rpu)))), nil
}

// withPlusUnit puts a message before the slices.
func withPlusUnit(sample, message []byte) ([]byte, error) {
	units, ok := sizedUnits(sample)
	if !ok {
		return nil, ErrSample
	}
	units = slices.DeleteFunc(units, func(unit []byte) bool { return plusOf(unit) != nil })
	if first := slices.IndexFunc(units, isSlice); message != nil && first >= 0 {
		size := append(bytes.Repeat([]byte{0xff}, len(message)/0xff), byte(len(message)%0xff))
		units = slices.Insert(units, first, unitBefore(units[first], prefixSEI, slices.Concat([]byte{t35Message}, size, message, []byte{unitEnd})))
	}
	return joinUnits(units), nil
}
