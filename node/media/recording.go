package media

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
)

// How much of a file's packets [RecordingHash] reads.
const (
	recordingSamples    = 16
	recordingSampleSize = 16 << 10 // bytes
)

// uncompressed are the containers in which an edit changes neither the length nor the other packets.
var uncompressed = map[Container]bool{WAV: true, AIFF: true, CAF: true, W64: true, AU: true, DSF: true, DSDIFF: true}

// RecordingHash returns a hash of a file's packets, or of their length and samples of them. It stays
// the same when a tag editor changes tags or covers, so it recognizes a recording whose earlier
// version can no longer be read. It may change when the packets are written in another order. It is
// never 0, and only read errors are returned.
//
// The replicated state stores these hashes, so the result for a file must never change.
func RecordingHash(f io.ReaderAt, size int64) (uint64, error) {
	hash, _, err := hashRecording(f, size, nil)
	return hash, err
}

// SampleRecording is like [RecordingHash], but reads only samples of any file. exact reports that the
// result is the same. The state stores these hashes too.
func SampleRecording(f io.ReaderAt, size int64, file FileVersion) (hash uint64, exact bool, err error) {
	return hashRecording(f, size, &file)
}

// A FileVersion tells recordings apart where their samples cannot.
type FileVersion struct {
	Written int64  // counts for uncompressed audio, whose edits may lie between the samples, and for blank samples
	Path    string // counts for blank samples, except in Ogg: the stems of one song have the same size and time
}

func (v *FileVersion) writeTo(sum io.Writer, size int64, silent bool) {
	if fmt.Fprint(sum, size, v.Written); silent {
		fmt.Fprint(sum, "/", v.Path)
	}
}

func hashRecording(f io.ReaderAt, size int64, version *FileVersion) (hash uint64, exact bool, err error) {
	w := plainReader(f, size)
	at := w.afterID3()
	c, _, _, err := SniffReader(f)
	if err != nil {
		return 0, false, err
	}
	sum, exact := sha256.New(), true
	if c == Ogg && version != nil && size-at > recordingSamples*recordingSampleSize {
		pages := plainReader(unnumberedPages{f}, size)
		if pages.copySamples(sum, Span{min(w.oggHeaders(at), size), size}) > recordingSamples/2 {
			version.writeTo(sum, size, false)
		}
		exact, w.err = false, cmp.Or(w.err, pages.err)
	} else if c != Ogg || !w.hashOgg(sum, at) {
		packets := w.packetSpan(c, at)
		if packets.To = min(packets.To, size); packets.From >= packets.To {
			packets = Span{0, size}
		}
		switch {
		case !uncompressed[c] && w.copySamples(sum, packets) <= recordingSamples/2:
		case version != nil:
			exact = false
			version.writeTo(sum, size, !uncompressed[c] || w.copySamples(sum, packets, aLawSilence) > recordingSamples/2)
		default:
			if _, err := io.Copy(sum, io.NewSectionReader(f, packets.From, packets.To-packets.From)); err != nil {
				return 0, false, err
			}
		}
	}
	return max(1, binary.BigEndian.Uint64(sum.Sum(nil))), exact, w.err
}

// aLawSilence is not among the usual fillers, because that would change stored hashes.
const aLawSilence = 0xd5

// copySamples writes the length of a span and evenly spaced parts of it, or all of a short one. It
// returns how many parts are silence or padding, which other recordings have too.
func (w *fileReader) copySamples(to io.Writer, s Span, moreFillers ...byte) (blank int) {
	length := s.To - s.From
	to.Write(binary.BigEndian.AppendUint64(nil, uint64(length)))
	if length <= recordingSamples*recordingSampleSize {
		to.Write(w.readUpTo(s.From, int(length)))
		return 0
	}
	sample := make([]byte, recordingSampleSize)
	for i := range int64(recordingSamples) {
		b := w.readInto(sample, s.From+(length-recordingSampleSize)*i/(recordingSamples-1))
		to.Write(b)
		for _, filler := range append([]byte{0x00, 0x55, 0x80, 0xaa, 0xff}, moreFillers...) {
			if bytes.Count(b, []byte{filler}) > len(b)/3 {
				blank++
				break
			}
		}
	}
	return blank
}

// unnumberedPages reads an Ogg file with zeros for the numbers and checksums of its pages, which longer tags change.
type unnumberedPages struct{ io.ReaderAt }

func (f unnumberedPages) ReadAt(p []byte, at int64) (int, error) {
	const numbers, head = 18, 26 // offsets in a page
	before := int(min(at, head))
	b := make([]byte, before+len(p))
	n, err := f.ReaderAt.ReadAt(b, at-int64(before))
	for rest := b[:n]; ; {
		i := bytes.Index(rest, []byte("OggS"))
		if i < 0 || i+numbers > len(rest) {
			return copy(p, b[min(before, n):n]), err
		}
		rest = rest[i+numbers:]
		clear(rest[:min(len(rest), head-numbers)])
	}
}

// copyOggPackets writes the content of the pages after the headers, up to the first damaged one. It returns
// where it stopped, and whether it found any.
func (w *fileReader) copyOggPackets(to io.Writer, at int64) (end int64, some bool) {
	const head = 27
	page := make([]byte, 255*255)
	for {
		b := w.readInto(page[:head+255], at)
		if len(b) < head || string(b[:4]) != "OggS" || len(b) < head+int(b[26]) {
			return at, some
		}
		length := 0
		for _, n := range b[head : head+int(b[26])] {
			length += int(n)
		}
		at += head + int64(b[26])
		if some = some || int64(binary.LittleEndian.Uint64(b[6:])) > 0; some {
			to.Write(w.readInto(page[:length], at))
		}
		at += int64(length)
	}
}

// packetSpan returns the part of a file that has all packets and no tags, or an empty span if it is
// not found. The container starts at the given offset.
func (w *fileReader) packetSpan(c Container, at int64) Span {
	switch c {
	case WAV, AIFF, CAF, DSDIFF, W64:
		return w.audioChunk(c, at)
	case MOV:
		return w.mediaBoxes()
	case Matroska, WebM:
		return w.clusters()
	case AVI:
		return w.aviPackets()
	case ASF:
		at = w.asfFirstPacket()
	case DSF:
		return w.dsfPackets()
	case FLAC:
		at = w.flacFrames(at)
	case MP3:
		at = w.firstAudioFrame(at)
	}
	return Span{at, w.audioEnd()}
}

// offsetAt reads a little-endian offset of 64 bits. It returns 0 at the end of the file.
func (w *fileReader) offsetAt(at int64) int64 {
	if b := w.read(at, 8); b != nil {
		return int64(binary.LittleEndian.Uint64(b) & (1<<62 - 1))
	}
	return 0
}

// audioChunk returns the data of the first audio chunk of the container at start.
func (w *fileReader) audioChunk(container Container, start int64) (s Span) {
	k := chunkFormats[container]
	w.eachChunk(start+k.head, k, func(c chunk) {
		if c.kind == k.audioID && s.To == 0 {
			s = Span{c.at, c.to}
		}
	})
	return s
}

// mediaBoxes returns the span from the first to the last mdat box of an MP4 file.
func (w *fileReader) mediaBoxes() (s Span) {
	all, ok := w.atoms(0, w.size)
	if !ok {
		lay, _ := movLayout(w)
		return Span{lay.first, w.size}
	}
	for _, a := range all {
		if a.kind != "mdat" || a.from == a.to {
			continue
		}
		if s.To = a.to; s.From == 0 {
			s.From = a.from
		}
	}
	return s
}

// clusters returns the span from the first cluster of a Matroska file to the next other element.
func (w *fileReader) clusters() Span {
	var parts []int64
	first, _ := w.segment(func(p segmentPart) { parts = append(parts, p.from) })
	s := Span{first, w.size}
	for _, at := range parts {
		if at > first {
			s.To = min(s.To, at)
		}
	}
	return s
}

// aviPackets returns the part of an AVI file that has all packets and no tags.
func (w *fileReader) aviPackets() Span {
	lay, _ := aviLayout(w)
	if b := w.read(lay.first+4, 4); b != nil && !lay.whole {
		return Span{lay.first, lay.first + 8 + int64(binary.LittleEndian.Uint32(b))}
	}
	return Span{lay.first, w.audioEnd()}
}

// asfFirstPacket returns the offset of the first packet.
func (w *fileReader) asfFirstPacket() int64 {
	const dataHead = 50 // has the ID of the file, which editors renew
	return w.offsetAt(16) + dataHead
}

// dsfPackets returns the part of a DSF file that has all packets and no tags.
func (w *fileReader) dsfPackets() Span {
	const head = 28 // has the size of the file and the offset of its tag
	if tag := w.offsetAt(dsfTagOffset); tag > 0 {
		return Span{head, tag}
	}
	return Span{head, w.audioEnd()}
}

// dsfTagOffset is where the header of a DSF file has the offset of its ID3 tag.
const dsfTagOffset = 20

// firstAudioFrame returns the offset of the first MP3 frame with audio from at on, or at if there is none.
func (w *fileReader) firstAudioFrame(at int64) int64 {
	if first, frame, ok := w.firstMPEG(at); ok {
		at = first
		if count, _ := frame.count(w, at); count.present {
			at += int64(frame.length)
		}
	}
	return at
}

// hashOgg writes the packets of an Ogg file, and reports whether there are any. It cannot take samples: longer
// tags change the numbers and checksums of all pages.
func (w *fileReader) hashOgg(to io.Writer, start int64) bool {
	at, some := w.copyOggPackets(to, start)
	if end := w.audioEnd(); some && at < end { // more packets may follow a damaged page
		w.copySamples(to, Span{at, end})
	}
	return some
}
