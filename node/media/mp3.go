package media

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// mp3TimeBase is FFmpeg's time base for MP3. Every sample rate divides its denominator.
var mp3TimeBase = Rational{1, 14112000}

const (
	// sameFrames masks the header bits in which FFmpeg requires the first two frames to agree.
	sameFrames = 0xfffe0ccf
	// mp3ReadSize is how many bytes FFmpeg reads of an MP3 at once.
	mp3ReadSize = 1024
	// maxCounted is the size in bytes of the largest file whose frames are counted here.
	maxCounted = 512 << 20
)

// readMP3 reads the tags, and the frame count from the first frame. If there is none, it counts the
// frames.
func readMP3(w *fileReader) (headerInfo, bool) {
	t, at, ok := readID3(w)
	if !ok {
		return headerInfo{}, false
	}
	s := headerInfo{timeBase: mp3TimeBase, covers: t.covers, chapters: t.chapters}
	if s.tags, ok = t.tags(); !ok {
		return headerInfo{}, false
	}
	var count mp3Count
	if first, ok := w.mpeg(at); ok {
		if count, ok = first.count(w, at); !ok {
			return headerInfo{}, false
		}
		if count.present {
			at += int64(first.length)
		}
	}
	at, second, ok := w.firstMPEG(at)
	if !ok || count.present && count.sampleRate != second.rate {
		return headerInfo{}, false
	}
	frames := count.frames
	if !count.present {
		if frames, ok = w.countMPEG(at, second); !ok {
			return headerInfo{}, false
		}
		s.counted = true
	}
	ticks := mp3TimeBase.Den / int64(second.rate)
	s.start = int64(count.delay) * ticks
	s.length = frames * int64(second.samples) * ticks
	s.audio = streamJSON{
		Codec:      "mp3",
		SampleFmt:  "fltp",
		SampleRate: intText(int64(second.rate)),
		Channels:   "2",
		Layout:     "stereo",
		BitRate:    intText(count.rate),
	}
	if second.channels == 1 {
		s.audio.Channels, s.audio.Layout = "1", "mono"
	}
	if count.rate == 0 {
		rate, steady, sure := w.firstRate(at)
		if !steady && (count.present || !sure) { // we cannot tell which frames FFmpeg would average
			return headerInfo{}, false
		}
		s.audio.BitRate = intText(rate)
	}
	return s, true
}

// An mpegFrameHead is the header of a layer III frame.
type mpegFrameHead struct {
	header   uint32
	length   int // bytes
	rate     int // Hz
	channels int
	samples  int
	bits     int64 // per second
}

// mpeg reads the frame header at an offset.
func (w *fileReader) mpeg(at int64) (h mpegFrameHead, ok bool) {
	b := w.read(at, 4)
	if b == nil {
		return h, false
	}
	h.length, _ = mpegFrame(b)
	if h.length == 0 || b[1]>>1&3 != 1 {
		return h, false
	}
	h.header, h.channels, h.samples, h.rate = binary.BigEndian.Uint32(b), 2, 1152, mpegSampleRates[b[2]>>2&3]
	low := 0
	switch b[1] >> 3 & 3 {
	case 2:
		low, h.samples, h.rate = 1, 576, h.rate/2
	case 0:
		low, h.samples, h.rate = 1, 576, h.rate/4
	}
	if b[3]>>6 == 3 {
		h.channels = 1
	}
	h.bits = int64(mpegBitRates[low][2][b[2]>>4]) * 1000
	return h, true
}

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
func (h mpegFrameHead) count(w *fileReader, at int64) (c mp3Count, ok bool) {
	c, size, varies := readCount(w.readUpTo(at, maxXingBytes))
	if !c.present {
		return c, true
	}
	rest := w.audioEnd() - at - 4
	if c.frames == 0 || size > 0 && rest > size && rest-size > size>>4 { // concatenated files, where the header describes only the first
		return c, false
	}
	if varies && size > 0 {
		c.rate = Rescale(size, Rational{8 * int64(h.rate), 1}, Rational{c.frames * int64(h.samples), 1})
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
		both := int(bigEndian(b[at+lameDelay:][:3]))
		c.delay, c.padding = both>>12+mp3DecoderDelay, both&0xfff
	}
	return c, size
}

// mp3Junk is how many bytes FFmpeg searches for the first frame.
const mp3Junk = 64 << 10

// firstMPEG finds the first frame at or after an offset that is followed by another frame. Taggers
// may leave zeros before it, and editors half a frame.
func (w *fileReader) firstMPEG(at int64) (int64, mpegFrameHead, bool) {
	for end := at + mp3Junk; at < end; at++ {
		var ok bool
		if at, ok = w.syncMPEG(at); !ok || at >= end {
			break
		}
		if h, ok := w.mpeg(at); ok {
			if next, ok := w.mpeg(at + int64(h.length)); ok && h.header&sameFrames == next.header&sameFrames {
				return at, h, true
			}
		}
	}
	return 0, mpegFrameHead{}, false
}

// syncMPEG finds the next offset at which any MPEG audio frame could start.
func (w *fileReader) syncMPEG(at int64) (int64, bool) {
	for at+4 <= w.size {
		b := w.readUpTo(at, 4<<10)
		for i := 0; i+4 <= len(b); i++ {
			next := bytes.IndexByte(b[i:len(b)-3], 0xff)
			if next < 0 {
				break
			}
			i += next
			if length, _ := mpegFrame(b[i:]); length > 0 {
				return at + int64(i), true
			}
		}
		if len(b) < 4 {
			break
		}
		at += int64(len(b) - 3)
	}
	return 0, false
}

// countMPEG counts the frames from an offset to the end as FFmpeg does. It skips junk between
// frames, but junk at the end counts as a frame unless it is a tag. ok is false if the frames
// differ in format.
func (w *fileReader) countMPEG(at int64, first mpegFrameHead) (frames int64, ok bool) {
	const kind = 0xfffe0c00 // header bits for version, layer and sample rate
	if w.size > maxCounted {
		return 0, false
	}
	for at < w.size {
		h, ok := w.mpeg(at)
		if !ok {
			if at == w.audioEnd() {
				return frames, true
			}
			if at, ok = w.syncMPEG(at); !ok {
				return frames + 1, w.err == nil
			}
			h, ok = w.mpeg(at)
		}
		if !ok || h.header&kind != first.header&kind || h.channels != first.channels {
			return 0, false
		}
		frames++
		at += int64(h.length)
	}
	return frames, w.err == nil
}

// firstRate returns the bitrate that FFmpeg reports for a file without a frame count: the mean of
// the frames that start in the data it reads while probing. steady means that they all have the
// same bitrate. sure is false if they vary and there is junk between them.
func (w *fileReader) firstRate(at int64) (rate int64, steady, sure bool) {
	const looked = 50 // frames
	read, begin := int64(0), at
	steady = true
	for n := int64(1); (n <= looked || at+4 <= begin+read) && at < w.size; n++ {
		h, ok := w.mpeg(at)
		if !ok {
			tagged := w.size-at <= id3v1Size
			return rate, steady && tagged, steady || tagged
		}
		steady = steady && (n == 1 || h.bits == rate)
		rate += (h.bits - rate) / n
		if at += int64(h.length); n <= looked {
			read = (at - begin + mp3ReadSize - 1) / mp3ReadSize * mp3ReadSize
		}
	}
	return rate, steady, true
}
