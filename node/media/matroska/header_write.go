package matroska

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// HeaderPadding returns the free space in bytes that [WriteHeader] needs before the first cluster.
func HeaderPadding(h media.Header) int {
	const usual, perTrack = 1024, 32
	size := usual
	for _, t := range h.Tracks {
		size += 2*len(t.Tags) + len(t.Language) // a tag may get a longer UID
		if t.Name != nil {
			size += len(*t.Name)
		}
		if t.Flags&^media.DefaultTrack != 0 || t.Language != "" {
			size += perTrack
		}
	}
	if m := h.Matroska; m != nil {
		size += len(m.Info) + len(m.Tags) + 2*len(m.Chapters) // and a chapter longer times
	}
	return size
}

// WriteHeader rewrites what precedes the clusters of f, which r reads. It grows into the padding, so that the clusters
// stay where the cues point.
func WriteHeader(h media.Header, f binio.EditableFile, r *binio.Reader) error {
	x, ok := readHead(r)
	if !ok {
		return r.Err
	}
	delay := x.videoDelay(h, r)
	x.correctTracks(h, docType(r))

	if m := h.Matroska; m != nil && !m.ChaptersUnread {
		x.parts[idChapters] = movedChapters(*m, delay)
	} else if delay != 0 {
		x.parts[idChapters] = chapterMove{shift: delay}.editions(x.parts[idChapters]) // FFmpeg's
	}
	if h.Matroska != nil {
		x.parts[idInfo] = withInfo(x.parts[idInfo], *h.Matroska)
		x.parts[idTags] = x.mergedTags(h)
	}
	return cmp.Or(r.Err, x.write(f))
}

// docType returns matroska or webm.
func docType(r *binio.Reader) string {
	const idDocType, longestHeader = 0x4282, 256
	return textOf(childOf(r.ReadUpTo(0, longestHeader), idEBML), idDocType)
}

// A head is what precedes the clusters in a file that FFmpeg has written.
type head struct {
	seeks       media.Span        // the seek head and the room after it, at the start of the segment
	parts       map[uint64][]byte // ID -> content of one of the headParts
	attachments media.Span        // they may be large; empty and after the tracks if there are none
	end         int64             // offset of the first cluster
	later       []segmentPart     // the cues
}

// The parts of a head, before and after the attachments.
var (
	frontParts = []uint64{idInfo, idTracks, idChapters}
	backParts  = []uint64{idTags}
	headParts  = slices.Concat(frontParts, backParts)
)

// readHead returns false if the file is not laid out as FFmpeg does it.
func readHead(r *binio.Reader) (x head, ok bool) {
	const largestPart = 64 << 20
	var all []segmentPart
	x.end, _ = eachPart(r, func(p segmentPart) { all = append(all, p) })
	if len(all) < 3 || all[0].id != idSeekHead || all[1].id != idVoid || x.end > r.Size {
		return x, false
	}

	x.seeks, x.parts = media.Span{From: all[0].from, To: all[1].to}, map[uint64][]byte{}
	for _, p := range all[2:] {
		_, seen := x.parts[p.id]
		switch {
		case p.id == idVoid:
		case p.from >= x.end && p.id == idCues:
			x.later = append(x.later, p)
		case p.from < x.seeks.To || p.to > x.end:
			return x, false
		case p.id == idAttachments && x.attachments.From == x.attachments.To:
			x.attachments = media.Span{From: p.from, To: p.to}
		case !slices.Contains(headParts, p.id) || seen || p.to-p.at > largestPart:
			return x, false
		default:
			x.parts[p.id] = r.Read(p.at, int(p.to-p.at))
		}
		if p.id == idTracks && x.attachments == (media.Span{}) {
			x.attachments = media.Span{From: p.to, To: p.to}
		}
	}
	return x, r.Err == nil && x.parts[idTracks] != nil
}

// write writes the head, unless it does not fit.
func (x head) write(f binio.EditableFile) error {
	const idSeekID = 0x53ab
	var seeks []element
	addSeek := func(id uint64, at int64) {
		seeks = append(seeks, parent(idSeek, element{idSeekID, binio.Pack(uint32(id))}, number(idSeekPosition, uint64(at-x.seeks.From))))
	}
	place := func(ids []uint64, at int64) (data []byte) {
		for _, id := range ids {
			if len(x.parts[id]) > 0 {
				addSeek(id, at+int64(len(data)))
				data = element{id, x.parts[id]}.appendTo(data)
			}
		}
		return data
	}

	old := media.Span{From: x.seeks.To, To: x.attachments.From}
	front := place(frontParts, old.From)
	if short := old.To - old.From - int64(len(front)); short > 0 {
		front = append(front, void(max(short, minVoid))...)
	}
	at := old.From + int64(len(front))
	if size := x.attachments.To - x.attachments.From; size > 0 {
		addSeek(idAttachments, at)
		at += size
	}
	back := place(backParts, at)
	for _, p := range x.later {
		addSeek(p.id, p.from)
	}

	index := parent(idSeekHead, seeks...).encode()
	afterIndex, afterBack := x.seeks.To-x.seeks.From-int64(len(index)), x.end-at-int64(len(back))
	if min(afterIndex, afterBack) < minVoid {
		return nil
	}
	frontErr := binio.Replace(f, old, front, x.attachments.To)
	_, backErr := f.WriteAt(append(back, void(afterBack)...), at)
	_, indexErr := f.WriteAt(append(index, void(afterIndex)...), x.seeks.From)
	return errors.Join(frontErr, backErr, indexErr)
}

// entries returns the tracks, and the header that each should have or nil.
func (x head) entries(h media.Header) ([]element, []*media.TrackHeader) {
	entries := childrenOf(x.parts[idTracks], idTrackEntry)
	var types []string
	for _, entry := range entries {
		types = append(types, trackTypes[numberOf(entry.body, idType)])
	}
	return entries, h.Match(types)
}

// videoDelay returns by how many seconds the video begins later than the chapters expect, if priming explains that.
func (x head) videoDelay(h media.Header, r *binio.Reader) float64 {
	const longestPriming = 0.15
	entry := childOf(x.parts[idTracks], idTrackEntry)
	hasChapters := len(x.parts[idChapters]) > 0 || h.Matroska != nil && len(h.Matroska.Chapters) > 0
	if h.VideoStart == nil || !hasChapters || trackTypes[numberOf(entry, idType)] != "video" {
		return 0
	}

	track := numberOf(entry, idNumber)
	first, ok := firstBlocks(r, track)[track]
	delay := float64(first.ticks)*tickNanos(x.parts[idInfo])/1e9 - *h.VideoStart
	if !ok || math.Abs(delay) > longestPriming {
		return 0
	}
	return math.Round(1000*delay) / 1000
}

func (x head) correctTracks(h media.Header, format string) {
	entries, wanted := x.entries(h)
	for i, t := range wanted {
		if i == 0 && h.Video != (media.VideoHeader{}) {
			entries[i] = correctVideo(h.Video, entries[i])
		}
		if t != nil && t.Flags.Has(media.DisabledTrack) {
			entries[i] = entries[i].withChild(number(idEnabled, 0))
		}
		if t != nil && format != "webm" { // which has none of these elements
			entries[i] = correctTrack(*t, entries[i])
		}
	}
	x.parts[idTracks] = parent(idTracks, entries...).body
}

// correctTrack leaves the default flag to FFmpeg, which is told what it should be.
func correctTrack(t media.TrackHeader, entry element) element {
	for _, f := range flagElements {
		if t.Flags.Has(f.flag) {
			entry = entry.withChild(number(f.id, 1))
		}
	}
	if t.Language != "" {
		entry = entry.withChild(element{idFullLanguage, []byte(t.Language)})
	}
	if t.Name != nil {
		entry = entry.without(idTrackName).withChild(element{idTrackName, []byte(*t.Name)})
	}
	return entry
}

// withInfo returns the content of an Info element with the title and the links of the original. A part of a film is
// not what other files refer to.
func withInfo(body []byte, m media.MatroskaHeader) []byte {
	var ids []uint64
	if !m.IsEdited("title") && m.Tags != nil { // FFmpeg moves a title from the tags to here
		ids = append(ids, idTitle)
	}
	if !m.Trimmed && childOf(m.Info, linkElements[0]) != nil {
		ids = append(ids, linkElements...)
	}

	carried := slices.DeleteFunc(elements(m.Info), func(e element) bool { return !slices.Contains(ids, e.id) })
	return append(element{idInfo, body}.without(ids...).body, parent(idInfo, carried...).body...)
}
