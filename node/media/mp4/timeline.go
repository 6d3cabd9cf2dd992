package mp4

import (
	"encoding/binary"
	"math"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// Timeline returns the times of all tracks from their tables, or nil if the file is damaged or fragmented.
// frames holds the audio frame durations by track.
func Timeline(r *binio.Reader, frames map[int]float64) []media.TrackTimes {
	t := &track{file: r}
	moov := findOnly(r, box{to: r.Size}, "moov")
	parts, _ := boxesIn(r, moov.from, moov.to)
	var ok bool
	t.movieTimeBase, _, ok = timeHeader(r.ReadUpTo(findOnly(r, moov, "mvhd").from, 32))
	if !ok {
		return nil
	}
	var all []media.TrackTimes
	for _, a := range parts {
		switch a.kind {
		case "mvex": // fragments have indexes of their own
			return nil
		case "trak":
			times, ok := t.times(a, frames[len(all)])
			if !ok || len(all) == media.MaxStreams {
				return nil
			}
			all = append(all, times)
		}
	}
	return all
}

// times reads the times of a trak box from its table of durations.
func (t *track) times(trak box, frame float64) (times media.TrackTimes, ok bool) {
	times.Type = streamType(t.file, trak)
	if times.Type == "" {
		return times, true
	}
	t.timeBase, _, ok = timeHeader(t.file.ReadUpTo(findOnly(t.file, trak, "mdia", "mdhd").from, 32))
	if !ok {
		return times, false
	}
	shown, zero, ok := t.shown(findOnly(t.file, trak, "edts", "elst"))
	if !ok {
		return times, false
	}
	table := findOnly(t.file, trak, "mdia", "minf", "stbl")
	var texts []bool
	if times.Type == "subtitle" {
		texts = nonEmpty(t.file, findOnly(t.file, table, "stsz"))
	}
	at := zero
	ok = eachRow(t.file, findOnly(t.file, table, "stts"), 8, 2, func(row []byte) bool {
		count, step := int64(binary.BigEndian.Uint32(row)), float64(int32(binary.BigEndian.Uint32(row[4:])))*t.timeBase.Float()
		for i := times.Packets; i < min(times.Packets+count, int64(len(texts))); i++ {
			if from := at + float64(i-times.Packets)*step; texts[i] && from >= shown.From && from < shown.To {
				times.AddCue(from, step)
			}
		}
		if count > 0 {
			times.Packets += count
			at += float64(count) * step
			times.Tail, times.Longest = step, max(times.Longest, step)
			if frame > 0 { // at the start of the row's last packet, since the track's last may have any length
				times.AddDrift(at-step-zero, float64(times.Packets-1)*frame)
			}
		}
		return step >= 0
	})
	times.End, times.Last, times.Hidden = at, times.Tail, shown.From-zero
	if shown.To < at-times.Tail {
		times.End, times.Tail, times.Last = shown.To, times.Longest, 0
	}
	return times, ok
}

// shown reads an edit list (ISO/IEC 14496-12, section 8.6.6). It returns when the track is shown,
// and when its first packet is due. ok is false for a list that joins several parts.
func (t *track) shown(list box) (shown media.Period, zero float64, ok bool) {
	shown.To = math.Inf(1)
	if list.kind == "" {
		return shown, 0, true
	}
	columns, parts := 3, 0
	if string(t.file.Read(list.from, 1)) == "\x01" {
		columns = 5
	}
	ok = eachRow(t.file, list, 8, columns, func(row []byte) bool {
		ticks, from := uint64(binary.BigEndian.Uint32(row)), int64(int32(binary.BigEndian.Uint32(row[4:])))
		if columns == 5 {
			ticks, from = binary.BigEndian.Uint64(row), int64(binary.BigEndian.Uint64(row[8:]))
		}
		length := float64(ticks) * t.movieTimeBase.Float()
		if from < 0 { // a pause
			shown.From += length
			return parts == 0
		}
		zero = shown.From - float64(from)*t.timeBase.Float()
		if length > 0 {
			shown.To = shown.From + length
		}
		parts++
		return parts == 1
	})
	return shown, zero, ok
}

// nonEmpty reports for each packet of a subtitle track whether it has text. The others fill pauses.
func nonEmpty(r *binio.Reader, sizes box) (texts []bool) {
	const empty, most = 2, 2*media.MaxTimedCues + 1
	if b := r.Read(sizes.from, 12); b != nil && binary.BigEndian.Uint32(b[4:]) > empty { // all have one size
		for range min(binary.BigEndian.Uint32(b[8:]), most) {
			texts = append(texts, true)
		}
		return texts
	}
	eachRow(r, sizes, 12, 1, func(row []byte) bool {
		texts = append(texts, binary.BigEndian.Uint32(row) > empty)
		return len(texts) < most
	})
	return texts
}

// IsFragmented reports whether the index announces fragments, of which any number may follow.
func IsFragmented(r *binio.Reader) bool { return find(r, box{to: r.Size}, "moov", "mvex").kind != "" }

// LastFrame returns when the last frame of a stream is shown, or zero if that is unknown.
func LastFrame(r *binio.Reader, stream int) media.Period {
	all := Timeline(r, nil)
	if stream >= len(all) || all[stream].Type != "video" {
		return media.Period{}
	}
	return media.Period{From: all[stream].End - all[stream].Last, To: all[stream].End}
}
