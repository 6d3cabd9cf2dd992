package riff

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math/bits"
	"strings"
	"unicode/utf8"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// aiffTagNames maps chunk IDs to ffprobe's tag names.
var aiffTagNames = map[string]string{"NAME": "title", "(c) ": "copyright", "ANNO": "comment"}

// SkimAIFF reads the chunks around the audio data (Apple, Audio Interchange File Format 1.3, and
// its draft for compressed audio).
func SkimAIFF(r *binio.Reader) (h ffprobe.Header, ok bool) {
	b := r.Read(0, 12)
	if b == nil {
		return h, false
	}
	compressed := string(b[8:]) == "AIFC"
	end := min(r.Size, 8+int64(binary.BigEndian.Uint32(b[4:])))
	h.Tags = map[string]media.Text{} // of two equivalent tags, the last one wins
	tagged, heard := false, false
	for at := int64(12); at < end; {
		b := r.Read(at, 8)
		if b == nil || r.Err != nil {
			return h, false
		}
		kind, n := string(b[:4]), int64(binary.BigEndian.Uint32(b[4:]))
		at += 8
		if n > r.Size-at {
			return h, false
		}
		ok = true
		switch kind {
		case "COMM":
			ok = h.Length == 0 && readCOMM(&h, r.ReadUpTo(at, int(min(n, 64))), compressed)
		case "SSND":
			ok = n > 8 && !heard
			heard = true
		case "NAME", "(c) ", "ANNO":
			value, _, _ := strings.Cut(string(r.ReadUpTo(at, int(min(n, tagmap.MaxField)))), "\x00")
			ok = n <= tagmap.MaxField && utf8.ValidString(value) && !strings.ContainsAny(value, "\uFFFE\uFFFF")
			h.Tags[aiffTagNames[kind]] = media.Text(value)
		case "ID3 ":
			ok = !tagged && readID3Chunk(&h, r.Section(at, n))
			tagged = true
		case "CHAN", "APCM", "wave", "\x00\x00\x00\x00": // FFmpeg interprets these
			return h, false
		}
		if !ok {
			return h, false
		}
		at += n + n&1
	}
	return h, h.Length > 0 && heard
}

// readID3Chunk reads the ID3 tag in a chunk.
func readID3Chunk(h *ffprobe.Header, r *binio.Reader) bool {
	tag, _, ok := id3.Skim(r)
	if !ok || r.Err != nil || tag.Chapters != 0 {
		return false
	}
	said, ok := tag.KeptV2()
	if h.Tags["comment"] != "" {
		delete(said, "comment") // FFmpeg adds it only if there is none yet
	}
	maps.Copy(h.Tags, said)
	h.Covers = tag.Covers
	return ok
}

// readCOMM reads the COMM chunk, which describes the audio format.
func readCOMM(h *ffprobe.Header, b []byte, compressed bool) bool {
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
			order = "le"
			if depth != 16 {
				return false
			}
		default:
			return false
		}
	}
	if channels < 1 || channels > 2 || rate < 1 || rate > media.MaxSampleRate || depth != 16 && depth != 24 && depth != 32 {
		return false
	}
	h.TimeBase, h.Length = media.Rational{Num: 1, Den: rate}, length
	h.Audio = ffprobe.Stream{
		Codec:      media.Text(fmt.Sprintf("pcm_s%d%s", depth, order)),
		SampleRate: ffprobe.Int(rate),
		Channels:   ffprobe.Int(channels),
		BitRate:    ffprobe.Int(rate * channels * depth),
	}
	return true
}
