package media

import (
	"bytes"
	"encoding/binary"
	"math"
	"strconv"
)

// A track is an MP4 track being parsed.
type track struct {
	file          *fileReader
	movieTimeBase Rational   // time base of the movie
	stream        streamJSON // without its times
	timeBase      Rational   // time base of length and delay
	length        int64
	edited        bool  // an edit list sets its start
	delay         int64 // composition offset of the first packet
	video         bool
	transformed   bool   // rotated, moved or scaled for display
	config        []byte // video decoder configuration
	aac           bool
}

// read parses a trak box. It returns false for anything unusual.
func (t *track) read(a atom) bool {
	parts, ok := t.file.atoms(a.from, a.to)
	if !ok {
		return false
	}
	var edits atom
	for _, a := range parts {
		switch a.kind {
		case "tkhd":
			if !t.header(a) {
				return false
			}
		case "edts":
			edits = a
		case "mdia":
			if !t.media(a) {
				return false
			}
		case "free", "skip":
		default: // chapters, for example
			return false
		}
	}
	return t.timeBase.Valid() && !(t.video && t.transformed) && t.edit(edits)
}

// identityMatrix is the identity display matrix.
var identityMatrix = []byte{1: 1, 17: 1, 32: 0x40, 35: 0}

// isTransformed reports whether the matrix in a track or movie header rotates, moves or scales the
// picture. The matrix is at offset at, or 12 bytes later if the header has 64-bit times.
func isTransformed(header []byte, at int) bool {
	if header[0] == 1 {
		at += 12
	}
	return len(header) < at || !bytes.HasPrefix(header[at:], identityMatrix)
}

// header reads the enabled flag and the display matrix from a tkhd box (ISO/IEC 14496-12, section
// 8.3.2).
func (t *track) header(a atom) bool {
	b := t.file.readUpTo(a.from, 96)
	if len(b) < 4 {
		return false
	}
	t.transformed = t.transformed || isTransformed(b, 40)
	if b[3]&1 != 0 {
		t.stream.Disposition.Default = "1"
	}
	return true
}

// edit reads an edit list that only trims the encoder's delay and padding. Any other edit list is
// left to FFmpeg.
func (t *track) edit(a atom) bool {
	if a.kind == "" {
		return t.delay == 0
	}
	lists, ok := t.file.atoms(a.from, a.to)
	if !ok || len(lists) != 1 || lists[0].kind != "elst" {
		return false
	}
	b := t.file.readUpTo(lists[0].from, 32)
	if len(b) < 8 || binary.BigEndian.Uint32(b[4:]) != 1 {
		return false
	}
	var length, from int64
	switch size := lists[0].to - lists[0].from; {
	case b[0] == 0 && size == 8+12:
		length, from = int64(binary.BigEndian.Uint32(b[8:])), int64(int32(binary.BigEndian.Uint32(b[12:])))
	case b[0] == 1 && size == 8+20:
		length, from = int64(binary.BigEndian.Uint64(b[8:])), int64(binary.BigEndian.Uint64(b[16:]))
	}
	if length <= 0 || length > 1<<40 || from < 0 || from > 1<<40 || t.video && from != t.delay {
		return false
	}
	t.edited = true
	t.length = min(t.length, Rescale(length, t.movieTimeBase, t.timeBase))
	return t.length > 0
}

// media reads the track's type and duration from an mdia box.
func (t *track) media(a atom) bool {
	parts, ok := t.file.atoms(a.from, a.to)
	if !ok {
		return false
	}
	kind := ""
	for _, a := range parts {
		switch a.kind {
		case "mdhd":
			b := t.file.readUpTo(a.from, 36)
			if t.timeBase, t.length, ok = TimeHeader(b); !ok || len(b) < 24 || t.timeBase.Den > math.MaxInt32 {
				return false
			}
			language := binary.BigEndian.Uint16(b[20:])
			if b[0] == 1 {
				if len(b) < 36 {
					return false
				}
				language = binary.BigEndian.Uint16(b[32:])
			}
			if ok = t.language(language); !ok {
				return false
			}
		case "hdlr":
			kind = string(t.file.read(a.from+8, 4))
			t.video = kind == "vide"
		case "minf":
			table, ok := t.file.child(a, "stbl")
			if !ok || !t.video && kind != "soun" || !t.selfContained(a) || !t.samples(table) {
				return false
			}
		default:
			return false
		}
	}
	return t.stream.Codec != ""
}

// sameFile is the content of a dref box that refers only to the file itself (ISO/IEC 14496-12,
// section 8.7.2).
var sameFile = []byte("\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x0curl \x00\x00\x00\x01")

// selfContained reports whether the packets are in the same file.
func (t *track) selfContained(a atom) bool {
	info, ok := t.file.child(a, "dinf")
	if !ok {
		return false
	}
	places, ok := t.file.child(info, "dref")
	return ok && places.to-places.from == int64(len(sameFile)) && bytes.Equal(t.file.read(places.from, len(sameFile)), sameFile)
}

// language decodes three letters of five bits each, or Apple's older language code, in which zero
// is English.
func (t *track) language(code uint16) bool {
	const packed = 0x400
	name := Text("eng")
	if code >= packed && code != 0x7fff {
		name = Text([]byte{0x60 + byte(code>>10&31), 0x60 + byte(code>>5&31), 0x60 + byte(code&31)})
	} else if code != 0 {
		return false
	}
	t.stream.Tags = map[string]Text{"language": name}
	return true
}

// samples reads the sample tables: the codec, and the durations and sizes of the packets.
func (t *track) samples(table atom) bool {
	parts, ok := t.file.atoms(table.from, table.to)
	if !ok {
		return false
	}
	by := map[string]atom{}
	for _, a := range parts {
		if by[a.kind].kind != "" || a.kind == "stz2" || !t.video && (a.kind == "ctts" || a.kind == "stss") {
			return false
		}
		by[a.kind] = a
	}
	if !t.codec(by["stsd"]) {
		return false
	}
	length, packets, ok := t.file.readDurations(by["stts"])
	size, sized, ok2 := t.sizes(by["stsz"])
	placed, ok3 := t.countPlaced(by["stsc"], by["stco"], by["co64"])
	if !ok || !ok2 || !ok3 || packets != sized || placed != sized || !t.readDelay(by["ctts"], packets) || !t.checkKeyframes(by["stss"], packets) {
		return false
	}
	if t.video {
		t.stream.FPS = intText(packets*t.timeBase.Den) + "/" + intText(length)
	}
	t.length = min(t.length, length)
	if t.length <= 0 || size > 1<<50/t.timeBase.Den {
		return false
	}
	t.stream.BitRate = intText(size * 8 * t.timeBase.Den / t.length)
	return true
}

// readDurations sums the packet durations in an stts box.
func (w *fileReader) readDurations(a atom) (length, packets int64, ok bool) {
	ok = w.rows(a, 8, 2, func(row []byte) bool {
		n, each := int64(binary.BigEndian.Uint32(row)), int64(binary.BigEndian.Uint32(row[4:]))
		packets += n
		length += n * each
		return packets <= maxPackets && each > 0 && each < 1<<20
	})
	return length, packets, ok
}

// readDelay reads the composition offsets in a ctts box, if there is one.
func (t *track) readDelay(a atom, packets int64) bool {
	if a.kind == "" {
		return true
	}
	seen := int64(0)
	return t.file.rows(a, 8, 2, func(row []byte) bool {
		by := int64(int32(binary.BigEndian.Uint32(row[4:])))
		if seen == 0 {
			t.delay = by
		}
		seen += int64(binary.BigEndian.Uint32(row))
		return by >= 0 && seen <= packets
	}) && seen == packets
}

// checkKeyframes validates the keyframe list in an stss box, if there is one.
func (t *track) checkKeyframes(a atom, packets int64) bool {
	last := int64(0)
	return a.kind == "" || t.file.rows(a, 8, 1, func(row []byte) bool {
		next := int64(binary.BigEndian.Uint32(row))
		ok := next > last && next <= packets && (last > 0 || next == 1)
		last = next
		return ok
	})
}

// sizes sums the packet sizes in an stsz box.
func (t *track) sizes(a atom) (size, packets int64, ok bool) {
	if b := t.file.read(a.from, 8); b == nil || binary.BigEndian.Uint32(b[4:]) != 0 {
		return 0, 0, false // constant packet size
	}
	ok = t.file.rows(a, 12, 1, func(row []byte) bool {
		packets++
		size += int64(binary.BigEndian.Uint32(row))
		return size <= t.file.size
	})
	return size, packets, ok
}

// countPlaced counts the packets in the chunk tables, and checks that the first packet exists.
func (t *track) countPlaced(runs, short, long atom) (packets int64, ok bool) {
	places, width := short, 4
	if short.kind == "" {
		places, width = long, 8
	}
	if (short.kind == "") == (long.kind == "") {
		return 0, false
	}
	b := t.file.read(places.from, 8+width)
	if b == nil {
		return 0, false
	}
	chunks := int64(binary.BigEndian.Uint32(b[4:]))
	first := int64(binary.BigEndian.Uint32(b[8:]))
	if width == 8 {
		first = int64(binary.BigEndian.Uint64(b[8:]))
	}
	if places.from+8+chunks*int64(width) != places.to || !t.checkFirstPacket(first) {
		return 0, false
	}
	next, each := int64(1), int64(0)
	ok = t.file.rows(runs, 8, 3, func(row []byte) bool {
		from := int64(binary.BigEndian.Uint32(row))
		if from < next || each == 0 && from != 1 || from > chunks {
			return false
		}
		packets += (from - next) * each
		next, each = from, int64(binary.BigEndian.Uint32(row[4:]))
		return each > 0 && each <= maxPackets && packets <= maxPackets && binary.BigEndian.Uint32(row[8:]) == 1
	})
	return packets + (chunks+1-next)*each, ok
}

// checkFirstPacket reports whether the first packet exists. For AAC, it also checks that the first audio
// element (ISO/IEC 14496-3, table 4.85), after any data or fill elements, has the channels that the
// header declares.
func (t *track) checkFirstPacket(at int64) bool {
	const needed, one, pair, note, fill = 64, 0, 1, 4, 6
	if t.video {
		return t.startsWithIDR(at)
	}
	data := t.file.read(at, needed)
	if data == nil || at < 0 || !t.aac {
		return data != nil
	}
	b := &bitReader{data: data}
	for !b.atEnd() {
		switch element := b.take(3); element {
		case one, pair:
			return Text(strconv.Itoa(element+1)) == t.stream.Channels
		case note:
			b.take(4)
			aligned, size := b.take(1), b.take(8)
			if size == 255 {
				size += b.take(8)
			}
			if aligned == 1 {
				b.at = (b.at + 7) / 8 * 8
			}
			b.at += 8 * size
		case fill:
			size := b.take(4)
			if size == 15 {
				size += b.take(8) - 1
			}
			b.at += 8 * size
		default:
			return false
		}
	}
	return false
}

// codec reads the sample description. It accepts H.264 video, and AAC-LC or ALAC audio.
func (t *track) codec(a atom) bool {
	const entry = 28 // size of an entry before its child boxes
	entries, ok := t.file.atoms(a.from+8, a.to)
	if count := t.file.read(a.from+4, 4); !ok || !bytes.Equal(count, []byte{0, 0, 0, 1}) || len(entries) != 1 || entries[0].to-entries[0].from < entry {
		return false
	}
	e := entries[0]
	if t.video {
		return e.kind == "avc1" && t.avc(e)
	}
	b := t.file.read(e.from, entry)
	if b == nil || binary.BigEndian.Uint16(b[8:]) != 0 || binary.BigEndian.Uint16(b[6:]) != 1 {
		return false // QuickTime's longer entry, or data in another file
	}
	parts, ok := t.file.atoms(e.from+entry, e.to)
	if !ok {
		return false
	}
	for _, a := range parts {
		body := t.file.readUpTo(a.from, int(min(256, a.to-a.from)))
		switch {
		case e.kind == "mp4a" && a.kind == "esds":
			t.aac = true
			return len(body) == int(a.to-a.from) && t.stream.esds(body)
		case e.kind == "alac" && a.kind == "alac":
			return t.stream.alac(body)
		}
	}
	return false
}
