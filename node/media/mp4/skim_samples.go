package mp4

import (
	"encoding/binary"

	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// samples reads the sample tables: the codec, and the durations and sizes of the packets.
func (t *track) samples(table box) bool {
	parts, ok := boxesIn(t.file, table.from, table.to)
	if !ok {
		return false
	}
	by := map[string]box{}
	for _, a := range parts {
		if by[a.kind].kind != "" || a.kind == "stz2" || !t.video && (a.kind == "ctts" || a.kind == "stss") {
			return false
		}
		by[a.kind] = a
	}
	if !t.codec(by["stsd"]) {
		return false
	}
	length, packets, ok := readDurations(t.file, by["stts"])
	size, sized, ok2 := t.sizes(by["stsz"])
	placed, ok3 := t.countPlaced(by["stsc"], by["stco"], by["co64"])
	if !ok || !ok2 || !ok3 || packets != sized || placed != sized || !t.readDelay(by["ctts"], packets) || !t.checkKeyframes(by["stss"], packets) {
		return false
	}
	if t.video {
		t.stream.FPS = ffprobe.Int(packets*t.timeBase.Den) + "/" + ffprobe.Int(length)
	}
	t.length = min(t.length, length)
	if t.length <= 0 || size > 1<<50/t.timeBase.Den {
		return false
	}
	t.stream.BitRate = ffprobe.Int(size * 8 * t.timeBase.Den / t.length)
	return true
}

// readDurations sums the packet durations in an stts box.
func readDurations(r *binio.Reader, a box) (length, packets int64, ok bool) {
	ok = eachRow(r, a, 8, 2, func(row []byte) bool {
		n, each := int64(binary.BigEndian.Uint32(row)), int64(binary.BigEndian.Uint32(row[4:]))
		packets += n
		length += n * each
		return packets <= maxPackets && each > 0 && each < 1<<20
	})
	return length, packets, ok
}

// readDelay reads the composition offsets in a ctts box, if there is one.
func (t *track) readDelay(a box, packets int64) bool {
	if a.kind == "" {
		return true
	}
	seen := int64(0)
	return eachRow(t.file, a, 8, 2, func(row []byte) bool {
		by := int64(int32(binary.BigEndian.Uint32(row[4:])))
		if seen == 0 {
			t.delay = by
		}
		seen += int64(binary.BigEndian.Uint32(row))
		return by >= 0 && seen <= packets
	}) && seen == packets
}

// checkKeyframes validates the keyframe list in an stss box, if there is one.
func (t *track) checkKeyframes(a box, packets int64) bool {
	last := int64(0)
	return a.kind == "" || eachRow(t.file, a, 8, 1, func(row []byte) bool {
		next := int64(binary.BigEndian.Uint32(row))
		ok := next > last && next <= packets && (last > 0 || next == 1)
		last = next
		return ok
	})
}

// sizes sums the packet sizes in an stsz box.
func (t *track) sizes(a box) (size, packets int64, ok bool) {
	if b := t.file.Read(a.from, 8); b == nil || binary.BigEndian.Uint32(b[4:]) != 0 {
		return 0, 0, false // constant packet size
	}
	ok = eachRow(t.file, a, 12, 1, func(row []byte) bool {
		packets++
		size += int64(binary.BigEndian.Uint32(row))
		return size <= t.file.Size
	})
	return size, packets, ok
}

// countPlaced counts the packets in the chunk tables, and checks that the first packet exists.
func (t *track) countPlaced(runs, short, long box) (packets int64, ok bool) {
	places, width := short, 4
	if short.kind == "" {
		places, width = long, 8
	}
	if (short.kind == "") == (long.kind == "") {
		return 0, false
	}
	b := t.file.Read(places.from, 8+width)
	if b == nil {
		return 0, false
	}
	chunks := int64(binary.BigEndian.Uint32(b[4:]))
	first := int64(binary.BigEndian.Uint32(b[8:]))
	if width == 8 {
		first = int64(binary.BigEndian.Uint64(b[8:]))
	}
	if places.from+8+chunks*int64(width) != places.to || !t.checkFirstPacket(first) {
		return 0, false
	}
	next, each := int64(1), int64(0)
	ok = eachRow(t.file, runs, 8, 3, func(row []byte) bool {
		from := int64(binary.BigEndian.Uint32(row))
		if from < next || each == 0 && from != 1 || from > chunks {
			return false
		}
		packets += (from - next) * each
		next, each = from, int64(binary.BigEndian.Uint32(row[4:]))
		return each > 0 && each <= maxPackets && packets <= maxPackets && binary.BigEndian.Uint32(row[8:]) == 1
	})
	return packets + (chunks+1-next)*each, ok
}
