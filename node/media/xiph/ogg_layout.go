package xiph

import (
	"bytes"
	"encoding/binary"
	"io"

	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// OutlineOgg adds the pages up to the first with audio or video. A comment with a cover may span hundreds
// of pages (RFC 3533, section 6).
func OutlineOgg(o *demux.Outliner, at int64) {
	o.Add(at, OggHeadersEnd(o.File, at)-at+o.PacketBytes)
	sampleChain(o.File, o.Add)
}

// OggHeadersEnd returns the end of the header pages that start at the given offset.
func OggHeadersEnd(r *binio.Reader, at int64) int64 {
	pos := at
	for range demux.MaxElements {
		b := r.ReadUpTo(pos, 27+255)
		if len(b) < 27 || string(b[:4]) != "OggS" || r.Err != nil {
			break
		}
		granule := int64(binary.LittleEndian.Uint64(b[6:]))
		if granule > 0 {
			break
		}
		table := b[27:min(len(b), 27+int(b[26]))]
		pos += 27 + int64(b[26])
		for _, n := range table {
			pos += int64(n)
		}
	}
	return pos
}

// CopyOggPackets writes the content of the pages after the headers, up to the first damaged one. It returns
// where it stopped, and whether it found any.
func CopyOggPackets(r *binio.Reader, to io.Writer, at int64) (end int64, some bool) {
	const head = 27
	page := make([]byte, 255*255)
	for {
		b := r.ReadInto(page[:head+255], at)
		if len(b) < head || string(b[:4]) != "OggS" || len(b) < head+int(b[26]) {
			return at, some
		}
		length := 0
		for _, n := range b[head : head+int(b[26])] {
			length += int(n)
		}
		at += head + int64(b[26])
		some = some || int64(binary.LittleEndian.Uint64(b[6:])) > 0
		if some {
			to.Write(r.ReadInto(page[:length], at))
		}
		at += int64(length)
	}
}

// UnnumberedPages reads an Ogg file with zeros for the numbers and checksums of its pages, which longer tags change.
type UnnumberedPages struct{ io.ReaderAt }

// ReadAt implements [io.ReaderAt].
func (u UnnumberedPages) ReadAt(p []byte, at int64) (int, error) {
	const numbers, head = 18, 26 // offsets in a page
	before := int(min(at, head))
	b := make([]byte, before+len(p))
	n, err := u.ReaderAt.ReadAt(b, at-int64(before))
	for rest := b[:n]; ; {
		i := bytes.Index(rest, []byte("OggS"))
		if i < 0 || i+numbers > len(rest) {
			return copy(p, b[min(before, n):n]), err
		}
		rest = rest[i+numbers:]
		clear(rest[:min(len(rest), head-numbers)])
	}
}
