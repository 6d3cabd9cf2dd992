package asf

import (
	"encoding/binary"
	"strings"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// probeNames maps lower-case attribute names to ffprobe's tag names.
var probeNames = map[string]string{
	"wm/albumartist": "album_artist", "wm/albumtitle": "album", "author": "artist", "description": "comment", "wm/composer": "composer",
	"wm/genre": "genre", "wm/language": "language", "wm/partofset": "disc", "wm/publisher": "publisher", "wm/tracknumber": "track",
}

// A headerReader collects the information in a Windows Media header.
type headerReader struct {
	ffprobe.Header
	rawTags tagmap.Fields
	preroll int64 // offset of all timestamps, in milliseconds
}

// Skim reads the header of an audio file and the start of its first packet.
func Skim(file *binio.Reader) (ffprobe.Header, bool) {
	b := file.Read(0, 30)
	if b == nil {
		return ffprobe.Header{}, false
	}
	var r headerReader
	end := int64(binary.LittleEndian.Uint64(b[16:]))
	if end > tagmap.MaxField+file.Size/2 || !r.objects(file, 30, end) || r.Audio.Codec == "" {
		return ffprobe.Header{}, false
	}
	at, ok := firstTime(file.ReadUpTo(end+50, 64))
	r.Start = at - r.preroll
	r.TimeBase = media.Rational{Num: 1, Den: 1000}
	if ok {
		r.Tags, ok = r.rawTags.Kept(probeNames)
	}
	return r.Header, ok && r.Start >= 0
}

// objects reads the header objects between at and end.
func (r *headerReader) objects(file *binio.Reader, at, end int64) bool {
	for at < end {
		b := file.Read(at, asfObject)
		if b == nil || file.Err != nil {
			return false
		}
		n := int64(binary.LittleEndian.Uint64(b[16:]))
		if n < asfObject || n > end-at {
			return false
		}
		if !r.object(file, string(b[:8]), at+asfObject, at+n) {
			return false
		}
		at += n
	}
	return at == end
}

// object reads one header object. It returns false for those that may change what FFmpeg sees:
// pictures, chapters and DRM.
func (r *headerReader) object(file *binio.Reader, kind string, at, end int64) bool {
	switch kind {
	case asfFile:
		return r.file(file.ReadUpTo(at, 80), file.Size)
	case asfStream:
		return r.Audio.Codec == "" && r.stream(file.ReadUpTo(at, int(min(end-at, 128))))
	case asfExtension:
		return r.objects(file, at+22, end)
	case asfCodecs, asfBitRates, asfPadding, asfSignature, asfExtendedStream, asfLanguages, asfCompatible, asfIndexed:
		return true
	}
	if end-at > tagmap.MaxField {
		return false
	}
	b := cursor{file.Read(at, int(end-at)), false}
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
			if probeNames[name] != "" || tagmap.IsKept(name) || name == "wm/picture" {
				return false
			}
		}
	default:
		return false
	}
	return !b.short
}

// file reads the duration from the file properties object.
func (r *headerReader) file(b []byte, size int64) bool {
	if len(b) < 80 || r.Length != 0 {
		return false
	}
	told, length := int64(binary.LittleEndian.Uint64(b[16:])), int64(binary.LittleEndian.Uint64(b[40:]))
	r.preroll = int64(binary.LittleEndian.Uint64(b[56:]))
	r.Length = length/10_000 - r.preroll
	live := b[64]&1 != 0
	return !live && told > size-size/25 && told < size+size/25 && length > 0 && r.preroll >= 0 && r.Length > 0
}

// stream reads the audio format from a stream properties object.
func (r *headerReader) stream(b []byte) bool {
	if len(b) < 54+18 || string(b[:8]) != asfAudio || b[49]&0x80 != 0 {
		return false
	}
	format := b[54:]
	codec := map[uint16]media.Text{0x160: "wmav1", 0x161: "wmav2"}[binary.LittleEndian.Uint16(format)]
	channels, rate := int64(binary.LittleEndian.Uint16(format[2:])), int64(binary.LittleEndian.Uint32(format[4:]))
	if codec == "" || channels < 1 || channels > 2 || rate == 0 {
		return false
	}
	r.Audio = ffprobe.Stream{
		Codec:      codec,
		Channels:   ffprobe.Int(channels),
		SampleRate: ffprobe.Int(rate),
		BitRate:    ffprobe.Int(8 * int64(binary.LittleEndian.Uint32(format[8:]))),
	}
	return true
}

// value reads one tag.
func (r *headerReader) value(name string, kind, length int, b *cursor) bool {
	switch {
	case kind == 0:
		return r.setTag(name, b.text(length))
	case strings.EqualFold(name, "WM/Picture"):
		return false
	case kind == 2 && length == 4, kind == 3 && length == 4:
		return r.setTag(name, string(ffprobe.Int(int64(b.number(4)))))
	}
	known := probeNames[strings.ToLower(name)] != "" || tagmap.IsKept(strings.ToLower(name))
	b.take(length)
	return !known
}

// setTag records a tag. It returns false if the tag already has a different value.
func (r *headerReader) setTag(name, value string) bool {
	if value == "" {
		return true
	}
	if old, twice := r.rawTags.Values[strings.ToLower(name)]; twice {
		return old == value
	}
	r.rawTags.SetIfAbsent(name, value)
	return true
}

// firstTime returns the presentation time of the first packet in milliseconds (section 5.2).
func firstTime(b []byte) (at int64, ok bool) {
	p := cursor{b, false}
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
