package mpegaudio

import (
	"bytes"
	"encoding/binary"
	"slices"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/internal/binio"
)

// An mp3Count holds the Xing or VBRI header in the first frame.
type mp3Count struct {
	present    bool
	frames     int64
	delay      int   // samples that players skip at the start
	padding    int   // samples that the encoder added at the end
	rate       int64 // bits/s, for variable bitrates
	sampleRate int   // sample rate of the first frame, in Hz
}

// count reads the Xing or VBRI header in the first frame. ok is false if it is implausible.
func (h mpegFrameHead) count(r *binio.Reader, at int64) (c mp3Count, ok bool) {
	c, size, varies := readCount(r.ReadUpTo(at, maxXingBytes))
	if !c.present {
		return c, true
	}
	rest := ape.AudioEnd(r) - at - 4
	if c.frames == 0 || size > 0 && rest > size && rest-size > size>>4 { // concatenated files, where the header describes only the first
		return c, false
	}
	if varies && size > 0 {
		c.rate = media.Rescale(size, media.Rational{Num: 8 * int64(h.rate), Den: 1}, media.Rational{Num: c.frames * int64(h.samples), Den: 1})
	}
	c.sampleRate = h.rate
	return c, c.frames < 1<<31/int64(h.samples)
}

// maxXingBytes is how many bytes of a frame may hold a Xing or VBRI header.
const maxXingBytes = 256

// readCount reads the Xing or VBRI header of the frame at the start of b: the number of following
// frames, their size in bytes, and whether their bitrate varies.
func readCount(b []byte) (c mp3Count, size int64, varies bool) {
	if length, _ := mpegFrame(b); length == 0 || len(b) < maxXingBytes || b[1]>>1&3 != 1 {
		return c, 0, false
	}
	mono := b[3]>>6 == 3
	mark := map[bool]int{false: 4 + 32, true: 4 + 17}[mono]
	if b[1]>>3&3 != 3 { // MPEG-2 or 2.5
		mark = map[bool]int{false: 4 + 17, true: 4 + 9}[mono]
	}
	if bytes.HasPrefix(b[mark:], []byte("Xing")) || bytes.HasPrefix(b[mark:], []byte("Info")) {
		varies = b[mark] == 'X'
		c, size = readXing(b[mark:])
	}
	const fraunhofer = 4 + 32
	if bytes.HasPrefix(b[fraunhofer:], []byte("VBRI\x00\x01")) {
		varies = true
		size, c.frames = int64(binary.BigEndian.Uint32(b[fraunhofer+10:])), int64(binary.BigEndian.Uint32(b[fraunhofer+14:]))
		c.present = true
	}
	return c, size, varies
}

// readXing reads the Xing header and the LAME header after it.
func readXing(b []byte) (c mp3Count, size int64) {
	flags, at := b[7], 8
	if flags&1 != 0 {
		c.frames = int64(binary.BigEndian.Uint32(b[at:]))
		at += 4
	}
	if flags&2 != 0 {
		size = int64(binary.BigEndian.Uint32(b[at:]))
		at += 4
	}
	if flags&4 != 0 {
		at += 100
	}
	if flags&8 != 0 {
		at += 4
	}
	c.present = c.frames > 0 || size > 0
	if slices.Contains([]string{"LAME", "Lavf", "Lavc"}, string(b[at:at+4])) {
		both := int(binio.Uint(b[at+lameDelay:][:3]))
		c.delay, c.padding = both>>12+mp3DecoderDelay, both&0xfff
	}
	return c, size
}

// HasFrameCount reports whether the first MP3 frame holds a frame count (Xing, LAME or Fraunhofer).
func HasFrameCount(head []byte) bool {
	c, _, _ := readCount(head)
	return c.present && c.frames > 0
}
