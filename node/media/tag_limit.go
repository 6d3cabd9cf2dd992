package media

import (
	"bytes"
	"encoding/binary"
	"io"
)

// maxTagCount is the most tags that a file may have. FFmpeg compares each tag with all earlier
// ones: 5000 take half a second, 20,000 take four, and more take minutes.
const maxTagCount = 5000

// HasTooManyTags reports whether an audio file has more tags than any program would write. It checks the
// containers in which that is cheap, before ffprobe runs. For the others, ffprobe's resource limits
// apply.
func HasTooManyTags(f io.ReaderAt, size int64) bool {
	w := plainReader(f, size)
	at, tooMany := w.tooManyFrames()
	return tooMany || w.apeItems() > maxTagCount || w.tooManyComments(at)
}

// tooManyComments reports whether a FLAC or Ogg stream at an offset declares more than [maxTagCount] tags.
func (w *fileReader) tooManyComments(at int64) bool {
	buf := getPage()
	defer putPage(buf)
	head := w.readInto(buf[:], at)
	if bytes.HasPrefix(head, []byte("fLaC")) {
		return w.flacComments(at+4) > maxTagCount
	}
	for _, mark := range []string{"\x03vorbis", "OpusTags", "\x81theora"} { // Ogg
		if i := bytes.Index(head, []byte(mark)); i >= 0 && w.countComments(at+int64(i+len(mark))) > maxTagCount {
			return true
		}
	}
	return false
}

// id3Frames counts the frames of a tag, up to one more than the limit.
func (w *fileReader) id3Frames(at, end int64) int {
	head := w.read(at, id3Header)
	name, all := int64(4), int64(10)
	if head[3] == 2 {
		name, all = 3, 6
	}
	count := 0
	for pos := at + id3Header; pos < end && count <= maxTagCount; count++ {
		b := w.read(pos, int(all))
		if b == nil || b[0] == 0 {
			break
		}
		var n int64
		for _, c := range b[name : 2*name] {
			if head[3] == 4 {
				n = n<<7 | int64(c&0x7f)
			} else {
				n = n<<8 | int64(c)
			}
		}
		pos += all + n
	}
	return count
}

// apeItems returns the item count that a trailing APE tag declares.
func (w *fileReader) apeItems() int {
	const footer, old = 32, 128
	for _, end := range []int64{w.size, w.size - old} {
		if b := w.read(end-footer, footer); bytes.HasPrefix(b, []byte("APETAGEX")) {
			return int(binary.LittleEndian.Uint32(b[16:]))
		}
	}
	return 0
}

// flacComments returns the field count that the FLAC comment block declares.
func (w *fileReader) flacComments(pos int64) int {
	for {
		b := w.read(pos, 4)
		switch {
		case b == nil:
			return 0
		case b[0]&0x7f == 4:
			return w.countComments(pos + 4)
		case b[0]&0x80 != 0:
			return 0
		}
		pos += 4 + int64(b[1])<<16 + int64(b[2])<<8 + int64(b[3])
	}
}

// countComments returns the field count that a Vorbis comment declares after its vendor string.
func (w *fileReader) countComments(pos int64) int {
	if b := w.read(pos, 4); b != nil {
		if b = w.read(pos+4+int64(binary.LittleEndian.Uint32(b)), 4); b != nil {
			return int(binary.LittleEndian.Uint32(b))
		}
	}
	return 0
}

// tooManyFrames reports whether a leading tag has more than [maxTagCount] frames. If not, at is the offset after the tags.
func (w *fileReader) tooManyFrames() (at int64, tooMany bool) {
	for range maxID3Tags {
		n, tag := id3Size(w.read(at, id3Header))
		if !tag {
			break
		}
		if w.id3Frames(at, at+n) > maxTagCount {
			return 0, true
		}
		at += n
	}
	return at, false
}
