package media

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"io"
	"strings"
)

// vorbisNames maps lower-case field names to ffprobe's tag names, where they differ.
var vorbisNames = map[string]string{"albumartist": "album_artist", "tracknumber": "track", "discnumber": "disc", "description": "comment"}

// maxComment is the most bytes that are read of a field other than a picture.
const maxComment = 64 << 10

// A vorbisComment is a Vorbis comment, which holds the tags of FLAC and Ogg files (xiph.org, Vorbis I
// section 5).
type vorbisComment struct {
	labels tagSet
	covers []streamJSON
}

// comment reads the Vorbis comment at an offset. ok is false if FFmpeg might read it differently.
func (w *fileReader) comment(at, n int64) (c vorbisComment, ok bool) {
	ok = w.fields(at, n, func(at, n int64) bool { return c.field(w, at, n) })
	return c, ok
}

// fields calls each with the offset and length of every field of a Vorbis comment, until it returns
// false.
func (w *fileReader) fields(at, n int64, each func(at, n int64) bool) (ok bool) {
	end := at + n
	length := func() int64 {
		if b := w.read(at, 4); b != nil && at+4 <= end {
			at += 4
			return int64(binary.LittleEndian.Uint32(b))
		}
		return end // too large, so that the caller fails
	}
	if at += length(); at > end { // skip the vendor string
		return false
	}
	for count := length(); count > 0; count-- {
		size := length()
		if size > end-at || count > maxTagCount {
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
func (c *vorbisComment) field(w *fileReader, at, n int64) bool {
	b := w.readUpTo(at, int(min(n, maxComment)))
	name, value, cut := bytes.Cut(b, []byte("="))
	if !cut || len(name) == 0 || n == int64(len(name)+1) {
		return n <= maxComment // an empty field is ignored
	}
	switch lower := strings.ToLower(string(name)); {
	case lower == "metadata_block_picture":
		packed := int64(len(name) + 1)
		return c.base64Picture(w, at+packed, n-packed)
	case strings.HasPrefix(lower, "chapter"), strings.HasPrefix(lower, "waveformatextensible"), strings.Contains(lower, "\x00"):
		return false // FFmpeg interprets these
	case n > maxComment:
		return !keepsTag(lower) && vorbisNames[lower] == "" // lyrics, for example
	}
	value, _, _ = bytes.Cut(value, []byte{0})
	c.labels.join(string(name), string(value))
	return true
}

// base64Picture reads a base64-encoded picture.
func (c *vorbisComment) base64Picture(w *fileReader, at, n int64) bool {
	text := &base64Reader{file: w, at: at, size: n}
	if n%4 != 0 || !text.valid() {
		return false
	}
	inner := newFileReader(text, n/4*3)
	last := w.read(at+n-2, 2)
	inner.size -= int64(bytes.Count(last, []byte("=")))
	ok := c.picture(inner, 0, inner.size)
	return ok && inner.err == nil
}

// A base64Reader decodes a base64 range of a file.
type base64Reader struct {
	file     *fileReader
	at, size int64
}

// ReadAt implements [io.ReaderAt].
func (u *base64Reader) ReadAt(b []byte, at int64) (n int, err error) {
	from, skip := at/3*4, int(at%3)
	text := u.file.readUpTo(u.at+from, int(min(int64(len(b)+skip+2)/3*4, u.size-from)))
	if u.file.err != nil {
		return 0, u.file.err
	}
	data, err := base64.StdEncoding.AppendDecode(nil, text)
	if n = copy(b, data[min(skip, len(data)):]); err == nil && n < len(b) {
		err = io.EOF
	}
	return n, err
}

// valid reports whether the whole range is base64.
func (u *base64Reader) valid() bool {
	for at := int64(0); at < u.size; at += pageSize {
		b := u.file.readUpTo(u.at+at, int(min(pageSize, u.size-at)))
		if at+pageSize >= u.size {
			b = bytes.TrimSuffix(bytes.TrimSuffix(b, []byte("=")), []byte("="))
		}
		for _, c := range b {
			if !base64Letters[c] {
				return false
			}
		}
	}
	return true
}

var base64Letters = func() (letters [256]bool) {
	for _, c := range []byte("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/") {
		letters[c] = true
	}
	return letters
}()

// picture reads a picture block of n bytes (RFC 9639, section 8.8).
func (c *vorbisComment) picture(w *fileReader, at, n int64) bool {
	const least = 34 // bytes; FFmpeg skips shorter blocks
	end := at + n
	number := func() int64 {
		if b := w.read(at, 4); b != nil {
			at += 4
			return int64(binary.BigEndian.Uint32(b))
		}
		return 1 << 32
	}
	kind, size := number(), number()
	if n < least || size == 0 || size > 60 {
		return false
	}
	codec, known := pictureType(string(w.read(at, int(size))))
	if !known {
		return false
	}
	at += size
	if words := number(); words > end-at {
		return false
	} else {
		at += words
	}
	width, height := number(), number()
	at += 8
	if size = number(); size == 0 || size > end-at {
		return false
	}
	cover, ok := w.picture(at, size, codec, kind == frontPicture)
	// FFmpeg takes a picture that is shorter than declared for one field of an interlaced frame.
	fits := width == 0 && height == 0 || intText(width) == cover.Width && intText(height) == cover.Height
	c.covers = append(c.covers, cover)
	return ok && fits && len(c.covers) <= maxCovers
}

// vorbisComment locates the first Vorbis comment in a FLAC or Ogg file, as n bytes at an offset of
// in. in is nil if there is none.
func (w *fileReader) vorbisComment(c Container) (in *fileReader, at, n int64) {
	if c == FLAC {
		for at := int64(4); w.err == nil; {
			b := w.read(at, 4)
			if b == nil {
				break
			}
			size := int64(b[1])<<16 | int64(b[2])<<8 | int64(b[3])
			if b[0]&0x7f == 4 {
				return w, at + 4, size
			}
			if at += 4 + size; b[0]&0x80 != 0 {
				break
			}
		}
		return nil, 0, 0
	}
	first, ok := w.page(0)
	if !ok {
		return nil, 0, 0
	}
	stream := &oggStream{file: w, page: first, at: first.body()}
	stream.packet()
	spans, ok := stream.packet()
	if !ok {
		return nil, 0, 0
	}
	spans.from = w.from
	inner := newFileReader(&spans, spans.size)
	for _, mark := range []string{"\x03vorbis", "OpusTags"} {
		if string(inner.read(0, len(mark))) == mark {
			return inner, int64(len(mark)), inner.size - int64(len(mark))
		}
	}
	return nil, 0, 0
}
