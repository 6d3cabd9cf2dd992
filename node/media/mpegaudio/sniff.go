package mpegaudio

import (
	"bytes"

	"malla/node/media"
	"malla/node/media/id3"
)

// minFrameChain is how many consistent frames in a row identify a file. It has no header, and a single
// sync word also occurs in random data.
const minFrameChain = 4

// Sniff detects a file that consists of audio frames. MP3 frames may start after up to junk bytes.
func Sniff(head []byte, junk int) (media.Container, bool) {
	switch {
	case isChain(head, ADTSFrame):
		return media.AAC, true
	case isChain(head, ac3Frame):
		return media.AC3, true
	case isChain(head, eac3Frame):
		return media.EAC3, true
	}
	for at := range min(junk, len(head)) {
		if head[at] == 0xff && isChain(head[at:], mpegFrame) {
			return media.MP3, true
		}
	}
	return "", false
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
		if size, tag := id3.Size(b); tag && count > 0 && size < int64(len(b)) { // recorded streams have tags between their frames
			b = b[size:]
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
	const padding, ending = 16, 32 + id3.V1Size // bytes to examine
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
