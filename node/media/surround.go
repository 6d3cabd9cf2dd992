package media

import (
	"bytes"
	"encoding/binary"
	"io"
)

// HasSurroundBelow reports whether an MP4, AAC or Opus file that FFmpeg wrote has lossy audio with more than two
// channels, and fewer bits per second than limit. Only MP4 states its rate: in the others, any counts.
func HasSurroundBelow(f io.ReaderAt, size int64, limit uint32) bool {
	w := plainReader(f, size)
	head := w.readUpTo(0, 64)
	if _, opus, ok := bytes.Cut(head, []byte("OpusHead")); ok { // RFC 7845, section 5.1
		return len(opus) > 1 && opus[1] > 2
	}
	if _, format := ADTSFrame(head); format != 0 {
		return head[2]&1<<2|head[3]>>6 > 2
	}
	return w.mp4SurroundBelow(limit)
}

// mp4SurroundBelow reports whether an AAC track has more than two channels, and fewer bits per second than limit.
func (w *fileReader) mp4SurroundBelow(limit uint32) bool {
	const beforeEntries, beforeBoxes = 8, 28 // bytes in stsd and in mp4a
	moov := w.descendExactly(atom{to: w.size}, "moov")
	parts, _ := w.atoms(moov.from, moov.to)
	for _, a := range parts {
		a = w.descendExactly(a, "mdia", "minf", "stbl", "stsd")
		a = w.descendExactly(atom{from: a.from + beforeEntries, to: a.to}, "mp4a")
		a = w.descendExactly(atom{from: a.from + beforeBoxes, to: a.to}, "esds")
		decoder, specific := aacDescriptors(w.readUpTo(a.from, int(min(256, a.to-a.from))))
		if len(specific) >= 2 && specific[1]>>3&15 > 2 && binary.BigEndian.Uint32(decoder[9:]) < limit {
			return true
		}
	}
	return false
}
