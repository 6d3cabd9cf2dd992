package matroska

import (
	"math"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// Elements of chapters (RFC 9559, section 5.1.7).
const (
	idEditionUID     = 0x45bc
	idEditionDefault = 0x45db
	idEditionOrdered = 0x45dd
	idChapterUID     = 0x73c4
	idChapterStart   = 0x91
	idChapterEnd     = 0x92
	idChapterHidden  = 0x98
	idChapterEnabled = 0x4598
	idChapterFile    = 0x6e67 // the UID of another file, whose times it has
	idChapterTracks  = 0x8f
)

// periods returns when the chapters of one level play. One that states no end lasts until the next, or until end.
func periods(atoms []element, end float64) []media.Period {
	seconds := func(atom element, id uint64) float64 { return float64(numberOf(atom.body, id)) / 1e9 }
	var starts []float64
	for _, atom := range atoms {
		starts = append(starts, seconds(atom, idChapterStart))
	}
	sorted := slices.Compact(slices.Sorted(slices.Values(starts)))

	all := make([]media.Period, len(atoms))
	for i, atom := range atoms {
		all[i] = media.Period{From: starts[i], To: end}
		if at, _ := slices.BinarySearch(sorted, starts[i]); at+1 < len(sorted) {
			all[i].To = sorted[at+1]
		}
		if childOf(atom.body, idChapterEnd) != nil {
			all[i].To = seconds(atom, idChapterEnd)
		}
	}
	return all
}

// DefaultEdition returns the edition that players choose among [media.MatroskaHeader].Chapters, for a film that ends at
// a second. FFmpeg mixes the chapters of all editions, shows hidden ones, and takes the last of their names.
func DefaultEdition(chapters []byte, end float64) (e media.Edition) {
	const slack = 1 // seconds
	editions := childrenOf(chapters, idEdition)
	if len(editions) == 0 {
		return e
	}
	chosen := editions[max(0, slices.IndexFunc(editions, func(e element) bool { return numberOf(e.body, idEditionDefault) != 0 }))]
	e.Others = len(editions) - 1

	atoms := childrenOf(chosen.body, idChapter)
	played, jumps := 0.0, false
	for i, period := range periods(atoms, end) {
		atom := atoms[i].body
		linked, disabled := childOf(atom, idChapterFile) != nil, isOff(atom, idChapterEnabled)
		hidden := disabled || numberOf(atom, idChapterHidden) != 0
		e.Unlisted = e.Unlisted || hidden || childOf(atom, idChapter) != nil
		e.Translated = e.Translated || len(childrenOf(atom, idChapterDisplay)) > 1
		jumps = jumps || linked || disabled || math.Abs(period.From-played) > slack
		played = period.To
		if !hidden && !linked {
			e.Chapters = append(e.Chapters, media.Chapter{Period: period, Title: textOf(childOf(atom, idChapterDisplay), idChapterName)})
		}
	}
	e.Ordered = numberOf(chosen.body, idEditionOrdered) != 0
	e.Reordered = e.Ordered && (jumps || played < end-slack)
	return e
}

// A chapterMove puts chapters on the clock of an output. See [media.MatroskaHeader].
type chapterMove struct {
	shift, end float64
	trimmed    bool
}

// movedChapters returns the editions that an output gets, if its video is late by some seconds.
func movedChapters(m media.MatroskaHeader, delay float64) []byte {
	return chapterMove{shift: m.Shift + delay, end: m.End, trimmed: m.Trimmed}.editions(m.Chapters)
}

// editions returns the editions that keep a chapter.
func (m chapterMove) editions(body []byte) []byte {
	var kept []element
	for _, edition := range childrenOf(body, idEdition) {
		if moved := m.within(edition, math.Inf(1)); childOf(moved.body, idChapter) != nil {
			kept = append(kept, moved)
		}
	}
	return parent(idChapters, kept...).body
}

// within moves the chapters inside an edition or a chapter, which lasts until a second.
func (m chapterMove) within(outer element, end float64) element {
	atoms := childrenOf(outer.body, idChapter)
	kept := elements(outer.without(idChapter, idChapterTracks).body) // the tracks have new UIDs
	for i, old := range periods(atoms, end) {
		if childOf(atoms[i].body, idChapterFile) != nil {
			if !m.trimmed {
				kept = append(kept, atoms[i])
			}
			continue
		}

		moved, ok := media.CutChapter(media.Period{From: old.From + m.shift, To: old.To + m.shift}, m.end)
		if !ok && (m.trimmed || m.end > 0 && moved.From >= m.end) {
			continue
		}
		if old.From == 0 { // or there would be a moment without a chapter
			moved.From = 0
		}
		atom := m.within(atoms[i], old.To).withChild(nanoseconds(idChapterStart, moved.From))
		if childOf(atom.body, idChapterEnd) != nil {
			atom = atom.withChild(nanoseconds(idChapterEnd, moved.To))
		}
		kept = append(kept, atom)
	}
	return parent(outer.id, kept...)
}

func nanoseconds(id uint64, seconds float64) element {
	return number(id, uint64(math.Round(1e9*max(0, seconds))))
}

// chapterFields returns the elements with these IDs in all editions and chapters.
func chapterFields(body []byte, ids ...uint64) (found []element) {
	for e := range eachElement(body) {
		if e.id == idEdition || e.id == idChapter {
			found = append(found, chapterFields(e.body, ids...)...)
		} else if slices.Contains(ids, e.id) {
			found = append(found, e)
		}
	}
	return found
}

// chapterUIDs returns the UIDs of all editions and chapters.
func chapterUIDs(body []byte) map[uint64]bool {
	uids := map[uint64]bool{}
	for _, e := range chapterFields(body, idEditionUID, idChapterUID) {
		uids[binio.Uint(e.body)] = true
	}
	return uids
}
