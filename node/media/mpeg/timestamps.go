package mpeg

// Times in a transport stream.
const (
	Second   = 90_000
	tsWrap   = 1 << 33
	tsOrigin = 100 * Second // time of the first frame in pieces, so that none is negative
	tsPause  = 10 * Second  // a longer gap in all tracks is a jump of the clock, as in FFmpeg
	tsSkew   = 3 * Second   // how far a track may lag behind the others
)

func readStamp(b []byte) int64 {
	return int64(b[0]>>1&7)<<30 | int64(b[1])<<22 | int64(b[2]>>1)<<15 | int64(b[3])<<7 | int64(b[4]>>1)
}

func writeStamp(b []byte, t int64) {
	copy(b, []byte{b[0]&0xf1 | byte(t>>29)&0x0e, byte(t >> 22), byte(t>>14) | 1, byte(t >> 7), byte(t<<1) | 1})
}

// programStamps is like [tsPacket.stamps] for the packet of a program stream with which b begins.
func programStamps(b []byte) (pts, dts []byte) {
	if len(b) < 11 {
		return nil, nil
	}
	stamps, flags := b[9:], b[7]>>6
	if b[6]>>6 != 2 { // MPEG-1: stuffing and the buffer size come first
		for stamps = b[6:]; len(stamps) > 3 && stamps[0] == 0xff; {
			stamps = stamps[1:]
		}
		if stamps[0]>>6 == 1 {
			stamps = stamps[2:]
		}
		flags = stamps[0] >> 4
	}
	at := 5 * int(flags&1)
	if flags>>1 != 1 || len(stamps) < at+5 {
		return nil, nil
	}
	return stamps[:5], stamps[at : at+5]
}
