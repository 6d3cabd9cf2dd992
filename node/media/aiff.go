package media

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math/bits"
	"strings"
	"unicode/utf8"
)

// aiffTagNames maps chunk IDs to ffprobe's tag names.
var aiffTagNames = map[string]string{"NAME": "title", "(c) ": "copyright", "ANNO": "comment"}

// readAIFF reads the chunks around the audio data (Apple, Audio Interchange File Format 1.3, and
// its draft for compressed audio).
func readAIFF(w *fileReader) (s headerInfo, ok bool) {
	b := w.read(0, 12)
	if b == nil {
		return s, false
	}
	compressed := string(b[8:]) == "AIFC"
	end := min(w.size, 8+int64(binary.BigEndian.Uint32(b[4:])))
	s.tags = map[string]Text{} // of two equivalent tags, the last one wins
	tagged, heard := false, false
	for at := int64(12); at < end; {
		b := w.read(at, 8)
		if b == nil || w.err != nil {
			return s, false
		}
		kind, n := string(b[:4]), int64(binary.BigEndian.Uint32(b[4:]))
		if at += 8; n > w.size-at {
			return s, false
		}
		ok = true
		switch kind {
		case "COMM":
			ok = s.length == 0 && s.readCOMM(w.readUpTo(at, int(min(n, 64))), compressed)
		case "SSND":
			ok = n > 8 && !heard
			heard = true
		case "NAME", "(c) ", "ANNO":
			value, _, _ := strings.Cut(string(w.readUpTo(at, int(min(n, maxComment)))), "\x00")
			ok = n <= maxComment && utf8.ValidString(value) && !strings.ContainsAny(value, "\uFFFE\uFFFF")
			s.tags[aiffTagNames[kind]] = Text(value)
		case "ID3 ":
			ok = !tagged && s.readID3Chunk(w.section(at, n))
			tagged = true
		case "CHAN", "APCM", "wave", "\x00\x00\x00\x00": // FFmpeg interprets these
			return s, false
		}
		if !ok {
			return s, false
		}
		at += n + n&1
	}
	return s, s.length > 0 && heard
}

// readID3Chunk reads the ID3 tag in a chunk.
func (s *headerInfo) readID3Chunk(w *fileReader) bool {
	tag, _, ok := readID3(w)
	if !ok || w.err != nil || tag.chapters != 0 {
		return false
	}
	said, ok := tag.id3Tags()
	if s.tags["comment"] != "" {
		delete(said, "comment") // FFmpeg adds it only if there is none yet
	}
	maps.Copy(s.tags, said)
	s.covers = tag.covers
	return ok
}

// readCOMM reads the COMM chunk, which describes the audio format.
func (s *headerInfo) readCOMM(b []byte, compressed bool) bool {
	if len(b) < 18 || compressed && len(b) < 22 {
		return false
	}
	channels, length, depth := int64(binary.BigEndian.Uint16(b)), int64(binary.BigEndian.Uint32(b[2:])), int64(binary.BigEndian.Uint16(b[6:]))
	// The rate is an 80-bit float.
	exponent, mantissa := int(binary.BigEndian.Uint16(b[8:]))-16383-63, binary.BigEndian.Uint64(b[10:])
	if exponent > 0 || exponent < -63 || bits.TrailingZeros64(mantissa) < -exponent {
		return false
	}
	rate := int64(mantissa >> -exponent)
	order := "be"
	if compressed {
		switch string(b[18:22]) {
		case "NONE", "twos":
		case "sowt":
			if order = "le"; depth != 16 {
				return false
			}
		default:
			return false
		}
	}
	if channels < 1 || channels > 2 || rate < 1 || rate > MaxSampleRate || depth != 16 && depth != 24 && depth != 32 {
		return false
	}
	s.timeBase, s.length = Rational{1, rate}, length
	s.audio = streamJSON{
		Codec:      Text(fmt.Sprintf("pcm_s%d%s", depth, order)),
		SampleRate: intText(rate),
		Channels:   intText(channels),
		BitRate:    intText(rate * channels * depth),
	}
	return true
}
