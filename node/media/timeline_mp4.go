package media

import (
	"encoding/binary"
	"math"
)

// mp4Timeline implements [Timeline] for MP4. frames holds the audio frame durations by track.
func (w *fileReader) mp4Timeline(frames map[int]float64) []TrackTimes {
	t := &track{file: w}
	moov := w.descendExactly(atom{to: w.size}, "moov")
	parts, _ := w.atoms(moov.from, moov.to)
	var ok bool
	if t.movieTimeBase, _, ok = TimeHeader(w.readUpTo(w.descendExactly(moov, "mvhd").from, 32)); !ok {
		return nil
	}
	var all []TrackTimes
	for _, a := range parts {
		switch a.kind {
		case "mvex": // fragments have indexes of their own
			return nil
		case "trak":
			times, ok := t.times(a, frames[len(all)])
			if !ok || len(all) == MaxStreams {
				return nil
			}
			all = append(all, times)
		}
	}
	return all
}

// handlerTypes maps a track's handler to its stream type.
var handlerTypes = map[string]string{"vide": "video", "soun": "audio", "sbtl": "subtitle", "text": "subtitle", "subp": "subtitle"}

func (w *fileReader) streamType(trak atom) string {
	return handlerTypes[string(w.read(w.descendExactly(trak, "mdia", "hdlr").from+8, 4))]
}

// times reads the times of a trak box from its table of durations.
func (t *track) times(trak atom, frame float64) (times TrackTimes, ok bool) {
	if times.Type = t.file.streamType(trak); times.Type == "" {
		return times, true
	}
	if t.timeBase, _, ok = TimeHeader(t.file.readUpTo(t.file.descendExactly(trak, "mdia", "mdhd").from, 32)); !ok {
		return times, false
	}
	shown, zero, ok := t.shown(t.file.descendExactly(trak, "edts", "elst"))
	if !ok {
		return times, false
	}
	table := t.file.descendExactly(trak, "mdia", "minf", "stbl")
	var texts []bool
	if times.Type == "subtitle" {
		texts = t.file.nonEmpty(t.file.descendExactly(table, "stsz"))
	}
	at := zero
	ok = t.file.rows(t.file.descendExactly(table, "stts"), 8, 2, func(row []byte) bool {
		count, step := int64(binary.BigEndian.Uint32(row)), float64(int32(binary.BigEndian.Uint32(row[4:])))*t.timeBase.Float()
		for i := times.Packets; i < min(times.Packets+count, int64(len(texts))); i++ {
			if from := at + float64(i-times.Packets)*step; texts[i] && from >= shown.From && from < shown.To {
				times.addCue(from, step)
			}
		}
		if count > 0 {
			times.Packets += count
			at += float64(count) * step
			times.Tail, times.Longest = step, max(times.Longest, step)
			if frame > 0 { // at the start of the row's last packet, since the track's last may have any length
				times.addDrift(at-step-zero, float64(times.Packets-1)*frame)
			}
		}
		return step >= 0
	})
	if times.End = at; shown.To < at-times.Tail {
		times.End, times.Tail = shown.To, times.Longest
	}
	return times, ok
}

// shown reads an edit list (ISO/IEC 14496-12, section 8.6.6). It returns when the track is shown,
// and when its first packet is due. ok is false for a list that joins several parts.
func (t *track) shown(list atom) (shown Period, zero float64, ok bool) {
	shown.To = math.Inf(1)
	if list.kind == "" {
		return shown, 0, true
	}
	columns, parts := 3, 0
	if string(t.file.read(list.from, 1)) == "\x01" {
		columns = 5
	}
	ok = t.file.rows(list, 8, columns, func(row []byte) bool {
		ticks, from := uint64(binary.BigEndian.Uint32(row)), int64(int32(binary.BigEndian.Uint32(row[4:])))
		if columns == 5 {
			ticks, from = binary.BigEndian.Uint64(row), int64(binary.BigEndian.Uint64(row[8:]))
		}
		length := float64(ticks) * t.movieTimeBase.Float()
		if from < 0 { // a pause
			shown.From += length
			return parts == 0
		}
		if zero = shown.From - float64(from)*t.timeBase.Float(); length > 0 {
			shown.To = shown.From + length
		}
		parts++
		return parts == 1
	})
	return shown, zero, ok
}

// nonEmpty reports for each packet of a subtitle track whether it has text. The others fill pauses.
func (w *fileReader) nonEmpty(sizes atom) (texts []bool) {
	const empty, most = 2, 2*MaxTimedCues + 1
	if b := w.read(sizes.from, 12); b != nil && binary.BigEndian.Uint32(b[4:]) > empty { // all have one size
		for range min(binary.BigEndian.Uint32(b[8:]), most) {
			texts = append(texts, true)
		}
		return texts
	}
	w.rows(sizes, 12, 1, func(row []byte) bool {
		texts = append(texts, binary.BigEndian.Uint32(row) > empty)
		return len(texts) < most
	})
	return texts
}
