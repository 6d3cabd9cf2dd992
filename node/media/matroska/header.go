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

// maxCarried is the size in bytes of the largest chapters or tags that are read. Larger ones are left to FFmpeg.
const maxCarried = 4 << 20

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

// ReadHeader reads the headers of the tracks, the chapters and the tags. Its Matroska is nil if they cannot all be read.
func ReadHeader(r *binio.Reader) (h media.Header) {
	entries := trackEntries(r)
	if len(entries) == 0 || len(entries) > media.MaxStreams {
		return h
	}
	tags, chapters, complete := readTagsAndChapters(r)
	for _, entry := range entries {
		t := readTrack(r, entry)
		if complete {
			t.Tags = tagsOfTrack(tags, numberOf(entry, idTrackUID))
		}
		h.Tracks = append(h.Tracks, t)
	}
	if !complete {
		return h
	}

	info := slices.DeleteFunc(elements(readPart(r, idInfo)), func(e element) bool { return e.id != idTitle && !slices.Contains(linkElements, e.id) })
	h.Matroska = &media.MatroskaHeader{Info: parent(idInfo, info...).body, Tags: tagsOfFile(tags), Chapters: chapters, Files: attachedFiles(r)}
	return h
}

// readTagsAndChapters returns the Tag elements and the editions. complete is false if some are damaged or too large.
func readTagsAndChapters(r *binio.Reader) (tags []element, chapters []byte, complete bool) {
	left, complete := int64(maxCarried), true
	eachPart(r, func(p segmentPart) {
		if p.id != idTags && p.id != idChapters || !complete {
			return
		}
		left -= p.to - p.at
		if left < 0 {
			complete = false
			return
		}
		body := r.Read(p.at, int(p.to-p.at))
		complete = p.to <= r.Size && isWellFormed(body, 0)
		if p.id == idTags {
			tags = append(tags, childrenOf(body, idTag)...)
		} else if chapters == nil {
			chapters = parent(idChapters, childrenOf(body, idEdition)...).body
		}
	})
	return tags, chapters, complete && r.Err == nil
}

// isWellFormed reports whether tags or chapters consist of whole elements, which are not nested too deeply.
func isWellFormed(body []byte, depth int) bool {
	const deepest = 12
	for len(body) > 0 {
		id, size, head, _ := readHeader(bytes.NewReader(body), 0)
		if head == 0 || size < 0 || size > int64(len(body))-head || depth > deepest {
			return false
		}
		isMaster := slices.Contains([]uint64{idTag, idTargets, idSimpleTag, idEdition, idChapter, idChapterDisplay}, id)
		if isMaster && !isWellFormed(body[head:head+size], depth+1) {
			return false
		}
		body = body[head+size:]
	}
	return true
}

func readTrack(r *binio.Reader, entry []byte) media.TrackHeader {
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

	if textOf(entry, idCodec) == "A_EAC3" {
		first, _, _ := firstBlock(r, numberOf(entry, idNumber))
		frame := bytes.Index(first.body, []byte{0x0b, 0x77}) // after the sizes of laced frames
		t.Atmos = frame >= 0 && mpegaudio.AtmosComplexity(first.body[frame:]) > 0
	}
	return t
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
