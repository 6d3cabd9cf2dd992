package mpeg

import (
	"bytes"
	"io"

	"malla/node/media"
	"malla/node/media/internal/demux"
)

// An MPEG stream carries a clock, which restarts where two recordings were concatenated. FFmpeg
// then reports the duration of the last recording, or less.

const (
	clockSamples = 16        // number of evenly spaced samples of the clock
	clockReach   = 256 << 10 // bytes; a tenth of a second, within which the clock must repeat
	clockLeast   = 4 << 20   // files up to this size are read whole
)

// clocks maps a container to the function that finds the first clock reference in a buffer.
var clocks = map[media.Container]func([]byte) (int64, bool){media.MPEGTS: transportClock, media.MPEGPS: programClock}

// clockSpans returns the byte ranges in which the clock is sampled.
func clockSpans(size int64) []media.Span {
	if size <= clockLeast {
		return []media.Span{{From: 0, To: size}}
	}
	var all []media.Span
	for n := range int64(clockSamples) {
		at := size / clockSamples * n
		all = append(all, media.Span{From: at, To: min(at+clockReach, size)})
	}
	return all
}

// ClockRestarts reports whether the clock of an MPEG stream jumps backwards anywhere.
func ClockRestarts(r io.ReaderAt, size int64, c media.Container) bool {
	read := clocks[c]
	if read == nil {
		return false
	}
	last := int64(-1)
	for _, s := range clockSpans(size) {
		b := make([]byte, s.To-s.From)
		n, err := r.ReadAt(b, s.From)
		if err != nil && err != io.EOF {
			return false // a later read will report the error
		}
		for b = b[:n]; len(b) > 0; b = b[min(len(b), clockReach/4):] {
			now, ok := read(b)
			if ok && now < last {
				return true
			}
			if ok {
				last = now
			}
		}
	}
	return false
}

// transportClock finds a program clock reference (ISO/IEC 13818-1, section 2.4.3.4), in 1/90000 s.
// Discs and some receivers use packets of more than 188 bytes.
func transportClock(b []byte) (int64, bool) {
	const sync, packet = 0x47, 188
	for at := 0; at+3*208 < len(b); at++ {
		for _, length := range []int{packet, 192, 204} {
			if b[at] != sync || b[at+length] != sync || b[at+2*length] != sync {
				continue
			}
			for p := b[at:]; len(p) >= packet && p[0] == sync; p = p[min(length, len(p)):] {
				if p[3]&0x20 != 0 && p[4] >= 7 && p[5]&0x10 != 0 {
					return int64(p[6])<<25 | int64(p[7])<<17 | int64(p[8])<<9 | int64(p[9])<<1 | int64(p[10])>>7, true
				}
			}
			return 0, false
		}
	}
	return 0, false
}

// programClock finds a system clock reference (ISO/IEC 13818-1, section 2.5.3.4, and
// 11172-1, section 2.4.3.2), in 1/90000 s.
func programClock(b []byte) (int64, bool) {
	for {
		at := bytes.Index(b, []byte{0, 0, 1, 0xba})
		if at < 0 || len(b) < at+10 {
			return 0, false
		}
		switch p := b[at+4:]; {
		case p[0]>>6 == 1: // MPEG-2
			return int64(p[0]>>3&7)<<30 | int64(p[0]&3)<<28 | int64(p[1])<<20 | int64(p[2]>>3)<<15 | int64(p[2]&3)<<13 | int64(p[3])<<5 | int64(p[4]>>3), true
		case p[0]>>4 == 2: // MPEG-1
			return int64(p[0]>>1&7)<<30 | int64(p[1])<<22 | int64(p[2]>>1)<<15 | int64(p[3])<<7 | int64(p[4]>>1), true
		}
		b = b[at+4:]
	}
}

// Outline adds the ranges that [ClockRestarts] reads.
func Outline(o *demux.Outliner) { o.Spans = append(o.Spans, clockSpans(o.File.Size)...) }
