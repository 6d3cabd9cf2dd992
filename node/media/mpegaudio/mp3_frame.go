package mpegaudio

import (
	"encoding/binary"

	"malla/node/media/internal/binio"
)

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

// An mpegFrameHead is the header of a layer III frame.
type mpegFrameHead struct {
	header   uint32
	length   int // bytes
	rate     int // Hz
	channels int
	samples  int
	bits     int64 // per second
}

// frameAt reads the frame header at an offset.
func frameAt(r *binio.Reader, at int64) (h mpegFrameHead, ok bool) {
	b := r.Read(at, 4)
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
