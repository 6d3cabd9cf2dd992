package videocodec

import (
	"slices"

	"malla/node/media/internal/binio"
)

// AVCParameterSets returns the sequence and picture parameter sets in the content of an avcC box.
func AVCParameterSets(config []byte) [][]byte {
	const fixed = 6
	if len(config) < fixed {
		return nil
	}
	sequence, rest := sizedUnits(config[fixed:], int(config[fixed-1]&31))
	if len(rest) == 0 {
		return sequence
	}
	pictures, _ := sizedUnits(rest[1:], int(rest[0]))
	return append(sequence, pictures...)
}

// HEVCParameterSets returns the video, sequence and picture parameter sets in the content of an hvcC box.
func HEVCParameterSets(config []byte) [][]byte {
	const fixed = 23
	byType := map[byte][][]byte{}
	for rest := config[min(fixed, len(config)):]; len(rest) >= 3; {
		kind := rest[0] & 0x3f
		var units [][]byte
		units, rest = sizedUnits(rest[3:], int(binio.Uint(rest[1:3])))
		if byType[kind] == nil {
			byType[kind] = units
		}
	}
	return slices.Concat(byType[h265VPS], byType[h265SPS], byType[h265PPS])
}

// sizedUnits splits off up to n NAL units as they are stored. Each follows its length in two bytes.
func sizedUnits(b []byte, n int) (units [][]byte, rest []byte) {
	for len(units) < n && len(b) >= 2 {
		end := min(len(b), 2+int(binio.Uint(b[:2])))
		units, b = append(units, b[2:end]), b[end:]
	}
	return units, b
}
