package mp4

import (
	"bytes"
	"slices"
)

// An AACStream extracts the packets from an MP4 with one AAC packet per fragment, while FFmpeg writes it.
type AACStream struct {
	left []byte // an incomplete box
	at   int64  // time of the next packet
}

// Take reads the next bytes, and calls packet with each packet and its time in ticks. It returns the number of
// boxes that b completes. ok is false if one is damaged, or if the track does not have that AudioSpecificConfig.
func (s *AACStream) Take(b, config []byte, packet func(at int64, data []byte)) (completed int, ok bool) {
	const largest = 1 << 20 // bytes per box; a packet has a few hundred
	s.left = append(s.left, b...)
	for ; len(s.left) >= 8; completed++ {
		h, _ := parseBoxHeader(s.left[:8])
		if h.size < h.length || h.size > largest {
			return completed, false
		}
		if int64(len(s.left)) < h.size {
			break
		}
		body, ok := loadedBox(s.left[h.length:h.size]), true
		switch h.kind {
		case "moov":
			ok = hasConfig(sampleDescriptions(body), config)
		case "moof":
			s.at, ok = fragmentTime(body.find("traf"))
			s.at &= 1<<62 - 1
		case "mdat":
			packet(s.at, slices.Clone(body))
		}
		if !ok {
			return completed, false
		}
		s.left = s.left[h.size:]
	}
	return completed, true
}

// hasConfig reports whether the sample entries that FFmpeg wrote have config after the header of
// the decoder-specific descriptor (ISO/IEC 14496-1, section 8.3.3).
func hasConfig(entries, config []byte) bool {
	head := []byte{5, 0x80, 0x80, 0x80}
	i := bytes.Index(entries, head)
	return i >= 0 && len(entries) > i+len(head) && bytes.HasPrefix(entries[i+len(head)+1:], config)
}
