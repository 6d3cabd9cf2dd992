package media

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// asfNames maps lower-case attribute names to ffprobe's tag names.
var asfNames = map[string]string{
	"wm/albumartist": "album_artist", "wm/albumtitle": "album", "author": "artist", "description": "comment", "wm/composer": "composer",
	"wm/genre": "genre", "wm/language": "language", "wm/partofset": "disc", "wm/publisher": "publisher", "wm/tracknumber": "track",
}

// Header objects, identified by the first eight bytes of their GUIDs (Microsoft, Advanced Systems
// Format 1.2, section 10).
const (
	asfFile            = "\xa1\xdc\xab\x8c\x47\xa9\xcf\x11"
	asfStream          = "\x91\x07\xdc\xb7\xb7\xa9\xcf\x11"
	asfDescription     = "\x33\x26\xb2\x75\x8e\x66\xcf\x11"
	asfExtendedContent = "\x40\xa4\xd0\xd2\x07\xe3\xd2\x11"
	asfExtension       = "\xb5\x03\xbf\x5f\x2e\xa9\xcf\x11"
	asfMetadata        = "\xea\xcb\xf8\xc5\xaf\x5b\x77\x48"
	asfLibrary         = "\x94\x1c\x23\x44\x98\x94\xd1\x49"
	asfCodecs          = "\x40\x52\xd1\x86\x1d\x31\xd0\x11"
	asfBitRates        = "\xce\x75\xf8\x7b\x8d\x46\xd1\x11"
	asfPadding         = "\x74\xd4\x06\x18\xdf\xca\x09\x45"
	asfSignature       = "\xfc\xb3\x11\x22\x23\xbd\xd2\x11"
	asfExtendedStream  = "\xcb\xa5\xe6\x14\x72\xc6\x32\x43"
	asfLanguages       = "\xa9\x46\x43\x7c\xe0\xef\xfc\x4b"
	asfCompatible      = "\x5d\x8b\xf1\x26\x84\x45\xec\x47"
	asfIndexed         = "\xdf\x29\xe2\xd6\xda\x35\xd1\x11"

	asfAudio = "\x40\x9e\x69\xf8\x4d\x5b\xcf\x11" // a stream type
)

const asfObject = 24 // size of an object's GUID and length

// An asfReader collects the information in a Windows Media header.
type asfReader struct {
	headerInfo
	rawTags tagSet
	preroll int64 // offset of all timestamps, in milliseconds
}

// readASF reads the header of an audio file and the start of its first packet.
func readASF(w *fileReader) (headerInfo, bool) {
	b := w.read(0, 30)
	if b == nil {
		return headerInfo{}, false
	}
	var r asfReader
	end := int64(binary.LittleEndian.Uint64(b[16:]))
	if end > maxComment+w.size/2 || !r.objects(w, 30, end) || r.audio.Codec == "" {
		return headerInfo{}, false
	}
	at, ok := asfFirstTime(w.readUpTo(end+50, 64))
	r.start = at - r.preroll
	r.timeBase = Rational{1, 1000}
	if ok {
		r.tags, ok = r.rawTags.kept(asfNames)
	}
	return r.headerInfo, ok && r.start >= 0
}

// objects reads the header objects between at and end.
func (r *asfReader) objects(w *fileReader, at, end int64) bool {
	for at < end {
		b := w.read(at, asfObject)
		if b == nil || w.err != nil {
			return false
		}
		n := int64(binary.LittleEndian.Uint64(b[16:]))
		if n < asfObject || n > end-at {
			return false
		}
		if !r.object(w, string(b[:8]), at+asfObject, at+n) {
			return false
		}
		at += n
	}
	return at == end
}

// object reads one header object. It returns false for those that may change what FFmpeg sees:
// pictures, chapters and DRM.
func (r *asfReader) object(w *fileReader, kind string, at, end int64) bool {
	switch kind {
	case asfFile:
		return r.file(w.readUpTo(at, 80), w.size)
	case asfStream:
		return r.audio.Codec == "" && r.stream(w.readUpTo(at, int(min(end-at, 128))))
	case asfExtension:
		return r.objects(w, at+22, end)
	case asfCodecs, asfBitRates, asfPadding, asfSignature, asfExtendedStream, asfLanguages, asfCompatible, asfIndexed:
		return true
	}
	if end-at > maxComment {
		return false
	}
	b := asfCursor{w.read(at, int(end-at)), false}
	switch kind {
	case asfDescription:
		var lengths [5]int
		for i := range lengths {
			lengths[i] = b.number(2)
		}
		for i, name := range []string{"title", "author", "copyright", "comment"} {
			if !r.setTag(name, b.text(lengths[i])) {
				return false
			}
		}
	case asfExtendedContent:
		for range b.number(2) {
			name := b.text(b.number(2))
			kind, length := b.number(2), b.number(2)
			if !r.value(name, kind, length, &b) {
				return false
			}
		}
	case asfMetadata, asfLibrary: // FFmpeg versions treat these differently
		for range b.number(2) {
			b.take(4)
			length := b.number(2)
			b.take(2)
			rest := b.number(4)
			name := strings.ToLower(b.text(length))
			b.take(rest)
			if asfNames[name] != "" || keepsTag(name) || name == "wm/picture" {
				return false
			}
		}
	default:
		return false
	}
	return !b.short
}

// file reads the duration from the file properties object.
func (r *asfReader) file(b []byte, size int64) bool {
	if len(b) < 80 || r.length != 0 {
		return false
	}
	told, length := int64(binary.LittleEndian.Uint64(b[16:])), int64(binary.LittleEndian.Uint64(b[40:]))
	r.preroll = int64(binary.LittleEndian.Uint64(b[56:]))
	r.length = length/10_000 - r.preroll
	live := b[64]&1 != 0
	return !live && told > size-size/25 && told < size+size/25 && length > 0 && r.preroll >= 0 && r.length > 0
}

// stream reads the audio format from a stream properties object.
func (r *asfReader) stream(b []byte) bool {
	if len(b) < 54+18 || string(b[:8]) != asfAudio || b[49]&0x80 != 0 {
		return false
	}
	format := b[54:]
	codec := map[uint16]Text{0x160: "wmav1", 0x161: "wmav2"}[binary.LittleEndian.Uint16(format)]
	channels, rate := int64(binary.LittleEndian.Uint16(format[2:])), int64(binary.LittleEndian.Uint32(format[4:]))
	if codec == "" || channels < 1 || channels > 2 || rate == 0 {
		return false
	}
	r.audio = streamJSON{
		Codec:      codec,
		Channels:   intText(channels),
		SampleRate: intText(rate),
		BitRate:    intText(8 * int64(binary.LittleEndian.Uint32(format[8:]))),
	}
	return true
}

// value reads one tag.
func (r *asfReader) value(name string, kind, length int, b *asfCursor) bool {
	switch {
	case kind == 0:
		return r.setTag(name, b.text(length))
	case strings.EqualFold(name, "WM/Picture"):
		return false
	case kind == 2 && length == 4, kind == 3 && length == 4:
		return r.setTag(name, string(intText(int64(b.number(4)))))
	}
	known := asfNames[strings.ToLower(name)] != "" || keepsTag(strings.ToLower(name))
	b.take(length)
	return !known
}

// setTag records a tag. It returns false if the tag already has a different value.
func (r *asfReader) setTag(name, value string) bool {
	if value == "" {
		return true
	}
	if old, twice := r.rawTags.values[strings.ToLower(name)]; twice {
		return old == value
	}
	r.rawTags.setIfAbsent(name, value)
	return true
}

// An asfCursor reads little-endian values from a byte slice. short is set if the data ran out.
type asfCursor struct {
	rest  []byte
	short bool
}

func (t *asfCursor) take(n int) []byte {
	if n > len(t.rest) || n < 0 {
		t.short, t.rest = true, nil
		return nil
	}
	b := t.rest[:n]
	t.rest = t.rest[n:]
	return b
}

func (t *asfCursor) number(bytes int) int {
	n := 0
	for i, b := range t.take(bytes) {
		n |= int(b) << (8 * i)
	}
	return n
}

// text consumes the given number of bytes and returns the UTF-16 text before the first NUL.
func (t *asfCursor) text(bytes int) string {
	b := t.take(bytes)
	units := make([]uint16, 0, len(b)/2)
	for ; len(b) >= 2 && (b[0] != 0 || b[1] != 0); b = b[2:] {
		units = append(units, binary.LittleEndian.Uint16(b))
	}
	return string(utf16.Decode(units))
}

// asfFirstTime returns the presentation time of the first packet in milliseconds (section 5.2).
func asfFirstTime(b []byte) (at int64, ok bool) {
	p := asfCursor{b, false}
	flags := p.number(1)
	if flags&0x80 != 0 { // error correction data
		p.take(flags & 0xf)
		flags = p.number(1)
	}
	properties := p.number(1)
	bytes := func(flags, from int) int { return []int{0, 1, 2, 4}[flags>>from&3] }
	p.take(bytes(flags, 5) + bytes(flags, 1) + bytes(flags, 3) + 4 + 2)
	if flags&1 != 0 {
		p.number(1) // number of payloads
	}
	p.take(1 + bytes(properties, 4))
	p.take(bytes(properties, 2))
	if p.number(bytes(properties, 0)) < 8 {
		return 0, false
	}
	p.take(4)
	at = int64(p.number(4))
	return at, !p.short
}
