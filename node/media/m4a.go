package media

import (
	"encoding/binary"
	"slices"
)

// aacDescriptors reads the AAC descriptors (ISO/IEC 14496-1, section 7.2.6): 3 is the ES descriptor, 4 the
// decoder configuration, 5 the decoder-specific info. It returns the last two, or nil.
func aacDescriptors(b []byte) (decoder, specific []byte) {
	descriptor := func(kind byte, b []byte) []byte {
		if len(b) < 2 || b[0] != kind {
			return nil
		}
		size, n := 0, 1
		for ; n < min(5, len(b)); n++ {
			size = size<<7 | int(b[n]&0x7f)
			if b[n]&0x80 == 0 {
				break
			}
		}
		if n++; n > len(b) || size > len(b)-n {
			return nil
		}
		return b[n : n+size]
	}
	if b = descriptor(3, b[min(4, len(b)):]); len(b) < 3 || b[2] != 0 {
		return nil, nil
	}
	if b = descriptor(4, b[3:]); len(b) < 13 || b[0] != 0x40 {
		return nil, nil
	}
	return b, descriptor(5, b[13:])
}

// esds reads the configuration of AAC.
func (s *streamJSON) esds(b []byte) bool {
	_, b = aacDescriptors(b)
	if len(b) < 2 || b[0]>>3 != 2 {
		return false
	}
	rate, channels := int(b[0]&7<<1|b[1]>>7), b[1]>>3&15
	if rate >= len(adtsRates) || channels < 1 || channels > 2 {
		return false
	}
	// Low sample rates often use spectral band replication. Unless the configuration rules it out,
	// only the audio data shows that (ISO/IEC 14496-3, section 1.6.5.2).
	const low = 24000
	plain := len(b) >= 5 && b[1]&7 == 0 && b[2] == 0x56 && b[3] == 0xe5 && b[4]&0x80 == 0
	if len(b) > 2 && !plain || len(b) == 2 && adtsRates[rate] <= low {
		return false
	}
	s.Codec, s.Profile, s.SampleRate, s.Channels = "aac", "LC", intText(int64(adtsRates[rate])), intText(int64(channels))
	s.Layout = channelLayout(channels)
	return adtsRates[rate] > 0
}

// alac reads the configuration of ALAC (Apple Lossless Format, "Magic Cookie").
func (s *streamJSON) alac(b []byte) bool {
	if len(b) != 4+24 || b[13] < 1 || b[13] > 2 || !slices.Contains([]byte{16, 24}, b[9]) {
		return false
	}
	s.Codec, s.SampleRate, s.Channels, s.Layout = "alac", intText(int64(binary.BigEndian.Uint32(b[24:]))), intText(int64(b[13])), channelLayout(b[13])
	s.SampleFmt, s.SampleBits = "s32p", intText(int64(b[9]))
	if b[9] == 16 {
		s.SampleFmt = "s16p"
	}
	return true
}
