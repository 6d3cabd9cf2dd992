package videocodec

import (
	"bytes"

	"malla/node/media/internal/binio"
)

var (
	hdr10PlusSignature = []byte("\xb5\x00\x3c\x00\x01\x04") // SMPTE ST 2094-40

	// packingSignatures holds the start of an SEI unit with a frame packing arrangement, by codec.
	packingSignatures = map[string]string{"h264": "\x06\x2d", "hevc": "\x4e\x01\x2d"}
)

// packingModes holds the modes with the left and the right eye first, by frame packing type.
var packingModes = map[int][2]string{0: {"checkerboard_lr", "checkerboard_rl"}, 1: {"col_interleaved_lr", "col_interleaved_rl"},
	2: {"row_interleaved_lr", "row_interleaved_rl"}, 3: {"left_right", "right_left"}, 4: {"top_bottom", "bottom_top"}, 5: {"block_lr", "block_rl"}}

// FramePacking returns the 3D layout in the first frame packing arrangement (H.264, section
// D.1.26). The signature is short, so the start, size and end of the unit must be right too.
func FramePacking(b []byte, codec string) string {
	const shortest, longest, unitEnd = 4, 16, 0x80
	signature := []byte(packingSignatures[codec])
	if len(signature) == 0 {
		return ""
	}
	for {
		before, after, found := bytes.Cut(b, signature)
		if !found {
			return ""
		}
		b = after
		if n := len(before); n < 3 || before[n-3] != 0 || before[n-2] != 0 || before[n-1] > 2*longest { // a start code or a length
			continue
		}
		unit := unescape(after[:min(len(after), 2*longest)])
		if len(unit) < 2+longest || unit[0] < shortest || unit[0] > longest || unit[1+unit[0]] != unitEnd {
			continue
		}
		r := &binio.Bits{Data: unit[1:]}
		r.Golomb()
		if cancelled, kind, _, first := r.Take(1), r.Take(7), r.Take(1), r.Take(6); cancelled == 0 && (first == 1 || first == 2) {
			return packingModes[kind][first-1]
		}
	}
}

// HasHDR10Plus reports whether video packets carry HDR10+ metadata.
func HasHDR10Plus(packets []byte) bool {
	return bytes.Contains(packets, hdr10PlusSignature)
}
