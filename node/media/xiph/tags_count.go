package xiph

import (
	"bytes"
	"encoding/binary"

	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// HasTooManyTags reports whether a FLAC or Ogg stream at an offset declares more than [tagmap.MaxCount] tags.
func HasTooManyTags(r *binio.Reader, at int64) bool {
	buf := binio.GetPage()
	defer binio.PutPage(buf)
	head := r.ReadInto(buf[:], at)
	if bytes.HasPrefix(head, []byte("fLaC")) {
		return flacComments(r, at+4) > tagmap.MaxCount
	}
	for _, mark := range []string{"\x03vorbis", "OpusTags", "\x81theora"} { // Ogg
		if i := bytes.Index(head, []byte(mark)); i >= 0 && countComments(r, at+int64(i+len(mark))) > tagmap.MaxCount {
			return true
		}
	}
	return false
}

// flacComments returns the field count that the FLAC comment block declares.
func flacComments(r *binio.Reader, pos int64) int {
	for {
		b := r.Read(pos, 4)
		switch {
		case b == nil:
			return 0
		case b[0]&0x7f == 4:
			return countComments(r, pos+4)
		case b[0]&0x80 != 0:
			return 0
		}
		pos += 4 + int64(b[1])<<16 + int64(b[2])<<8 + int64(b[3])
	}
}

// countComments returns the field count that a Vorbis comment declares after its vendor string.
func countComments(r *binio.Reader, pos int64) int {
	if b := r.Read(pos, 4); b != nil {
		b = r.Read(pos+4+int64(binary.LittleEndian.Uint32(b)), 4)
		if b != nil {
			return int(binary.LittleEndian.Uint32(b))
		}
	}
	return 0
}
