package xiph

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// readVorbis reads the identification header (Vorbis I, section 4.2), and the packet durations from
// the setup header.
func readVorbis(b []byte, setup *binio.Reader) (h ffprobe.Header, lasts func([]byte) int64, ok bool) {
	if setup == nil || len(b) != 30 || b[29] != 1 || !bytes.Equal(b[7:11], make([]byte, 4)) {
		return h, nil, false
	}
	channels, rate := b[11], binary.LittleEndian.Uint32(b[12:])
	short, long := int64(1)<<(b[28]&15), int64(1)<<(b[28]>>4)
	modes, ok := vorbisModes(setup)
	if !ok || channels < 1 || channels > 2 || rate == 0 || rate > media.MaxSampleRate || short > long || short < 64 || long > 8192 {
		return h, nil, false
	}
	h.TimeBase = media.Rational{Num: 1, Den: int64(rate)}
	h.Audio = ffprobe.Stream{Codec: "vorbis", SampleRate: ffprobe.Int(int64(rate)),
		Channels: ffprobe.Int(int64(channels)), Layout: ffprobe.ChannelLayout(channels),
		BitRate: ffprobe.Int(int64(binary.LittleEndian.Uint32(b[20:])))}
	before := short
	number := bits.Len(uint(len(modes) - 1)) // bits in a mode number
	return h, func(packet []byte) int64 {
		if len(packet) == 0 || packet[0]&1 != 0 {
			return 0
		}
		mode := int(packet[0] >> 1 & (1<<number - 1))
		if mode >= len(modes) {
			return 0
		}
		size := short
		if modes[mode] {
			size = long
			before = short
			if packet[0]>>(1+number)&1 != 0 {
				before = long
			}
		}
		samples := (before + size) / 4
		before = size
		return samples
	}, true
}

// vorbisModes reports for each mode whether it uses long blocks. The modes are at the end of the
// setup header, whose earlier parts cannot be skipped, so it reads them backwards: 41 bits each, 32
// of them zero, preceded by their count.
func vorbisModes(setup *binio.Reader) (long []bool, ok bool) {
	const most = 64 // bytes
	n := min(setup.Size, most)
	b := setup.Read(setup.Size-n, int(n))
	if string(setup.Read(0, 7)) != "\x05vorbis" || b == nil {
		return nil, false
	}
	at := 8 * len(b) // bit offset, least significant bit first
	take := func(count int) (v int) {
		for range count {
			at--
			if at < 0 {
				return -1
			}
			v = v<<1 | int(b[at/8]>>(at%8)&1)
		}
		return v
	}
	for take(1) == 0 { // up to the framing bit
	}
	var all []bool
	for at > 41+6 && len(all) < 64 && take(8) <= 63 && take(32) == 0 {
		all = append(all, take(1) == 1)
		here := at
		if take(6)+1 == len(all) { // an earlier mode may look like the count
			long = slices.Clone(all)
		}
		at = here
	}
	slices.Reverse(long)
	return long, len(long) == 2 // other counts are false matches
}
