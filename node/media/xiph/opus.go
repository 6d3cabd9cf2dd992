package xiph

import (
	"malla/node/media"
	"malla/node/media/ffprobe"
)

// readOpus reads the identification header of Opus (RFC 7845, section 5.1).
func readOpus(b []byte) (h ffprobe.Header, lasts func([]byte) int64, ok bool) {
	const rate = 48000
	if len(b) < 19 || b[8]&0xf0 != 0 || b[9] < 1 || b[9] > 2 || b[18] != 0 {
		return h, nil, false
	}
	h.TimeBase = media.Rational{Num: 1, Den: rate}
	h.Audio = ffprobe.Stream{Codec: "opus", SampleRate: ffprobe.Int(rate), Channels: ffprobe.Int(int64(b[9])), Layout: ffprobe.ChannelLayout(b[9])}
	return h, OpusPacketSamples, true
}

// OpusPacketSamples returns the number of samples in a packet, from its first two bytes (RFC 6716, section
// 3.1).
func OpusPacketSamples(packet []byte) int64 {
	if len(packet) == 0 || packet[0]&3 == 3 && len(packet) < 2 {
		return 0
	}
	kind := packet[0] >> 3
	var frame int64
	switch {
	case kind < 12:
		frame = max(480, 960*int64(kind&3))
	case kind < 16:
		frame = 480 << (kind & 1)
	default:
		frame = 120 << (kind & 3)
	}
	switch packet[0] & 3 {
	case 0:
		return frame
	case 3:
		return frame * int64(packet[1]&0x3f)
	}
	return 2 * frame
}
