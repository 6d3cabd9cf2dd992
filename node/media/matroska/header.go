package matroska

import (
	"bytes"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/mpegaudio"
)

// Elements of a track.
const (
	idTrackUID = 0x73c5
	idLanguage = 0x22b59c
	idEnabled  = 0xb9
)

// flagElements lists the flags of a track that are off unless it has them.
var flagElements = []struct {
	id   uint64
	flag media.TrackFlags
}{
	{0x55aa, media.ForcedTrack}, {0x55ab, media.HearingImpairedTrack}, {0x55ac, media.VisualImpairedTrack},
	{0x55ad, media.TextDescriptionsTrack}, {0x55ae, media.OriginalTrack}, {0x55af, media.CommentaryTrack},
}

// linkElements are the UIDs of a file, of the one before, of the one after, and of their family. Ordered chapters
// find other files by the first.
var linkElements = []uint64{0x73a4, 0x3cb923, 0x3eb923, 0x4444}

// Limits of the chapters and of the tags that are read. Larger ones are left to FFmpeg.
const (
	maxCarried         = 4 << 20 // bytes
	maxCarriedElements = 200_000
)

// readPart returns the content of the first child of the segment with an ID, or nil if it is missing or too large.
func readPart(r *binio.Reader, id uint64) (body []byte) {
	found := false
	eachPart(r, func(p segmentPart) {
		if p.id == id && !found && p.to-p.at <= maxCarried {
			body = r.Read(p.at, int(p.to-p.at))
		}
		found = found || p.id == id
	})
	return body
}

// ReadHeader reads the headers of the tracks, the chapters and the tags. Damage in one of them does not cost the others.
func ReadHeader(r *binio.Reader) (h media.Header) {
	if FirstCluster(r) == 0 {
		return h
	}
	entries := trackEntries(r)
	atmos := atmosTracks(r, entries)
	for _, entry := range entries {
		t := readTrack(entry)
		t.Atmos = atmos[numberOf(entry, idNumber)]
		h.Tracks = append(h.Tracks, t)
	}

	chapters, ok := readCarried(r, idChapters)
	fileTags, trackTags := readLastingTags(r, entries)
	for i, tags := range trackTags {
		h.Tracks[i].Tags = tags
	}
	h.Matroska = &media.MatroskaHeader{Info: carriedInfo(r), Tags: fileTags, ChaptersUnread: !ok, Files: attachedFiles(r)}
	if len(chapters) > 0 {
		h.Matroska.Chapters = parent(idChapters, childrenOf(chapters[0], idEdition)...).body
	}
	return h
}

// carriedInfo returns [media.MatroskaHeader].Info.
func carriedInfo(r *binio.Reader) []byte {
	const most = 64
	var kept []element
	for e := range eachElement(readPart(r, idInfo)) {
		carried := e.id == idTitle || slices.Contains(linkElements, e.id)
		if carried && len(kept) < most {
			kept = append(kept, e)
		}
	}
	return parent(idInfo, kept...).body
}

// readCarried returns the contents of all Tags or all Chapters elements. ok is false if one is damaged, or they are too large.
func readCarried(r *binio.Reader, id uint64) (bodies [][]byte, ok bool) {
	bytesLeft, elementsLeft, ok := int64(maxCarried), maxCarriedElements, true
	eachPart(r, func(p segmentPart) {
		if p.id != id || !ok {
			return
		}
		bytesLeft -= p.to - p.at
		if bytesLeft < 0 || p.to > r.Size {
			ok = false
			return
		}
		body := r.Read(p.at, int(p.to-p.at))
		bodies, ok = append(bodies, body), isWellFormed(body, 0, &elementsLeft)
	})
	if !ok || r.Err != nil {
		return nil, false
	}
	return bodies, true
}

// isWellFormed reports whether tags or chapters consist of whole elements, which are not nested too deeply. It counts
// them off left, which must suffice.
func isWellFormed(body []byte, depth int, left *int) bool {
	const deepest = 12
	for len(body) > 0 {
		id, size, head := parseHeader(body)
		whole := head > 0 && size >= 0 && size <= int64(len(body))-head
		*left--
		if !whole || depth > deepest || *left < 0 {
			return false
		}
		isMaster := slices.Contains([]uint64{idTag, idTargets, idSimpleTag, idEdition, idChapter, idChapterDisplay}, id)
		if isMaster && !isWellFormed(body[head:head+size], depth+1, left) {
			return false
		}
		body = body[head+size:]
	}
	return true
}

func readTrack(entry []byte) media.TrackHeader {
	t := media.TrackHeader{Type: trackTypes[numberOf(entry, idType)], Language: textOf(entry, idFullLanguage), Name: new(textOf(entry, idTrackName))}
	if old := textOf(entry, idLanguage); t.Language == "" && strings.Contains(old, "-") { // FFmpeg writes any text there
		t.Language = old
	}
	for _, f := range flagElements {
		if numberOf(entry, f.id) != 0 {
			t.Flags |= f.flag
		}
	}
	if isOff(entry, idEnabled) {
		t.Flags |= media.DisabledTrack
	}
	return t
}

// atmosTracks returns the numbers of the tracks that are E-AC-3 with objects.
func atmosTracks(r *binio.Reader, entries [][]byte) map[uint64]bool {
	var tracks []uint64
	for _, entry := range entries {
		if textOf(entry, idCodec) == "A_EAC3" {
			tracks = append(tracks, numberOf(entry, idNumber))
		}
	}

	atmos := map[uint64]bool{}
	for track, first := range firstBlocks(r, tracks...) {
		frame := bytes.Index(first.body, []byte{0x0b, 0x77}) // after the sizes of laced frames
		atmos[track] = frame >= 0 && mpegaudio.AtmosComplexity(first.body[frame:]) > 0
	}
	return atmos
}

// isOff reports whether a flag that is on by default is stated to be off.
func isOff(body []byte, id uint64) bool { return len(childOf(body, id)) > 0 && numberOf(body, id) == 0 }

// attachedFiles lists the attachments without reading their data.
func attachedFiles(r *binio.Reader) (all []media.AttachedFile) {
	const idFileName, mostSteps = 0x466e, 16 * media.MaxStreams
	steps := 0
	eachPart(r, func(p segmentPart) {
		for at := p.at; p.id == idAttachments && at < p.to && steps < mostSteps; steps++ {
			id, size, head, err := readHeader(r, at)
			if err != nil || size < 0 {
				return
			}
			at += head
			text := func() string {
				return media.Text(r.ReadUpTo(at, int(min(size, media.MaxTagBytes)))).Line(media.MaxTagBytes)
			}
			switch {
			case id == idAttachedFile:
				all, size = append(all, media.AttachedFile{}), 0 // its children follow
			case id == idFileName && all != nil:
				all[len(all)-1].Name = text()
			case id == idFileComment && all != nil:
				all[len(all)-1].Description = text()
			}
			at += size
		}
	})
	return all
}
