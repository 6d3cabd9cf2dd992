package mp4

import (
	"encoding/binary"
	"math"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// EvenOutFrames gives the frames of the first track in f, which r reads, the exact times of the first of the rates
// that they have but for rounding. Otherwise it changes nothing. The file keeps its size.
func EvenOutFrames(f binio.EditableFile, r *binio.Reader, rates []media.Rational) error {
	trak := find(r, box{to: r.Size}, "moov", "trak")
	if trak.kind == "" || trak.to-trak.from > maxMovie || handlerOf(r, trak) != "vide" {
		return r.Err
	}
	old := loadedBox(r.Read(trak.from, int(trak.to-trak.from)))
	times, ok := readFrameTimes(old)
	if !ok {
		return r.Err
	}
	sorted := slices.Sorted(slices.Values(times.shown))
	i := slices.IndexFunc(rates, func(rate media.Rational) bool { return media.FitsRate(sorted, times.unit, rate) })
	if i < 0 || isExact(sorted, times.unit, rates[i]) {
		return nil
	}
	replaced, ok := times.atRate(old, rates[i], sorted[0])
	if !ok {
		return nil
	}
	evened := old.replacing(replaced)
	if spare := len(old) - len(evened); spare >= 8 {
		evened = append(evened, encodeBox("free", make([]byte, spare-8))...)
	}
	if len(evened) != len(old) {
		return nil
	}
	_, err := f.WriteAt(evened, trak.from)
	return err
}

// frameTimes holds the times of a track's frames in the order of the file, before its edit list.
type frameTimes struct {
	unit           media.Rational
	decoded, shown []int64
}

func readFrameTimes(trak loadedBox) (t frameTimes, ok bool) {
	table := trak.find("mdia", "minf", "stbl")
	t.unit, _, ok = timeHeader(trak.find("mdia", "mdhd"))
	count := int(binio.Uint(table.find("stsz").after(8)[:min(4, len(table.find("stsz").after(8)))]))
	if !ok || count < 2 || count > maxPackets {
		return t, false
	}
	steps, ok := expandRuns(table.find("stts"), count)
	if t.shown = make([]int64, count); ok && table.find("ctts") != nil {
		t.shown, ok = expandRuns(table.find("ctts"), count)
	}
	for i, at := 0, int64(0); i < count && ok; i, at = i+1, at+steps[i] {
		t.decoded, t.shown[i] = append(t.decoded, at), t.shown[i]+at
	}
	return t, ok
}

// isExact reports whether ascending times need no correction.
func isExact(times []int64, unit, rate media.Rational) bool {
	return !slices.ContainsFunc(times, func(at int64) bool { return (at-times[0])*rate.Num%(unit.Den*rate.Den) != 0 })
}

// atRate returns the contents of the boxes of trak that change at a rate, by kind. first is the earliest time shown.
func (t frameTimes) atRate(trak loadedBox, rate media.Rational, first int64) (boxes map[string][]byte, ok bool) {
	const finest = 10_000 // ticks per second, at least, as FFmpeg chooses them
	finer := int64(1)
	for finer*rate.Num < finest {
		finer *= 2
	}
	step, unit := rate.Den*finer, media.Rational{Num: 1, Den: rate.Num * finer}
	slot := func(at int64) int64 { return media.Rescale(at-first, t.unit, rate.Inverse()) }
	// Frames are decoded at the times at which they are shown, in order and as much earlier as their reordering needs.
	slots, delay := make([]int64, len(t.shown)), int64(0)
	for i, at := range t.shown {
		slots[i] = slot(at)
	}
	decoded := slices.Sorted(slices.Values(slots))
	for i := range slots {
		delay = max(delay, decoded[i]-slots[i])
	}
	if delay > media.MaxLeading { // a pause among reordered frames
		return nil, false
	}
	steps, offsets := make([]int64, len(slots)), make([]int64, len(slots))
	for i := range slots {
		steps[i], offsets[i] = step, (slots[i]-decoded[i]+delay)*step
		if i+1 < len(slots) {
			steps[i] *= decoded[i+1] - decoded[i]
		}
	}
	header, length := slices.Clone(trak.find("mdia", "mdhd")), (decoded[len(decoded)-1]+1)*step
	if header[0] == 0 && length < math.MaxInt32 {
		copy(header[12:], binio.Pack([2]uint32{uint32(unit.Den), uint32(length)}))
	} else {
		created, rest := binio.Uint(header[4:8+4*header[0]]), header[min(len(header), 20+12*int(header[0])):]
		header = slices.Concat([]byte{1, 0, 0, 0}, binio.Pack([2]uint64{created, created}), binio.Pack(uint32(unit.Den)), binio.Pack(length), rest)
	}
	edits := slices.Clone(trak.find("edts", "elst"))
	if len(edits) < 20 || edits[0] != 0 {
		return nil, false
	}
	for edit := range slices.Chunk(edits[8:8+(len(edits)-8)/12*12], 12) {
		if from := int64(int32(binary.BigEndian.Uint32(edit[4:]))); from >= 0 {
			binary.BigEndian.PutUint32(edit[4:], uint32(max(0, delay*step+media.Rescale(from-first, t.unit, unit))))
		}
	}
	return map[string][]byte{"mdhd": header, "elst": edits, "stts": encodeRuns(steps), "ctts": encodeRuns(offsets)}, slices.Max(steps) < math.MaxInt32
}

// encodeRuns is the inverse of [expandRuns].
func encodeRuns(values []int64) []byte {
	table := make([]byte, 8)
	for len(values) > 0 {
		n := 1
		for n < len(values) && values[n] == values[0] {
			n++
		}
		table, values = append(table, binio.Pack([2]uint32{uint32(n), uint32(values[0])})...), values[n:]
	}
	binary.BigEndian.PutUint32(table[4:], uint32(len(table)/8-1))
	return table
}

// replacing returns the content of a track with other contents for some kinds of boxes.
func (b loadedBox) replacing(contents map[string][]byte) (changed []byte) {
	for kind, content := range b.children {
		if slices.Contains([]string{"edts", "mdia", "minf", "stbl"}, kind) {
			content = content.replacing(contents)
		} else if other, ok := contents[kind]; ok {
			content = other
		}
		changed = append(changed, encodeBox(kind, content)...)
	}
	return changed
}
