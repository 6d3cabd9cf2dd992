package media

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

// An Outline says where a file keeps its metadata.
type Outline struct {
	// Spans covers everything that ffprobe reads: headers, tags, covers, indexes and chapter lists
	// of any size and position, and the first packets. Spans may overlap and extend past the end of
	// the file.
	Spans []Span
	// Indexed reports that Spans includes the container's own index, so that building an [Index]
	// needs nothing else.
	Indexed bool
}

// How many bytes of packets ffprobe reads in addition.
const (
	audioProbeBytes = 2 * mib  // at the start
	videoProbeBytes = 11 * mib // at the start: all that ffprobe is allowed to read
	tailProbeBytes  = 2 * mib
)

// OutlineOf scans the structure of a file, reading little of it. It returns only read errors: a
// file that cannot be parsed still has an outline, with its first and last bytes.
func OutlineOf(f io.ReaderAt, size int64) (Outline, error) {
	w := plainReader(f, size)
	o := &outliner{file: w, first: videoProbeBytes}
	start := w.afterID3()
	c, _ := Sniff(w.readUpTo(start, SniffLen))
	if audioOnly[c] {
		o.first = audioProbeBytes
	}
	o.add(0, start+o.first)
	o.add(size-tailProbeBytes, tailProbeBytes)
	end := w.audioEnd()
	o.add(end, size-end) // any audio file may end with a tag, which may hold a cover
	switch c {           // other containers keep all metadata at the start and the end
	case MOV:
		o.outlineMP4()
	case Matroska, WebM:
		o.outlineMatroska()
	case AVI:
		o.outlineAVI()
	case WAV, AIFF, CAF, DSDIFF, W64:
		o.outlineChunks(c, start)
	case DSF:
		o.outlineDSF()
	case ASF:
		o.outlineASF()
	case FLV:
		o.outlineFLV()
	case Ogg:
		o.outlineOgg(start)
	case FLAC:
		o.outlineFLAC(start)
	case MPEGTS, MPEGPS:
		o.outlineClock()
	}
	return o.Outline, w.err
}

// afterID3 returns the offset after the ID3 tags at the start of the file.
func (w *fileReader) afterID3() (at int64) {
	for range maxID3Tags {
		n, tag := id3Size(w.read(at, id3Header))
		if !tag {
			break
		}
		at += n
	}
	return at
}

// audioOnly holds the containers with one audio stream and no video.
var audioOnly = map[Container]bool{
	MP3:     true,
	AAC:     true,
	FLAC:    true,
	WAV:     true,
	AIFF:    true,
	CAF:     true,
	W64:     true,
	AU:      true,
	WavPack: true,
	TTA:     true,
	APE:     true,
	DSF:     true,
	DSDIFF:  true,
}

// A fileReader reads parts of a file. It remembers the first read error, so that a parser checks only once.
type fileReader struct {
	from io.ReaderAt
	size int64
	err  error // later reads return nothing
}

// An outliner collects the [Outline] of a file.
type outliner struct {
	Outline
	file  *fileReader
	first int64 // how many bytes of the first packets are needed
}

// readUpTo returns up to n bytes at an offset.
func (w *fileReader) readUpTo(at int64, n int) []byte {
	if w.err != nil || at < 0 || at >= w.size {
		return nil
	}
	return w.readInto(make([]byte, min(int64(n), w.size-at)), at)
}

// readInto is like [fileReader.readUpTo] but reads into b.
func (w *fileReader) readInto(b []byte, at int64) []byte {
	if w.err != nil || at < 0 || at >= w.size {
		return nil
	}
	n, err := w.from.ReadAt(b[:min(int64(len(b)), w.size-at)], at)
	if err != nil && !errors.Is(err, io.EOF) {
		w.err = err
		return nil
	}
	return b[:n]
}

// read returns exactly n bytes at an offset, or nil if the file has fewer.
func (w *fileReader) read(at int64, n int) []byte {
	if b := w.readUpTo(at, n); len(b) == n {
		return b
	}
	return nil
}

// section returns a reader for n bytes of the file.
func (w *fileReader) section(at, n int64) *fileReader {
	return plainReader(io.NewSectionReader(w.from, at, n), n)
}

// ReadAt implements [io.ReaderAt].
func (w *fileReader) ReadAt(p []byte, at int64) (int, error) {
	n := len(w.readInto(p, at))
	if n < len(p) {
		return n, errors.Join(w.err, io.EOF)
	}
	return n, nil
}

// add adds n bytes at an offset, or as many as the file has.
func (o *outliner) add(at, n int64) {
	o.Spans = append(o.Spans, Span{at, at + max(0, min(n, o.file.size-at))})
}

// outlineMP4 adds all boxes but the media data. The fragment index at the end of the file has its length
// in its last bytes (ISO/IEC 14496-12, section 8.8.11).
func (o *outliner) outlineMP4() {
	lay, _ := movLayout(o.file)
	o.Spans = append(o.Spans, lay.head...)
	o.Indexed = !lay.whole
	o.add(lay.first, o.first)
	o.outlineFragments(lay.first)
	if b := o.file.read(o.file.size-16, 16); b != nil && string(b[4:8]) == "mfro" {
		n := int64(binary.BigEndian.Uint32(b[12:]))
		o.add(max(0, o.file.size-n), n)
	}
}

// outlineFragments adds the headers of the first fragments from pos on. ffprobe reads several seconds of
// them, however large they are.
func (o *outliner) outlineFragments(pos int64) {
	for range 500 {
		h, _ := parseBoxHeader(o.file.read(pos, 8))
		if h.kind != "moof" && h.kind != "mdat" || h.size < 8 {
			return
		}
		if h.kind == "moof" {
			o.add(pos, h.size)
		}
		pos += h.size
	}
}

// outlineAVI adds all lists but the media data, and the indexes that the header points to (OpenDML AVI
// File Format Extensions, 3.0).
func (o *outliner) outlineAVI() {
	lay, _ := aviLayout(o.file)
	o.Spans = append(o.Spans, lay.head...)
	o.add(lay.first, o.first)
	for _, s := range lay.head {
		head := o.file.readUpTo(s.From, int(min(s.To-s.From, mib)))
		for at := bytes.Index(head, []byte("indx")); at >= 0 && len(head) >= at+32; {
			head = head[at:]
			count := int(binary.LittleEndian.Uint32(head[12:]))
			for e := head[32:]; head[11] == 0 && count > 0 && len(e) >= 16 && len(o.Spans) <= maxSpans && o.file.err == nil; e, count = e[16:], count-1 {
				o.add(int64(binary.LittleEndian.Uint64(e)&(1<<62-1)), int64(binary.LittleEndian.Uint32(e[8:])))
			}
			head = head[32:]
			at = bytes.Index(head, []byte("indx"))
		}
		if bytes.HasPrefix(head, []byte("LIST")) {
			break // the first list is the header
		}
	}
}

// outlineASF adds the header object.
func (o *outliner) outlineASF() {
	if b := o.file.read(16, 8); b != nil {
		o.add(0, int64(binary.LittleEndian.Uint64(b)&(1<<62-1))+o.first)
	}
}

// outlineFLV adds the script tags before the first packet. The first one may list keyframes.
func (o *outliner) outlineFLV() {
	pos := int64(9 + 4)
	for b := o.file.read(pos, 11); b != nil && b[0]&0x1f == 18 && o.file.err == nil; b = o.file.read(pos, 11) {
		pos += 11 + int64(b[1])<<16 + int64(b[2])<<8 + int64(b[3]) + 4
	}
	o.add(0, pos+o.first)
}

// outlineClock adds the ranges that [ClockRestarts] reads.
func (o *outliner) outlineClock() { o.Spans = append(o.Spans, clockSpans(o.file.size)...) }

// outlineFLAC adds the metadata blocks before the audio (RFC 9639, section 8).
func (o *outliner) outlineFLAC(at int64) { o.add(at, o.file.flacFrames(at)-at+o.first) }

// flacFrames returns the offset of the first frame of a FLAC stream that starts at the given offset.
func (w *fileReader) flacFrames(at int64) int64 {
	pos := at + 4
	for last := false; !last && w.err == nil; {
		b := w.read(pos, 4)
		if b == nil {
			break
		}
		last = b[0]&0x80 != 0
		pos += 4 + int64(b[1])<<16 + int64(b[2])<<8 + int64(b[3])
	}
	return pos
}

// outlineDSF adds the tag at the end that the header points to (DSF File Format
// Specification, 1.01).
func (o *outliner) outlineDSF() {
	if at := o.file.offsetAt(dsfTagOffset); at > 0 && at < o.file.size {
		o.add(at, o.file.size-at)
	}
}

// outlineOgg adds the pages up to the first with audio or video. A comment with a cover may span hundreds
// of pages (RFC 3533, section 6).
func (o *outliner) outlineOgg(at int64) {
	o.add(at, o.file.oggHeaders(at)-at+o.first)
	o.file.sampleChain(o.add)
}

// oggHeaders returns the end of the header pages that start at the given offset.
func (w *fileReader) oggHeaders(at int64) int64 {
	pos := at
	for range maxElements {
		b := w.readUpTo(pos, 27+255)
		if len(b) < 27 || string(b[:4]) != "OggS" || w.err != nil {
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

// plainReader returns a reader without a buffer, which reads no byte that is not asked for.
func plainReader(f io.ReaderAt, size int64) *fileReader {
	return &fileReader{from: f, size: size}
}
