package ladder

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/bits"
	"strings"
)

// codecString derives a stream's name in CODECS from its initialization section: by ISO/IEC 14496-15, annex E, and by the
// bindings of AV1 and VP9 to MP4. It leaves out the fields that are optional.
func codecString(s *stream, init []byte) string {
	config := func(box string) []byte {
		_, content, _ := bytes.Cut(init, []byte(box))
		return append(bytes.Clone(content), make([]byte, 16)...)
	}
	switch s.Codec {
	case "h264":
		return fmt.Sprintf("%s.%x", s.Tag, config("avcC")[1:4])
	case "hevc":
		c := config("hvcC")
		name := fmt.Sprintf("%s.%d.%x.%c%d", s.Tag, c[1]&31, bits.Reverse32(binary.BigEndian.Uint32(c[2:])), "LH"[c[1]>>5&1], c[12])
		for _, constraint := range bytes.TrimRight(c[6:12], "\x00") {
			name += fmt.Sprintf(".%02x", constraint)
		}
		return name
	case "av1":
		c := config("av1C")
		return fmt.Sprintf("av01.%d.%02d%c.%02d", c[1]>>5, c[1]&31, "MH"[c[2]>>7], 8+2*(c[2]>>6&1))
	case "vp9":
		c := config("vpcC")
		return fmt.Sprintf("vp09.%02d.%02d.%02d", c[4], c[5], c[6]>>4)
	case "aac":
		return map[string]string{"LC": "mp4a.40.2", "HE-AAC": "mp4a.40.5", "HE-AACv2": "mp4a.40.29"}[s.Profile]
	}
	return s.Tag
}

// namesCodec reports whether a declared name is that of [codecString], perhaps with optional fields.
func namesCodec(declared, name string) bool {
	return strings.HasPrefix(strings.ToLower(declared)+".", strings.ToLower(name)+".")
}

// isIDR reports whether a sample that the container calls a keyframe needs no earlier frame, and lets no later frame need one.
func isIDR(codec string, sample []byte) bool {
	switch codec {
	case "vp9":
		return sample[0]&0x0c == 0 // neither show_existing_frame nor frame_type, in profiles 0 to 2
	case "av1":
		return isAV1Key(sample)
	}
	for len(sample) > 4 {
		h264, hevc := sample[4]&31, sample[4]>>1&63
		if (codec == "h264" && h264 == 5) || (codec == "hevc" && (hevc == 19 || hevc == 20)) {
			return true
		}
		sample = sample[min(len(sample), 4+int(binary.BigEndian.Uint32(sample))):]
	}
	return false
}

// isAV1Key reports whether the first frame of a temporal unit is a shown key frame.
func isAV1Key(sample []byte) bool {
	const frameHeader, wholeFrame = 3, 6
	for len(sample) > 3 {
		kind, header := sample[0]>>3&15, 1+int(sample[0]>>2&1)
		size, sizeBytes := binary.Uvarint(sample[header:])
		sample = sample[header+max(0, sizeBytes):]
		if kind == frameHeader || kind == wholeFrame {
			return len(sample) > 0 && sample[0]>>4 == 1
		}
		sample = sample[min(len(sample), int(size)):]
	}
	return false
}
