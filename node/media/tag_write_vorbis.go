package media

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
)

// commentWith returns the Vorbis comment at an offset with other tags, or nil if it is damaged.
func (w *fileReader) commentWith(at, n int64, tags Tags) []byte {
	var fields []string
	for _, t := range tags {
		switch field := t.field() + "=" + t.Value; t.Name {
		case "":
		case "description": // FFmpeg takes it for the comment, unless one follows
			fields = slices.Insert(fields, 0, field)
		default:
			fields = append(fields, field)
		}
	}
	ok := w.fields(at, n, func(at, n int64) bool {
		field := string(w.read(at, int(n)))
		if name, _, _ := strings.Cut(field, "="); isFromMuxer(strings.ToLower(name)) {
			fields = append(fields, field)
		}
		return true
	})
	vendor := w.read(at, 4)
	if !ok || vendor == nil {
		return nil
	}
	b := binary.LittleEndian.AppendUint32(w.read(at, 4+int(binary.LittleEndian.Uint32(vendor))), uint32(len(fields)))
	for _, field := range fields {
		b = append(binary.LittleEndian.AppendUint32(b, uint32(len(field))), field...)
	}
	return b
}

// Types of FLAC metadata blocks (RFC 9639, section 8.1).
const (
	flacPadding = 1
	flacComment = 4
	flacLast    = 0x80 // a flag
)

// patchFLAC replaces the metadata blocks. The padding takes up the difference if it can.
func (w *fileReader) patchFLAC(tags Tags) []Patch {
	var blocks []byte
	add := func(kind byte, body []byte) bool {
		blocks = append(append(blocks, kind, byte(len(body)>>16), byte(len(body)>>8), byte(len(body))), body...)
		return body != nil && len(body) < 1<<24
	}
	at := int64(4)
	for last := false; !last; {
		head := w.read(at, 4)
		if head == nil {
			return nil
		}
		n, ok := int64(bigEndian(head[1:])), true
		switch kind := head[0] &^ flacLast; kind {
		case flacPadding:
		case flacComment:
			ok = add(kind, w.commentWith(at+4, n, tags))
		default:
			ok = add(kind, w.read(at+4, int(n)))
		}
		if !ok {
			return nil
		}
		at, last = at+4+n, head[0]&flacLast != 0
	}
	add(flacPadding|flacLast, make([]byte, min(max(0, int(at)-8-len(blocks)), 1<<24-1)))
	return []Patch{{Span{4, at}, blocks}}
}

// oggHeadersWith reads the header packets of Vorbis or Opus, and returns those after the first with
// other tags. It returns nil if they are damaged.
func (w *fileReader) oggHeadersWith(stream *oggStream, tags Tags) [][]byte {
	const vorbis, opus, framing = "\x03vorbis", "OpusTags", 1
	in, at, n := w.vorbisComment(Ogg)
	stream.packet()
	stream.packet()
	switch {
	case in == nil:
	case string(in.read(0, len(opus))) == opus:
		if comment := in.commentWith(at, n, tags.withOpusGain()); comment != nil {
			return [][]byte{slices.Concat([]byte(opus), comment)}
		}
	case string(in.read(0, len(vorbis))) == vorbis:
		spans, ok := stream.packet()
		spans.from = w.from
		comment, setup := in.commentWith(at, n, tags), plainReader(&spans, spans.size).read(0, int(spans.size))
		if ok && comment != nil && setup != nil {
			return [][]byte{slices.Concat([]byte(vorbis), comment, []byte{framing}), setup}
		}
	}
	return nil
}

// patchOgg replaces the header pages after the first. If their number changes, it renumbers all
// later pages.
func (w *fileReader) patchOgg(tags Tags) (patches []Patch) {
	first, ok := w.page(0)
	if !ok {
		return nil
	}
	stream := &oggStream{file: w, page: first, at: first.body()}
	headers := w.oggHeadersWith(stream, tags)
	if headers == nil || stream.next < len(stream.page.table) {
		return nil
	}
	pages, next := oggHeaderPages(first.serial, headers...)
	for at := stream.at; at < w.size; next++ {
		p, ok := w.page(at)
		b := w.read(at, int(p.size))
		if !ok || b == nil {
			return nil
		}
		if binary.LittleEndian.Uint32(b[18:]) == next {
			break
		}
		numberOggPage(b, next)
		patches = append(patches, Patch{Span{at, at + oggHead}, bytes.Clone(b[:oggHead])})
		at += p.size
	}
	return append(patches, Patch{Span{first.size, stream.at}, pages})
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
