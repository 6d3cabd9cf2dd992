package mp4

import (
	"encoding/binary"
	"slices"

	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
	"malla/node/media/mpegaudio"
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
		n++
		if n > len(b) || size > len(b)-n {
			return nil
		}
		return b[n : n+size]
	}
	b = descriptor(3, b[min(4, len(b)):])
	if len(b) < 3 || b[2] != 0 {
		return nil, nil
	}
	b = descriptor(4, b[3:])
	if len(b) < 13 || b[0] != 0x40 {
		return nil, nil
	}
	return b, descriptor(5, b[13:])
}

// readESDS reads the configuration of AAC.
func readESDS(s *ffprobe.Stream, b []byte) bool {
	_, b = aacDescriptors(b)
	if len(b) < 2 || b[0]>>3 != 2 {
		return false
	}
	rate, channels := int(b[0]&7<<1|b[1]>>7), b[1]>>3&15
	if rate >= len(mpegaudio.AACRates) || channels < 1 || channels > 2 {
		return false
	}
	// Low sample rates often use spectral band replication. Unless the configuration rules it out,
	// only the audio data shows that (ISO/IEC 14496-3, section 1.6.5.2).
	const low = 24000
	plain := len(b) >= 5 && b[1]&7 == 0 && b[2] == 0x56 && b[3] == 0xe5 && b[4]&0x80 == 0
	if len(b) > 2 && !plain || len(b) == 2 && mpegaudio.AACRates[rate] <= low {
		return false
	}
	s.Codec, s.Profile, s.SampleRate, s.Channels = "aac", "LC", ffprobe.Int(int64(mpegaudio.AACRates[rate])), ffprobe.Int(int64(channels))
	s.Layout = ffprobe.ChannelLayout(channels)
	return mpegaudio.AACRates[rate] > 0
}

// readALAC reads the configuration of ALAC (Apple Lossless Format, "Magic Cookie").
func readALAC(s *ffprobe.Stream, b []byte) bool {
	if len(b) != 4+24 || b[13] < 1 || b[13] > 2 || !slices.Contains([]byte{16, 24}, b[9]) {
		return false
	}
	s.Codec, s.SampleRate = "alac", ffprobe.Int(int64(binary.BigEndian.Uint32(b[24:])))
	s.Channels, s.Layout = ffprobe.Int(int64(b[13])), ffprobe.ChannelLayout(b[13])
	s.SampleFmt, s.SampleBits = "s32p", ffprobe.Int(int64(b[9]))
	if b[9] == 16 {
		s.SampleFmt = "s16p"
	}
	return true
}

// HasSurroundBelow reports whether an AAC track has more than two channels, and fewer bits per second than limit.
func HasSurroundBelow(r *binio.Reader, limit uint32) bool {
	const beforeEntries, beforeBoxes = 8, 28 // bytes in stsd and in mp4a
	moov := findOnly(r, box{to: r.Size}, "moov")
	parts, _ := boxesIn(r, moov.from, moov.to)
	for _, a := range parts {
		a = findOnly(r, a, "mdia", "minf", "stbl", "stsd")
		a = findOnly(r, box{from: a.from + beforeEntries, to: a.to}, "mp4a")
		a = findOnly(r, box{from: a.from + beforeBoxes, to: a.to}, "esds")
		decoder, specific := aacDescriptors(r.ReadUpTo(a.from, int(min(256, a.to-a.from))))
		if len(specific) >= 2 && specific[1]>>3&15 > 2 && binary.BigEndian.Uint32(decoder[9:]) < limit {
			return true
		}
	}
	return false
}
