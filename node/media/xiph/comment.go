package xiph

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// vorbisNames maps lower-case field names to ffprobe's tag names, where they differ.
var vorbisNames = map[string]string{"albumartist": "album_artist", "tracknumber": "track", "discnumber": "disc", "description": "comment"}

// A vorbisComment is a Vorbis comment, which holds the tags of FLAC and Ogg files (xiph.org, Vorbis I
// section 5).
type vorbisComment struct {
	labels tagmap.Fields
	covers []ffprobe.Stream
}

// readComment reads the Vorbis comment at an offset. ok is false if FFmpeg might read it differently.
func readComment(r *binio.Reader, at, n int64) (c vorbisComment, ok bool) {
	ok = eachField(r, at, n, func(at, n int64) bool { return c.field(r, at, n) })
	return c, ok
}

// eachField calls each with the offset and length of every field of a Vorbis comment, until it returns
// false.
func eachField(r *binio.Reader, at, n int64, each func(at, n int64) bool) (ok bool) {
	end := at + n
	length := func() int64 {
		if b := r.Read(at, 4); b != nil && at+4 <= end {
			at += 4
			return int64(binary.LittleEndian.Uint32(b))
		}
		return end // too large, so that the caller fails
	}
	at += length()
	if at > end { // skip the vendor string
		return false
	}
	for count := length(); count > 0; count-- {
		size := length()
		if size > end-at || count > tagmap.MaxCount {
			return false
		}
		if !each(at, size) {
			return false
		}
		at += size
	}
	return true
}

// field reads name=value.
func (c *vorbisComment) field(r *binio.Reader, at, n int64) bool {
	b := r.ReadUpTo(at, int(min(n, tagmap.MaxField)))
	name, value, cut := bytes.Cut(b, []byte("="))
	if !cut || len(name) == 0 || n == int64(len(name)+1) {
		return n <= tagmap.MaxField // an empty field is ignored
	}
	switch lower := strings.ToLower(string(name)); {
	case lower == "metadata_block_picture":
		packed := int64(len(name) + 1)
		return c.base64Picture(r, at+packed, n-packed)
	case strings.HasPrefix(lower, "chapter"), strings.HasPrefix(lower, "waveformatextensible"), strings.Contains(lower, "\x00"):
		return false // FFmpeg interprets these
	case n > tagmap.MaxField:
		return !tagmap.IsKept(lower) && vorbisNames[lower] == "" // lyrics, for example
	}
	value, _, _ = bytes.Cut(value, []byte{0})
	c.labels.Join(string(name), string(value))
	return true
}

// findComment locates the first Vorbis comment in a FLAC or Ogg file, as n bytes at an offset of
// in. in is nil if there is none.
func findComment(r *binio.Reader, c media.Container) (in *binio.Reader, at, n int64) {
	if c == media.FLAC {
		for at := int64(4); r.Err == nil; {
			b := r.Read(at, 4)
			if b == nil {
				break
			}
			size := int64(b[1])<<16 | int64(b[2])<<8 | int64(b[3])
			if b[0]&0x7f == 4 {
				return r, at + 4, size
			}
			at += 4 + size
			if b[0]&0x80 != 0 {
				break
			}
		}
		return nil, 0, 0
	}
	first, ok := pageAt(r, 0)
	if !ok {
		return nil, 0, 0
	}
	stream := &oggStream{file: r, page: first, at: first.body()}
	stream.packet()
	spans, ok := stream.packet()
	if !ok {
		return nil, 0, 0
	}
	spans.from = r.Source
	inner := binio.NewBuffered(&spans, spans.size)
	for _, mark := range []string{"\x03vorbis", "OpusTags"} {
		if string(inner.Read(0, len(mark))) == mark {
			return inner, int64(len(mark)), inner.Size - int64(len(mark))
		}
	}
	return nil, 0, 0
}

// commentWith returns the Vorbis comment at an offset with other tags, or nil if it is damaged.
func commentWith(r *binio.Reader, at, n int64, tags tagmap.Tags) []byte {
	var fields []string
	for _, t := range tags {
		switch field := t.VorbisName() + "=" + t.Value; t.Name {
		case "":
		case "description": // FFmpeg takes it for the comment, unless one follows
			fields = slices.Insert(fields, 0, field)
		default:
			fields = append(fields, field)
		}
	}
	ok := eachField(r, at, n, func(at, n int64) bool {
		field := string(r.Read(at, int(n)))
		if name, _, _ := strings.Cut(field, "="); tagmap.IsFromMuxer(strings.ToLower(name)) {
			fields = append(fields, field)
		}
		return true
	})
	vendor := r.Read(at, 4)
	if !ok || vendor == nil {
		return nil
	}
	b := binary.LittleEndian.AppendUint32(r.Read(at, 4+int(binary.LittleEndian.Uint32(vendor))), uint32(len(fields)))
	for _, field := range fields {
		b = append(binary.LittleEndian.AppendUint32(b, uint32(len(field))), field...)
	}
	return b
}
