package xiph

import (
	"encoding/binary"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// SkimFLAC reads the metadata blocks before the audio (RFC 9639, section 8).
func SkimFLAC(r *binio.Reader) (h ffprobe.Header, ok bool) {
	if b := r.Read(0, 4); string(b) != "fLaC" { // after an ID3 tag, for example
		return h, false
	}
	var words vorbisComment
	var info flacInfo
	at := int64(4)
	for last, first := false, true; !last; first = false {
		b := r.Read(at, 4)
		if b == nil || r.Err != nil {
			return h, false
		}
		at += 4
		size := int64(b[1])<<16 | int64(b[2])<<8 | int64(b[3])
		last = b[0]&0x80 != 0
		switch kind := b[0] & 0x7f; {
		case (kind == 0) != first:
			return h, false
		case kind == 0:
			info, ok = readStreamInfo(r.Read(at, int(size)))
		case kind == 4 && words.labels.Order == nil:
			covers := words.covers
			words, ok = readComment(r, at, size)
			words.covers = append(covers, words.covers...)
		case kind == 6:
			ok = words.picture(r, at, size)
		default: // padding, seek table, application data; a cue sheet means chapters
			ok = kind != 4 && kind != 5
		}
		if !ok {
			return h, false
		}
		at += size
	}
	if !info.matchesFrame(r.ReadUpTo(at, 16)) {
		return h, false
	}
	h = ffprobe.Header{TimeBase: media.Rational{Num: 1, Den: int64(info.rate)}, Length: info.samples, Covers: words.covers}
	h.Audio = ffprobe.Stream{
		Codec:      "flac",
		SampleRate: ffprobe.Int(int64(info.rate)),
		Channels:   ffprobe.Int(int64(info.channels)),
		SampleFmt:  "s32",
		SampleBits: ffprobe.Int(int64(info.bits)),
		Layout:     ffprobe.ChannelLayout(info.channels),
	}
	if info.bits <= 16 {
		h.Audio.SampleFmt = "s16"
	}
	h.Tags, ok = words.labels.Kept(vorbisNames)
	return h, ok
}

// A flacInfo is the STREAMINFO block, which starts every FLAC file.
type flacInfo struct {
	rate, channels, bits int
	samples              int64
}

func readStreamInfo(b []byte) (i flacInfo, ok bool) {
	if len(b) != 34 {
		return i, false
	}
	all := binary.BigEndian.Uint64(b[10:])
	i = flacInfo{int(all >> 44), int(all>>41&7) + 1, int(all>>36&31) + 1, int64(all & (1<<36 - 1))}
	return i, i.rate > 0 && i.channels <= 2 && i.bits >= 8 && i.bits <= 24 && i.samples > 0
}

var (
	// flacRates and flacBits decode the sample rate and bit depth in a frame header (RFC 9639,
	// sections 9.1.2 and 9.1.4), unless it refers to STREAMINFO.
	flacRates = [16]int{1: 88200, 2: 176400, 3: 192000, 4: 8000, 5: 16000, 6: 22050, 7: 24000, 8: 32000, 9: 44100, 10: 48000, 11: 96000}
	flacBits  = [8]int{1: 8, 2: 12, 4: 16, 5: 20, 6: 24}
)

// matchesFrame reports whether b is a first frame that matches i.
func (i flacInfo) matchesFrame(b []byte) bool {
	if len(b) < 16 || b[0] != 0xff || b[1]&0xfe != 0xf8 || b[3]&1 != 0 || b[4] != 0 {
		return false
	}
	block, rate, channels, depth := b[2]>>4, b[2]&15, b[3]>>4, b[3]>>1&7
	n := 5
	switch block {
	case 0:
		return false
	case 6:
		n++
	case 7:
		n += 2
	}
	switch rate {
	case 0:
	case 12:
		n++
	case 13, 14:
		n += 2
	default:
		if flacRates[rate] != i.rate {
			return false
		}
	}
	if depth != 0 && flacBits[depth] != i.bits || (i.channels == 1) != (channels == 0) || channels > 10 || channels > 1 && channels < 8 {
		return false
	}
	return flacSum(b[:n]) == b[n]
}

// flacSum returns the checksum of a frame header (RFC 9639, section 9.1.8).
func flacSum(b []byte) (sum byte) {
	for _, c := range b {
		sum ^= c
		for range 8 {
			sum = sum<<1 ^ 7*(sum>>7)
		}
	}
	return sum
}
