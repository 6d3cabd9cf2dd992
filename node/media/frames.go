package media

import (
	"bytes"
	"errors"
	"io"
)

// MP3, ADTS and AC-3 files have no file header, only frames, possibly after an ID3 tag. A single
// sync word also occurs in random data, so detection requires a chain of consistent frames.
const minFrameChain = 4

// maxJunk is how many bytes bad taggers may leave before the first MP3 frame.
const maxJunk = 4 << 10

const (
	maxID3Tags = 8  // the most consecutive tags that are skipped
	id3Header  = 10 // bytes
)

// sniffTagged detects the container after any ID3 tags.
func sniffTagged(head []byte) (Container, bool) {
	junk := maxJunk
	for {
		size, tag := id3Size(head)
		if !tag {
			return sniffFrames(head, junk)
		}
		if size >= int64(len(head)) {
			return MP3, true // the frames are beyond head; ffprobe decides
		}
		head = head[size:]
		junk = len(head) // padding after a tag can be long
	}
}

// allowsID3Prefix holds the containers that have their own header, but to which taggers still prepend ID3
// tags.
var allowsID3Prefix = map[Container]bool{FLAC: true, WavPack: true, TTA: true, APE: true, MPC7: true, MPC8: true}

// sniffFrames detects the formats that may follow an ID3 tag. MP3 frames may start after up to junk
// bytes.
func sniffFrames(head []byte, junk int) (Container, bool) {
	if c, ok := sniffMagic(head); ok && allowsID3Prefix[c] {
		return c, true
	}
	return sniffChain(head, junk)
}

// id3Size returns the length of an ID3v2 tag (id3.org, ID3v2.4 section 3.1)
// with its header and footer.
func id3Size(b []byte) (int64, bool) {
	if len(b) < id3Header || string(b[:3]) != "ID3" || b[3] == 0xff || b[4] == 0xff {
		return 0, false
	}
	var size int64
	for _, c := range b[6:10] {
		if c&0x80 != 0 {
			return 0, false
		}
		size = size<<7 | int64(c)
	}
	size += id3Header
	if b[5]&0x10 != 0 {
		size += id3Header
	}
	return size, true
}

// isChain reports whether b starts with consistent frames. next returns a frame's length, or zero
// if there is none, and the bits that all frames must share. A short file may have fewer frames if
// it ends after a whole frame or with tags.
func isChain(b []byte, next func([]byte) (length int, same uint32)) bool {
	var first uint32
	for count := range minFrameChain {
		if count >= 2 && isTail(b) {
			return true
		}
		length, same := next(b)
		if length == 0 || count > 0 && same != first {
			return false
		}
		first = same
		if length > len(b) {
			return count >= 2 // the last one is cut off
		}
		b = b[length:]
	}
	return true
}

// isTail reports whether b is what follows the last frame of a short file: nothing, padding or
// tags.
func isTail(b []byte) bool {
	const padding, ending = 16, 32 + id3v1Size // bytes to examine
	if len(bytes.Trim(b[:min(padding, len(b))], "\x00")) == 0 {
		return true
	}
	for _, tag := range []string{"TAG", "APETAGEX", "LYRICSBEGIN", "ID3"} {
		if bytes.HasPrefix(b, []byte(tag)) {
			return true
		}
	}
	return bytes.Contains(b[max(0, len(b)-ending):], []byte("APETAGEX"))
}

// ADTSFrame reads an ADTS header (ISO/IEC 13818-7, section 6.2). It returns the frame's length, or
// zero if there is no frame, and the bits that all frames of a stream share.
func ADTSFrame(b []byte) (int, uint32) {
	if len(b) < 7 || b[0] != 0xff || b[1]&0xf6 != 0xf0 || b[2]>>2&0x0f > 12 {
		return 0, 0
	}
	length := int(b[3]&0x03)<<11 | int(b[4])<<3 | int(b[5])>>5
	if length <= 7 {
		return 0, 0
	}
	return length, uint32(b[1])<<16 | uint32(b[2]&0xfd)<<8 | uint32(b[3]&0xc0)
}

// ac3BitRates are in kbit/s (ATSC A/52, table 5.18).
var ac3BitRates = [19]int{32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320, 384, 448, 512, 576, 640}

// ac3Frame reads an AC-3 header (ATSC A/52, section 5.3).
func ac3Frame(b []byte) (int, uint32) {
	if len(b) < 6 || b[0] != 0x0b || b[1] != 0x77 || b[5]>>3 > 10 {
		return 0, 0
	}
	rate, size := b[4]>>6, int(b[4]&0x3f)
	if rate == 3 || size/2 >= len(ac3BitRates) {
		return 0, 0
	}
	kbit := ac3BitRates[size/2]
	length := [3]int{4 * kbit, 2 * (320*kbit/147 + size&1), 6 * kbit}[rate]
	return length, uint32(rate)<<8 | uint32(b[5]>>3)
}

// eac3Frame reads an E-AC-3 header (ATSC A/52, annex E).
func eac3Frame(b []byte) (int, uint32) {
	if len(b) < 6 || b[0] != 0x0b || b[1] != 0x77 || b[5]>>3 < 11 || b[5]>>3 > 16 {
		return 0, 0
	}
	return 2 * (int(b[2]&7)<<8 | int(b[3]) + 1), uint32(b[4]>>6)<<8 | uint32(b[5]>>3)
}

var (
	mpegBitRates = [2][3][15]int{ // kbit/s: MPEG-1 and 2, layers I to III
		{
			{0, 32, 64, 96, 128, 160, 192, 224, 256, 288, 320, 352, 384, 416, 448},
			{0, 32, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320, 384},
			{0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320},
		}, {
			{0, 32, 48, 56, 64, 80, 96, 112, 128, 144, 160, 176, 192, 224, 256},
			{0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160},
			{0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160},
		},
	}
	mpegSampleRates = [3]int{44100, 48000, 32000} // MPEG-1; halves and quarters for 2 and 2.5
)

// mpegFrame reads an MPEG audio header (ISO/IEC 11172-3, section 2.4.1.3;
// 13818-3 for the lower rates). Free-format frames are not recognised.
func mpegFrame(b []byte) (int, uint32) {
	if len(b) < 4 || b[0] != 0xff || b[1]&0xe0 != 0xe0 {
		return 0, 0
	}
	version, layer := b[1]>>3&3, int(4-b[1]>>1&3) // version 3: MPEG-1, 2: MPEG-2, 0: MPEG-2.5
	bits, rate := int(b[2]>>4), int(b[2]>>2&3)
	if version == 1 || layer == 4 || bits == 0 || bits == 15 || rate == 3 {
		return 0, 0
	}
	low, sampleRate := 0, mpegSampleRates[rate]
	switch version {
	case 2:
		low, sampleRate = 1, sampleRate/2
	case 0:
		low, sampleRate = 1, sampleRate/4
	}
	bitRate := mpegBitRates[low][layer-1][bits] * 1000
	padding := int(b[2] >> 1 & 1)
	var length int
	switch {
	case layer == 1:
		length = (12*bitRate/sampleRate + padding) * 4
	case layer == 3 && low == 1:
		length = 72*bitRate/sampleRate + padding
	default:
		length = 144*bitRate/sampleRate + padding
	}
	return length, uint32(b[1]&0xfe)<<8 | uint32(b[2]&0x0c)
}

// SniffReader is like [Sniff] but skips ID3 tags of any size. uncounted reports that no header has
// the duration, so that the frames must be counted.
func SniffReader(r io.ReaderAt) (c Container, ok, uncounted bool, err error) {
	var at int64
	var head []byte
	buf := getPage()
	defer putPage(buf)
	for range maxID3Tags {
		if head, err = readHead(r, at, buf[:]); err != nil {
			return "", false, false, err
		}
		size, tag := id3Size(head)
		if !tag {
			break
		}
		at += size
	}
	if at == 0 {
		c, ok = Sniff(head)
	} else {
		c, ok = sniffFrames(head, len(head)) // only audio follows such a tag
	}
	return c, ok, c.lacksDuration() || c == MP3 && !hasFrameCount(head), nil
}

func readHead(r io.ReaderAt, at int64, head []byte) ([]byte, error) {
	n, err := r.ReadAt(head, at)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return head[:n], nil
}

// hasFrameCount reports whether the first MP3 frame holds a frame count (Xing, LAME or Fraunhofer).
func hasFrameCount(head []byte) bool {
	c, _, _ := readCount(head)
	return c.present && c.frames > 0
}

// sniffChain detects a file that consists of audio frames. MP3 frames may start after up to junk bytes.
func sniffChain(head []byte, junk int) (Container, bool) {
	switch {
	case isChain(head, ADTSFrame):
		return AAC, true
	case isChain(head, ac3Frame):
		return AC3, true
	case isChain(head, eac3Frame):
		return EAC3, true
	}
	for at := range min(junk, len(head)) {
		if head[at] == 0xff && isChain(head[at:], mpegFrame) {
			return MP3, true
		}
	}
	return "", false
}
