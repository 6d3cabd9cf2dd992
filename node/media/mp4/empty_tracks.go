package mp4

import (
	"slices"

	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// EmptyTracks returns the audio and video tracks of a fragmented MP4 that have no samples
// (ISO/IEC 14496-12, section 8.8). It stops when each has had some, usually at the first fragment.
func EmptyTracks(r *binio.Reader) (empty []int, unsure bool) {
	var waiting map[uint64]int
	for at, boxes := int64(0), 0; at < r.Size; boxes++ {
		a, ok := boxAt(r, at, r.Size)
		if !ok && a.to > r.Size && (a.kind == "moof" || a.kind == "mdat") { // the recorder was interrupted
			break
		}
		if !ok || boxes == demux.MaxElements {
			return nil, len(waiting) > 0
		}
		at = a.to
		switch a.kind {
		case "moov":
			waiting = awaitingFragments(r, a)
		case "moof":
			fragments := childrenOfKind(r, a, "traf")
			if len(fragments) == 0 {
				return nil, false
			}
			for _, traf := range fragments {
				parts, ok := boxesIn(r, traf.from, traf.to)
				if !ok {
					return nil, false
				}
				if slices.ContainsFunc(parts, func(p box) bool { return p.kind == "trun" && fieldAt(r, p, 4) > 0 }) {
					delete(waiting, fieldAt(r, findOnly(r, traf, "tfhd"), 4))
				}
			}
		default:
			continue
		}
		if len(waiting) == 0 || r.Err != nil {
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
func awaitingFragments(r *binio.Reader, moov box) map[uint64]int {
	if findOnly(r, moov, "mvex").kind == "" {
		return nil
	}
	waiting := map[uint64]int{}
	for n, trak := range childrenOfKind(r, moov, "trak") {
		head, times := findOnly(r, trak, "tkhd"), findOnly(r, trak, "mdia", "minf", "stbl", "stts")
		if kind := streamType(r, trak); (kind == "audio" || kind == "video") && head.kind != "" && times.kind != "" && fieldAt(r, times, 4) == 0 {
			version := int64(fieldAt(r, head, 0) >> 24)
			waiting[fieldAt(r, head, 12+8*version)] = n
		}
	}
	return waiting
}
