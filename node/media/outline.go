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
func OutlineOf(r io.ReaderAt, size int64) (Outline, error) {
	w := &fileReader{from: r, size: size, first: videoProbeBytes}
	tagged := w.afterID3()
	c, known := Sniff(w.readUpTo(tagged, SniffLen))
	if audioOnly[c] {
		w.first = audioProbeBytes
	}
	w.add(0, tagged+w.first)
	w.add(size-tailProbeBytes, tailProbeBytes)
	w.outlineAPE()
	if walk := outlines[c]; known && walk != nil {
		walk(w, tagged)
	}
	return Outline{w.spans, w.indexed}, w.err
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

// outlines maps a container to the function that adds its metadata, given the offset at which the
// container starts. Other containers keep all metadata at the start and the end of the file.
var outlines = map[Container]func(w *fileReader, at int64){
	MOV:      (*fileReader).outlineMP4,
	Matroska: (*fileReader).outlineMatroska,
	WebM:     (*fileReader).outlineMatroska,
	AVI:      (*fileReader).outlineAVI,
	ASF:      (*fileReader).outlineASF,
	FLV:      (*fileReader).outlineFLV,
	Ogg:      (*fileReader).outlineOgg,
	FLAC:     (*fileReader).outlineFLAC,
	MPEGTS:   (*fileReader).outlineClock,
	MPEGPS:   (*fileReader).outlineClock,
	DSF:      (*fileReader).outlineDSF,
	WAV:      func(w *fileReader, at int64) { w.outlineChunks(at+12, riff) },
	AIFF:     func(w *fileReader, at int64) { w.outlineChunks(at+12, iff) },
	CAF:      func(w *fileReader, at int64) { w.outlineChunks(at+8, caf) },
	DSDIFF:   func(w *fileReader, at int64) { w.outlineChunks(at+16, dff) },
	W64:      func(w *fileReader, at int64) { w.outlineChunks(at+40, w64) },
}

// A fileReader reads the parts of a file, and collects the spans of its outline.
type fileReader struct {
	from    io.ReaderAt
	size    int64
	err     error // first read error; later reads return nothing
	first   int64 // how many bytes of the first packets are needed
	spans   []Span
	indexed bool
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
	return &fileReader{from: io.NewSectionReader(w.from, at, n), size: n}
}

// ReadAt implements [io.ReaderAt], for reading a [layout].
func (w *fileReader) ReadAt(p []byte, at int64) (int, error) {
	n := len(w.readInto(p, at))
	if n < len(p) {
		return n, errors.Join(w.err, io.EOF)
	}
	return n, nil
}

func (w *fileReader) add(at, n int64) {
	w.spans = append(w.spans, Span{at, at + max(0, min(n, w.size-at))})
}

// mustStop reports whether to stop, after a read error or more spans than an intact file has.
func (w *fileReader) mustStop() bool { return len(w.spans) > maxSpans || w.err != nil }

// outlineAPE adds the trailing tag that any audio file may have. It may hold a cover.
func (w *fileReader) outlineAPE() {
	at := w.audioEnd()
	w.add(at, w.size-at)
}

// outlineMP4 adds all boxes but the media data. The fragment index at the end of the file has its length
// in its last bytes (ISO/IEC 14496-12, section 8.8.11).
func (w *fileReader) outlineMP4(int64) {
	lay, _ := movLayout(w)
	w.spans = append(w.spans, lay.head...)
	w.indexed = !lay.whole
	w.add(lay.first, w.first)
	w.outlineFragments(lay.first)
	if b := w.read(w.size-16, 16); b != nil && string(b[4:8]) == "mfro" {
		n := int64(binary.BigEndian.Uint32(b[12:]))
		w.add(max(0, w.size-n), n)
	}
}

// outlineFragments adds the headers of the first fragments from pos on. ffprobe reads several seconds of
// them, however large they are.
func (w *fileReader) outlineFragments(pos int64) {
	for range 500 {
		h, _ := parseBoxHeader(w.read(pos, 8))
		if h.kind != "moof" && h.kind != "mdat" || h.size < 8 {
			return
		}
		if h.kind == "moof" {
			w.add(pos, h.size)
		}
		pos += h.size
	}
}

// outlineAVI adds all lists but the media data, and the indexes that the header points to (OpenDML AVI
// File Format Extensions, 3.0).
func (w *fileReader) outlineAVI(int64) {
	lay, _ := aviLayout(w)
	w.spans = append(w.spans, lay.head...)
	w.add(lay.first, w.first)
	for _, s := range lay.head {
		head := w.readUpTo(s.From, int(min(s.To-s.From, mib)))
		for at := bytes.Index(head, []byte("indx")); at >= 0 && len(head) >= at+32; {
			head = head[at:]
			count := int(binary.LittleEndian.Uint32(head[12:]))
			for e := head[32:]; head[11] == 0 && count > 0 && len(e) >= 16 && !w.mustStop(); e, count = e[16:], count-1 {
				w.add(int64(binary.LittleEndian.Uint64(e)&(1<<62-1)), int64(binary.LittleEndian.Uint32(e[8:])))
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
func (w *fileReader) outlineASF(int64) {
	if b := w.read(16, 8); b != nil {
		w.add(0, int64(binary.LittleEndian.Uint64(b)&(1<<62-1))+w.first)
	}
}

// outlineFLV adds the script tags before the first packet. The first one may list keyframes.
func (w *fileReader) outlineFLV(int64) {
	pos := int64(9 + 4)
	for b := w.read(pos, 11); b != nil && b[0]&0x1f == 18 && !w.mustStop(); b = w.read(pos, 11) {
		pos += 11 + int64(b[1])<<16 + int64(b[2])<<8 + int64(b[3]) + 4
	}
	w.add(0, pos+w.first)
}

// outlineClock adds the ranges that [ClockRestarts] reads.
func (w *fileReader) outlineClock(int64) { w.spans = append(w.spans, clockSpans(w.size)...) }

// outlineFLAC adds the metadata blocks before the audio (RFC 9639, section 8).
func (w *fileReader) outlineFLAC(at int64) { w.add(at, w.flacFrames(at)-at+w.first) }

// flacFrames returns the offset of the first frame of a FLAC stream that starts at the given offset.
func (w *fileReader) flacFrames(at int64) int64 {
	pos := at + 4
	for last := false; !last && !w.mustStop(); {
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
func (w *fileReader) outlineDSF(int64) {
	if b := w.read(20, 8); b != nil {
		if at := int64(binary.LittleEndian.Uint64(b) & (1<<62 - 1)); at > 0 && at < w.size {
			w.add(at, w.size-at)
		}
	}
}

// outlineOgg adds the pages up to the first with audio or video. A comment with a cover may span hundreds
// of pages (RFC 3533, section 6).
func (w *fileReader) outlineOgg(at int64) {
	w.add(at, w.oggHeaders(at)-at+w.first)
	w.isChained() // adds the spans that it samples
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
