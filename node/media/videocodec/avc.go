package videocodec

import (
	"bytes"
	"encoding/binary"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// MatchesColr reports whether the colr box b, if there is one, agrees with the colours in the
// bitstream.
func MatchesColr(s *ffprobe.Stream, b []byte) bool {
	if b == nil {
		return true
	}
	if len(b) != 11 || string(b[:4]) != "nclx" {
		return false
	}
	of := func(names map[int]media.Text, at int) media.Text { return names[int(binary.BigEndian.Uint16(b[at:]))] }
	return s.Primaries == of(avcPrimaries, 4) && s.Transfer == of(avcTransfers, 6) && s.Matrix == of(avcMatrices, 8) && s.Range == "tv" && b[10]>>7 == 0
}

// These tables map the common H.264 colour codes (tables E-3 to E-5) to FFmpeg's names.
var (
	avcPrimaries = map[int]media.Text{1: "bt709", 2: "unknown", 5: "bt470bg", 6: "smpte170m", 9: "bt2020"}
	avcTransfers = map[int]media.Text{1: "bt709", 2: "unknown", 6: "smpte170m", 13: "iec61966-2-1", 14: "bt2020-10", 16: "smpte2084", 18: "arib-std-b67"}
	avcMatrices  = map[int]media.Text{1: "bt709", 2: "unknown", 5: "bt470bg", 6: "smpte170m", 9: "bt2020nc"}
)

// SkimAVC reads the decoder configuration (ISO/IEC 14496-15, section 5.3.3.1).
func SkimAVC(s *ffprobe.Stream, b []byte) bool {
	if len(b) < 8 || b[0] != 1 || b[4]&3 != 3 || b[5]&31 != 1 {
		return false
	}
	film, b := nalUnit(7, b[6:])
	if len(b) == 0 || b[0] != 1 {
		return false
	}
	pictures, _ := nalUnit(8, b[1:])
	return film != nil && pictures != nil && validPPS(pictures) && readSPS(s, film)
}

// nalUnit reads a length-prefixed NAL unit of the given type, and also returns the bytes after it.
func nalUnit(kind byte, b []byte) (header *binio.Bits, rest []byte) {
	if len(b) < 4 {
		return nil, nil
	}
	size := 2 + int(binary.BigEndian.Uint16(b))
	if size < 4 || size > len(b) || b[2]&31 != kind {
		return nil, nil
	}
	return &binio.Bits{Data: unescape(b[3:size])}, b[size:]
}

// validPPS reports whether a picture parameter set refers to the track's SPS and can be decoded
// (H.264, section 7.3.2.2).
func validPPS(b *binio.Bits) bool {
	const references, finest = 32, 2 * 26
	if own, of := b.Golomb(), b.Golomb(); own != 0 || of != 0 {
		return false
	}
	b.Take(2)
	if groups, before, behind := b.Golomb(), b.Golomb(), b.Golomb(); groups != 0 || max(before, behind) >= references {
		return false
	}
	b.Take(1)
	weighted, first, second, colours := b.Take(2), b.Golomb(), b.Golomb(), b.Golomb()
	return weighted < 3 && max(first, second) <= finest && colours <= 2*12 && !b.AtEnd()
}

// unescape removes the emulation prevention bytes from a NAL unit.
func unescape(b []byte) []byte { return bytes.ReplaceAll(b, []byte{0, 0, 3}, []byte{0, 0}) }

// readSPS reads a sequence parameter set (H.264, section 7.3.2.1.1). It accepts only progressive 8-bit
// 4:2:0 video.
func readSPS(s *ffprobe.Stream, b *binio.Bits) bool {
	profile, constraints := b.Take(8), b.Take(8)
	b.Take(8) // level
	if b.Golomb() != 0 {
		return false // not the SPS that the PPS refers to
	}
	switch {
	case profile == 66 && constraints&0x40 != 0:
		s.Profile = "Constrained Baseline"
	case profile == 66:
		s.Profile = "Baseline"
	case profile == 77:
		s.Profile = "Main"
	case profile == 100:
		s.Profile = "High"
		if colours, light, colour := b.Golomb(), b.Golomb(), b.Golomb(); colours != 1 || light+colour != 0 || b.Take(2) != 0 {
			return false
		}
	default:
		return false
	}
	b.Golomb() // log2_max_frame_num_minus4
	switch b.Golomb() {
	case 0:
		b.Golomb()
	case 2:
	default:
		return false
	}
	b.Golomb() // max_num_ref_frames
	b.Take(1)
	width, height := 16*(b.Golomb()+1), 16*(b.Golomb()+1)
	if b.Take(1) == 0 { // interlaced
		return false
	}
	b.Take(1)
	if b.Take(1) == 1 {
		width -= 2 * (b.Golomb() + b.Golomb())
		height -= 2 * (b.Golomb() + b.Golomb())
	}
	if width <= 0 || height <= 0 || b.Take(1) == 1 && !readVUI(s, b) || b.AtEnd() {
		return false
	}
	s.Codec, s.PixFmt, s.Width, s.Height = "h264", "yuv420p", ffprobe.Int(int64(width)), ffprobe.Int(int64(height))
	return true
}

// readVUI reads the video usability information (H.264, section E.1.1).
func readVUI(s *ffprobe.Stream, b *binio.Bits) bool {
	const square, free = 1, 255
	if b.Take(1) == 1 {
		shape := b.Take(8)
		if shape == free {
			if width, height := b.Take(16), b.Take(16); width == height {
				shape = square
			}
		}
		if shape != square {
			return false
		}
		s.Aspect = "1:1"
	}
	if b.Take(1) == 1 { // overscan
		b.Take(1)
	}
	if b.Take(1) == 1 {
		b.Take(3)
		if b.Take(1) == 1 { // full range
			return false
		}
		s.Range = "tv"
		if b.Take(1) == 1 {
			s.Primaries, s.Transfer, s.Matrix = avcPrimaries[b.Take(8)], avcTransfers[b.Take(8)], avcMatrices[b.Take(8)]
			if s.Primaries == "" || s.Transfer == "" || s.Matrix == "" {
				return false
			}
		}
	}
	if b.Take(1) == 1 { // chroma location
		b.Golomb()
		b.Golomb()
	}
	if b.Take(1) == 1 { // timing info
		b.Take(32)
		b.Take(32)
		b.Take(1)
	}
	return b.Take(3) == 0 // HRD parameters and pic_struct
}
