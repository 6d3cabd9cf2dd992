package media

import (
	"io"
	"slices"
)

// A live recording declares its tracks before it knows whether they will get any packets.

// MarkEmptyTracks marks the tracks without packets in a fragmented MP4, or in a Matroska file that
// has no duration. unsure reports that it met bytes it cannot parse, as in a sparse file.
func MarkEmptyTracks(f io.ReaderAt, i *Info) (unsure bool) {
	if len(i.Streams) < 2 {
		return false
	}
	w := plainReader(f, i.Size)
	var empty []int
	switch {
	case i.Container == MOV:
		empty, unsure = w.unfilledTracks()
	case (i.Container == Matroska || i.Container == WebM) && i.Duration == 0:
		for n, t := range w.matroskaTimeline(nil) {
			if t.Packets == 0 {
				empty = append(empty, n)
			}
		}
	}
	left := *i
	left.Streams = slices.Clone(i.Streams)
	for n, s := range left.Streams {
		if (s.IsAudio() || s.IsVideo()) && slices.Contains(empty, s.Index) {
			left.Streams[n].Unused = Empty
		}
	}
	switch main := left.Main(); {
	case main.IsVideo():
		*i = left
	case main.IsAudio():
		i.Streams, i.Kind, i.Type = left.Streams, Audio, mimeType(i.Container, Audio, "")
	}
	return unsure
}

// unfilledTracks returns the audio and video tracks of a fragmented MP4 that have no samples
// (ISO/IEC 14496-12, section 8.8). It stops when each has had some, usually at the first fragment.
func (w *fileReader) unfilledTracks() (empty []int, unsure bool) {
	var waiting map[uint64]int
	for at, boxes := int64(0), 0; at < w.size; boxes++ {
		a, ok := w.atomAt(at, w.size)
		if !ok && a.to > w.size && (a.kind == "moof" || a.kind == "mdat") { // the recorder was interrupted
			break
		}
		if !ok || boxes == maxElements {
			return nil, len(waiting) > 0
		}
		switch at = a.to; a.kind {
		case "moov":
			waiting = w.awaitingFragments(a)
		case "moof":
			fragments := w.childrenOfKind(a, "traf")
			if len(fragments) == 0 {
				return nil, false
			}
			for _, traf := range fragments {
				parts, ok := w.atoms(traf.from, traf.to)
				if !ok {
					return nil, false
				}
				if slices.ContainsFunc(parts, func(p atom) bool { return p.kind == "trun" && w.field(p, 4) > 0 }) {
					delete(waiting, w.field(w.descendExactly(traf, "tfhd"), 4))
				}
			}
		default:
			continue
		}
		if len(waiting) == 0 || w.err != nil {
			return nil, false
		}
	}
	for _, n := range waiting {
		empty = append(empty, n)
	}
	return empty, false
}

// awaitingFragments maps the ids of the audio and video tracks that have no samples in the moov box
// to their stream indexes. It returns nil if the file has no fragments.
func (w *fileReader) awaitingFragments(moov atom) map[uint64]int {
	if w.descendExactly(moov, "mvex").kind == "" {
		return nil
	}
	waiting := map[uint64]int{}
	for n, trak := range w.childrenOfKind(moov, "trak") {
		head, times := w.descendExactly(trak, "tkhd"), w.descendExactly(trak, "mdia", "minf", "stbl", "stts")
		if kind := w.streamType(trak); (kind == "audio" || kind == "video") && head.kind != "" && times.kind != "" && w.field(times, 4) == 0 {
			version := int64(w.field(head, 0) >> 24)
			waiting[w.field(head, 12+8*version)] = n
		}
	}
	return waiting
}
