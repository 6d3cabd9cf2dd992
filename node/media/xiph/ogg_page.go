package xiph

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"math/bits"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// A chained Ogg file is several files in a row, called links (RFC 3533, section 4). Recordings of
// internet radio have one for each song.

const (
	oggMark  = "OggS\x00"
	oggFirst = 2 // flag of a stream's first page
)

const (
	oggHead    = 27       // bytes of a page before its segment table
	maxOggPage = 65307    // bytes
	maxOggTags = 16 << 20 // largest comment that is read here, including covers, in bytes
)

// An oggPage is a page of an Ogg file (RFC 3533, section 6).
type oggPage struct {
	at      int64
	flags   byte
	granule int64
	serial  uint32
	table   []byte
	size    int64 // with its header
}

func (p oggPage) body() int64 { return p.at + oggHead + int64(len(p.table)) }

// pageAt reads the page header at an offset. ok is false if the page is truncated or its checksum is
// wrong; FFmpeg skips such pages.
func pageAt(r *binio.Reader, at int64) (p oggPage, ok bool) {
	b := r.ReadUpTo(at, oggHead+255)
	if len(b) < oggHead || string(b[:5]) != "OggS\x00" || len(b) < oggHead+int(b[26]) {
		return p, false
	}
	p = oggPage{
		at:      at,
		flags:   b[5],
		granule: int64(binary.LittleEndian.Uint64(b[6:])),
		serial:  binary.LittleEndian.Uint32(b[14:]),
		table:   b[oggHead : oggHead+int(b[26])],
	}
	p.size = oggHead + int64(len(p.table))
	for _, n := range p.table {
		p.size += int64(n)
	}
	whole := r.Read(at, int(p.size))
	return p, whole != nil && oggSum(whole) == binary.LittleEndian.Uint32(b[22:])
}

// oggSum returns a page's checksum, computed with the checksum field set to zero. It is the IEEE
// CRC-32 with reversed bit order and a different initial value.
func oggSum(page []byte) uint32 {
	turned := make([]byte, len(page))
	for i, b := range page {
		turned[i] = bits.Reverse8(b)
	}
	clear(turned[22:26])
	return bits.Reverse32(^crc32.Update(^uint32(0), crc32.IEEETable, turned))
}

// An oggStream iterates over the packets of a file with one audio stream.
type oggStream struct {
	file *binio.Reader
	page oggPage
	next int   // index into the page's segment table
	at   int64 // file offset of that segment
}

// packet returns the byte ranges of the next packet, and advances to the page on which it ends.
func (s *oggStream) packet() (spans spanReader, ok bool) {
	for {
		for s.next < len(s.page.table) {
			n := int64(s.page.table[s.next])
			s.next++
			spans.add(s.at, n)
			s.at += n
			if n < 255 {
				return spans, true
			}
		}
		going := len(spans.parts) > 0
		page, ok := pageAt(s.file, s.page.at+s.page.size)
		if !ok || page.serial != s.page.serial || going != (page.flags&1 != 0) || spans.size > maxOggTags {
			return spans, false
		}
		s.page, s.next, s.at = page, 0, page.body()
	}
}

// A spanReader presents several ranges of a file as one.
type spanReader struct {
	from  io.ReaderAt
	parts []media.Span
	size  int64
}

func (s *spanReader) add(at, n int64) {
	if last := len(s.parts) - 1; last >= 0 && s.parts[last].To == at {
		s.parts[last].To += n
	} else {
		s.parts = append(s.parts, media.Span{From: at, To: at + n})
	}
	s.size += n
}

// ReadAt implements [io.ReaderAt].
func (s *spanReader) ReadAt(b []byte, at int64) (n int, err error) {
	for _, p := range s.parts {
		size := p.To - p.From
		if at < size && n < len(b) {
			most := min(int64(len(b)-n), size-at)
			more, err := s.from.ReadAt(b[n:n+int(most)], p.From+at)
			n += more
			if err != nil && (more < int(most) || !errors.Is(err, io.EOF)) {
				return n, err
			}
			at = size
		}
		at -= size
	}
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

// oggPageSize returns the size of the page that b begins with, or 0 if it begins with no header.
func oggPageSize(b []byte) int {
	if len(b) < oggHead || string(b[:len(oggMark)]) != oggMark || len(b) < oggHead+int(b[26]) {
		return 0
	}
	size := oggHead + int(b[26])
	for _, n := range b[oggHead:size] {
		size += int(n)
	}
	return size
}
