package mp4

import (
	"bytes"
	"encoding/binary"
	"math"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// A track is an MP4 track being parsed.
type track struct {
	file          *binio.Reader
	movieTimeBase media.Rational // time base of the movie
	stream        ffprobe.Stream // without its times
	timeBase      media.Rational // time base of length and delay
	length        int64
	edited        bool  // an edit list sets its start
	delay         int64 // composition offset of the first packet
	video         bool
	transformed   bool   // rotated, moved or scaled for display
	config        []byte // video decoder configuration
	aac           bool
}

// read parses a trak box. It returns false for anything unusual.
func (t *track) read(a box) bool {
	parts, ok := boxesIn(t.file, a.from, a.to)
	if !ok {
		return false
	}
	var edits box
	for _, a := range parts {
		switch a.kind {
		case "tkhd":
			if !t.header(a) {
				return false
			}
		case "edts":
			edits = a
		case "mdia":
			if !t.media(a) {
				return false
			}
		case "free", "skip":
		default: // chapters, for example
			return false
		}
	}
	return t.timeBase.Valid() && !(t.video && t.transformed) && t.edit(edits)
}

// header reads the enabled flag and the display matrix from a tkhd box (ISO/IEC 14496-12, section
// 8.3.2).
func (t *track) header(a box) bool {
	b := t.file.ReadUpTo(a.from, 96)
	if len(b) < 4 {
		return false
	}
	t.transformed = t.transformed || isTransformed(b, 40)
	if b[3]&1 != 0 {
		t.stream.Disposition.Default = "1"
	}
	return true
}

// edit reads an edit list that only trims the encoder's delay and padding. Any other edit list is
// left to FFmpeg.
func (t *track) edit(a box) bool {
	if a.kind == "" {
		return t.delay == 0
	}
	lists, ok := boxesIn(t.file, a.from, a.to)
	if !ok || len(lists) != 1 || lists[0].kind != "elst" {
		return false
	}
	b := t.file.ReadUpTo(lists[0].from, 32)
	if len(b) < 8 || binary.BigEndian.Uint32(b[4:]) != 1 {
		return false
	}
	var length, from int64
	switch size := lists[0].to - lists[0].from; {
	case b[0] == 0 && size == 8+12:
		length, from = int64(binary.BigEndian.Uint32(b[8:])), int64(int32(binary.BigEndian.Uint32(b[12:])))
	case b[0] == 1 && size == 8+20:
		length, from = int64(binary.BigEndian.Uint64(b[8:])), int64(binary.BigEndian.Uint64(b[16:]))
	}
	if length <= 0 || length > 1<<40 || from < 0 || from > 1<<40 || t.video && from != t.delay {
		return false
	}
	t.edited = true
	t.length = min(t.length, media.Rescale(length, t.movieTimeBase, t.timeBase))
	return t.length > 0
}

// media reads the track's type and duration from an mdia box.
func (t *track) media(a box) bool {
	parts, ok := boxesIn(t.file, a.from, a.to)
	if !ok {
		return false
	}
	kind := ""
	for _, a := range parts {
		switch a.kind {
		case "mdhd":
			b := t.file.ReadUpTo(a.from, 36)
			t.timeBase, t.length, ok = timeHeader(b)
			if !ok || len(b) < 24 || t.timeBase.Den > math.MaxInt32 {
				return false
			}
			language := binary.BigEndian.Uint16(b[20:])
			if b[0] == 1 {
				if len(b) < 36 {
					return false
				}
				language = binary.BigEndian.Uint16(b[32:])
			}
			ok = t.language(language)
			if !ok {
				return false
			}
		case "hdlr":
			kind = string(t.file.Read(a.from+8, 4))
			t.video = kind == "vide"
		case "minf":
			table, ok := onlyChild(t.file, a, "stbl")
			if !ok || !t.video && kind != "soun" || !t.selfContained(a) || !t.samples(table) {
				return false
			}
		default:
			return false
		}
	}
	return t.stream.Codec != ""
}

// sameFile is the content of a dref box that refers only to the file itself (ISO/IEC 14496-12,
// section 8.7.2).
var sameFile = []byte("\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x0curl \x00\x00\x00\x01")

// selfContained reports whether the packets are in the same file.
func (t *track) selfContained(a box) bool {
	info, ok := onlyChild(t.file, a, "dinf")
	if !ok {
		return false
	}
	places, ok := onlyChild(t.file, info, "dref")
	return ok && places.to-places.from == int64(len(sameFile)) && bytes.Equal(t.file.Read(places.from, len(sameFile)), sameFile)
}

// language decodes three letters of five bits each, or Apple's older language code, in which zero
// is English.
func (t *track) language(code uint16) bool {
	const packed = 0x400
	name := media.Text("eng")
	if code >= packed && code != 0x7fff {
		name = media.Text([]byte{0x60 + byte(code>>10&31), 0x60 + byte(code>>5&31), 0x60 + byte(code&31)})
	} else if code != 0 {
		return false
	}
	t.stream.Tags = map[string]media.Text{"language": name}
	return true
}
