package xiph

import (
	"bytes"
	"encoding/binary"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// oggHeadersWith reads the header packets of Vorbis or Opus, and returns those after the first with
// other tags. It returns nil if they are damaged.
func oggHeadersWith(r *binio.Reader, stream *oggStream, tags tagmap.Tags) [][]byte {
	const vorbis, opus, framing = "\x03vorbis", "OpusTags", 1
	in, at, n := findComment(r, media.Ogg)
	stream.packet()
	stream.packet()
	switch {
	case in == nil:
	case string(in.Read(0, len(opus))) == opus:
		if comment := commentWith(in, at, n, tags.WithOpusGain()); comment != nil {
			return [][]byte{slices.Concat([]byte(opus), comment)}
		}
	case string(in.Read(0, len(vorbis))) == vorbis:
		spans, ok := stream.packet()
		spans.from = r.Source
		comment, setup := commentWith(in, at, n, tags), binio.NewReader(&spans, spans.size).Read(0, int(spans.size))
		if ok && comment != nil && setup != nil {
			return [][]byte{slices.Concat([]byte(vorbis), comment, []byte{framing}), setup}
		}
	}
	return nil
}

// WriteOggTags replaces the header pages after the first. If their number changes, it renumbers all
// later pages.
func WriteOggTags(r *binio.Reader, tags tagmap.Tags) (patches []media.Patch) {
	first, ok := pageAt(r, 0)
	if !ok {
		return nil
	}
	stream := &oggStream{file: r, page: first, at: first.body()}
	headers := oggHeadersWith(r, stream, tags)
	if headers == nil || stream.next < len(stream.page.table) {
		return nil
	}
	pages, next := oggHeaderPages(first.serial, headers...)
	for at := stream.at; at < r.Size; next++ {
		p, ok := pageAt(r, at)
		b := r.Read(at, int(p.size))
		if !ok || b == nil {
			return nil
		}
		if binary.LittleEndian.Uint32(b[18:]) == next {
			break
		}
		numberOggPage(b, next)
		patches = append(patches, media.Patch{Span: media.Span{From: at, To: at + oggHead}, Data: bytes.Clone(b[:oggHead])})
		at += p.size
	}
	return append(patches, media.Patch{Span: media.Span{From: first.size, To: stream.at}, Data: pages})
}

// oggHeaderPages returns the pages from number 1 on that hold packets, and the next number.
func oggHeaderPages(serial uint32, packets ...[]byte) (pages []byte, next uint32) {
	var segments []byte
	for _, p := range packets {
		segments = append(append(segments, bytes.Repeat([]byte{255}, len(p)/255)...), byte(len(p)%255))
	}
	data, continued := slices.Concat(packets...), byte(0)
	for table := range slices.Chunk(segments, 255) {
		size := 0
		for _, n := range table {
			size += int(n)
		}
		page := slices.Concat([]byte{'O', 'g', 'g', 'S', 0, continued, oggHead - 1: byte(len(table))}, table, data[:size])
		if size == 255*len(table) { // no packet ends here
			binary.LittleEndian.PutUint64(page[6:], 1<<64-1)
		}
		binary.LittleEndian.PutUint32(page[14:], serial)
		next++
		numberOggPage(page, next)
		pages, data, continued = append(pages, page...), data[size:], table[len(table)-1]/255
	}
	return pages, next + 1
}

// numberOggPage sets the sequence number and the checksum of a page.
func numberOggPage(page []byte, n uint32) {
	binary.LittleEndian.PutUint32(page[18:], n)
	binary.LittleEndian.PutUint32(page[22:], oggSum(page))
}
