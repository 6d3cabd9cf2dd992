package transcode

import (
	"context"
	"slices"

	"malla/node/ffmpeg"
)

// FFmpeg's AAC encoder meets a bitrate only on average. So about half a second of packets is
// grouped into one frame and padded to a fixed size.

const (
	aacPackets = 24
	adtsHead   = 7 // bytes
)

// aacRate returns the bitrate to request from the encoder, in bits per second, so that the packets
// fit their frames. It overshoots by at most 6 percent, measured with noise, clicks and pauses.
func aacRate(rate int) int {
	const percent = 93
	return (AACFrames.Size(rate)/aacPackets - adtsHead) * 8 * frameHertz / ffmpeg.AACPacketSamples * percent / 100
}

// runAACFrames runs an ffmpeg that writes ADTS, and groups its packets into frames.
func (t *Transcoder) runAACFrames(ctx context.Context, v ffmpeg.InputFile, run audioRun, out *frameReader, channels int) error {
	var packets [][]byte
	hand := func() error {
		_, err := out.Write(aacFrame(packets, out.size, channels))
		packets = nil
		return err
	}
	adts := &adtsReader{take: func(packet []byte) error {
		packets = append(packets, packet)
		if len(packets) < aacPackets {
			return nil
		}
		return hand()
	}}
	if err := t.runAudio(ctx, v, run, adts, &adts.taken); err != nil || len(packets) == 0 {
		return err
	}
	return hand() // the last, incomplete frame
}

// aacFrame encodes packets as exactly size bytes of ADTS. Silence replaces missing packets, and the
// largest ones if they do not all fit.
func aacFrame(packets [][]byte, size, channels int) []byte {
	packets = slices.Clone(packets)
	for len(packets) < aacPackets {
		packets = append(packets, silentPacket[channels])
	}
	spare := size
	for _, p := range packets {
		spare -= adtsHead + len(p)
	}
	for spare < 0 {
		largest := 0
		for i, p := range packets {
			if len(p) > len(packets[largest]) {
				largest = i
			}
		}
		spare += len(packets[largest]) - len(silentPacket[channels])
		packets[largest] = silentPacket[channels]
	}
	frame := make([]byte, 0, size)
	for i, p := range packets {
		more := spare / (aacPackets - i)
		spare -= more
		length := adtsHead + len(p) + more
		const lowComplexity, at48kHz = 1 << 6, 3 << 2
		frame = append(frame, 0xff, 0xf1, lowComplexity|at48kHz, byte(channels<<6|length>>11), byte(length>>3), byte(length<<5|0x1f), 0xfc)
		frame = append(frame, padded(p, more)...)
	}
	return frame
}

// padded returns an AAC packet enlarged by more bytes. The padding consists of fill elements before
// the end marker (ISO/IEC 14496-3, section 4.4.2.7).
func padded(packet []byte, more int) []byte {
	if more == 0 {
		return packet
	}
	const fill, end, elementBits, countBits, most = 0b110, 0b111, 3, 4, 14
	out := append(slices.Clone(packet), make([]byte, more)...)
	at := len(packet) * 8 // becomes the position after the last set bit, which ends the marker
	for at > 0 && packet[(at-1)/8]>>(7-(at-1)%8)&1 == 0 {
		at--
	}
	at -= elementBits
	write := func(value, bits int) {
		for ; bits > 0; bits-- {
			mask := byte(1) << (7 - at%8)
			out[at/8] &^= mask
			if value>>(bits-1)&1 == 1 {
				out[at/8] |= mask
			}
			at++
		}
	}
	for (at+elementBits+7)/8 < len(out) {
		n := min((len(out)*8-elementBits-at-elementBits-countBits)/8, most)
		write(fill, elementBits)
		write(n, countBits)
		for range n {
			write(0, 8)
		}
	}
	write(end, elementBits)
	return out
}
