package mp4

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
	"malla/node/media/videocodec"
)

// codec reads the sample description. It accepts H.264 video, and AAC-LC or ALAC audio.
func (t *track) codec(a box) bool {
	const entry = 28 // size of an entry before its child boxes
	entries, ok := boxesIn(t.file, a.from+8, a.to)
	if count := t.file.Read(a.from+4, 4); !ok || !bytes.Equal(count, []byte{0, 0, 0, 1}) || len(entries) != 1 || entries[0].to-entries[0].from < entry {
		return false
	}
	e := entries[0]
	if t.video {
		return e.kind == "avc1" && t.avc(e)
	}
	b := t.file.Read(e.from, entry)
	if b == nil || binary.BigEndian.Uint16(b[8:]) != 0 || binary.BigEndian.Uint16(b[6:]) != 1 {
		return false // QuickTime's longer entry, or data in another file
	}
	parts, ok := boxesIn(t.file, e.from+entry, e.to)
	if !ok {
		return false
	}
	for _, a := range parts {
		body := t.file.ReadUpTo(a.from, int(min(256, a.to-a.from)))
		switch {
		case e.kind == "mp4a" && a.kind == "esds":
			t.aac = true
			return len(body) == int(a.to-a.from) && readESDS(&t.stream, body)
		case e.kind == "alac" && a.kind == "alac":
			return readALAC(&t.stream, body)
		}
	}
	return false
}

// videoEntrySize is the size of a visual sample entry before its child boxes (ISO/IEC 14496-12, section
// 12.1.3).
const videoEntrySize = 78

// avc reads the sample entry of an H.264 track. It returns false for anything unusual, which is
// left to FFmpeg.
func (t *track) avc(e box) bool {
	b := t.file.Read(e.from, videoEntrySize)
	if b == nil || binary.BigEndian.Uint16(b[6:]) != 1 || bytes.Contains(b, []byte(media.ShrunkMark)) { // as the name of its encoder
		return false
	}
	parts, ok := boxesIn(t.file, e.from+videoEntrySize, e.to)
	var colors []byte
	for _, a := range parts {
		body := t.file.ReadUpTo(a.from, int(min(1024, a.to-a.from)))
		switch a.kind {
		case "avcC":
			ok = ok && t.stream.Codec == "" && videocodec.SkimAVC(&t.stream, body)
			t.config = body
		case "pasp":
			ok = ok && len(body) == 8 && bytes.Equal(body[:4], body[4:])
			t.stream.Aspect = "1:1"
		case "colr":
			colors = body
		case "btrt", "free":
		default: // such as boxes for 3D video
			ok = false
		}
	}
	return ok && t.stream.Codec != "" && t.stream.Width == ffprobe.Int(int64(binary.BigEndian.Uint16(b[24:]))) &&
		t.stream.Height == ffprobe.Int(int64(binary.BigEndian.Uint16(b[26:]))) && videocodec.MatchesColr(&t.stream, colors)
}

// checkFirstPacket reports whether the first packet exists. For AAC, it also checks that the first audio
// element (ISO/IEC 14496-3, table 4.85), after any data or fill elements, has the channels that the
// header declares.
func (t *track) checkFirstPacket(at int64) bool {
	const needed, one, pair, note, fill = 64, 0, 1, 4, 6
	if t.video {
		return t.startsWithIDR(at)
	}
	data := t.file.Read(at, needed)
	if data == nil || at < 0 || !t.aac {
		return data != nil
	}
	b := &binio.Bits{Data: data}
	for !b.AtEnd() {
		switch element := b.Take(3); element {
		case one, pair:
			return media.Text(strconv.Itoa(element+1)) == t.stream.Channels
		case note:
			b.Take(4)
			aligned, size := b.Take(1), b.Take(8)
			if size == 255 {
				size += b.Take(8)
			}
			if aligned == 1 {
				b.At = (b.At + 7) / 8 * 8
			}
			b.At += 8 * size
		case fill:
			size := b.Take(4)
			if size == 15 {
				size += b.Take(8) - 1
			}
			b.At += 8 * size
		default:
			return false
		}
	}
	return false
}

// startsWithIDR reports whether the first video packet starts with an IDR frame, preceded at most by
// harmless SEI messages, delimiters and repeated parameter sets. Other parameter sets might
// describe a different video.
func (t *track) startsWithIDR(at int64) bool {
	const whole, notes, film, pictures, mark = 5, 6, 7, 8, 9
	plain := []byte{0, 1, 5, 6} // SEI types that do not affect the stream's properties
	for range 8 {
		b := t.file.Read(at, 6)
		if b == nil {
			return false
		}
		size := int64(binary.BigEndian.Uint32(b))
		ok := false
		switch b[4] & 31 {
		case whole:
			return true
		case notes:
			ok = slices.Contains(plain, b[5])
		case film, pictures:
			ok = size < int64(len(t.config)) && bytes.Contains(t.config, t.file.ReadUpTo(at+4, int(size)))
		case mark:
			ok = true
		}
		if !ok {
			return false
		}
		at += 4 + size
	}
	return false
}
