package matroska

import (
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// FFmpeg has one value for each name. It loses all but one actor, and the levels, languages and nesting of tags. So an
// output gets the Tag elements of its input, and only those tags of FFmpeg that are about the new file.

// muxerTags are written by FFmpeg for each file.
var muxerTags = []string{"encoder", "duration", "alpha_mode", "stereo_mode"}

// SeriesTags have other names in Matroska, at several levels. The old ones would win over an edit.
var SeriesTags = []string{"show", "season_number", "episode_sort"}

// targetsOf returns the UIDs of the tracks, chapters or other things that a Tag element is about.
func targetsOf(tag element, id uint64) (uids []uint64) {
	for target := range eachElement(childOf(tag.body, idTargets)) {
		if uid := binio.Uint(target.body); target.id == id && uid != 0 { // zero means all
			uids = append(uids, uid)
		}
	}
	return uids
}

// readLastingTags returns the Tag elements of the file and of each track. All are nil if some are damaged or too large.
func readLastingTags(r *binio.Reader, entries [][]byte) (ofFile []byte, ofTracks [][]byte) {
	bodies, ok := readCarried(r, idTags)
	if !ok {
		return nil, nil
	}
	var tags []element
	for _, body := range bodies {
		tags = append(tags, childrenOf(body, idTag)...)
	}

	size := 0 // one tag can be about all tracks, and each gets a copy
	for _, entry := range entries {
		own := tagsOfTrack(tags, numberOf(entry, idTrackUID))
		size += len(own)
		if size > maxCarried {
			return nil, nil
		}
		ofTracks = append(ofTracks, own)
	}
	return tagsOfFile(tags), ofTracks
}

// tagsOfTrack returns the Tag elements of a track, without those about its encoding. It is never nil.
func tagsOfTrack(tags []element, uid uint64) []byte {
	return lastingTags(tags, func(tag element) bool { return slices.Contains(targetsOf(tag, idTargetTrack), uid) })
}

// tagsOfFile is like [tagsOfTrack] for the file, its editions and its chapters.
func tagsOfFile(tags []element) []byte {
	return lastingTags(tags, func(tag element) bool {
		return targetsOf(tag, idTargetTrack) == nil && targetsOf(tag, idTargetAttachment) == nil
	})
}

func lastingTags(tags []element, selects func(element) bool) []byte {
	body := []byte{}
	for _, tag := range tags {
		if selects(tag) {
			body = appendTag(body, tag, func(s simpleTag) bool { return !tagmap.IsStatistic(s.name()) && !s.isFromMuxer() })
		}
	}
	return body
}

// A simpleTag is the content of a SimpleTag element.
type simpleTag []byte

// name returns the name in lower case.
func (s simpleTag) name() string { return strings.ToLower(textOf(s, idTagName)) }

func (s simpleTag) isEdited(m media.MatroskaHeader) bool {
	return len(m.Edits) > 0 && m.IsEdited(tagmap.Canonical(s.name()))
}

func (s simpleTag) isFromMuxer() bool { return slices.Contains(muxerTags, s.name()) }

// appendTag appends a Tag element with the simple tags that it keeps, if there are any.
func appendTag(body []byte, tag element, keeps func(simpleTag) bool) []byte {
	kept := slices.DeleteFunc(elements(tag.body), func(e element) bool { return e.id == idSimpleTag && !keeps(e.body) })
	if !slices.ContainsFunc(kept, func(e element) bool { return e.id == idSimpleTag }) {
		return body
	}
	return parent(idTag, kept...).appendTo(body)
}

func anyTag(simpleTag) bool { return true }

// carriedTags returns the input's tags of the file, and of those editions and chapters that the output has. An edited
// tag is left out at every level and in every language, because programs differ in which one they show.
func carriedTags(m media.MatroskaHeader, chapters []byte) (body []byte) {
	targets := chapterUIDs(chapters)
	isGone := func(uid uint64) bool { return !targets[uid] }
	for tag := range eachElement(m.Tags) {
		ofChapters := targetsOf(tag, idTargetChapter)
		switch {
		case slices.ContainsFunc(slices.Concat(targetsOf(tag, idTargetEdition), ofChapters), isGone):
		case ofChapters != nil:
			body = appendTag(body, tag, anyTag)
		default:
			body = appendTag(body, tag, func(s simpleTag) bool { return !s.isEdited(m) })
		}
	}
	return body
}

// staysInFile reports whether the output keeps a tag that FFmpeg has written for the whole file.
func (s simpleTag) staysInFile(m media.MatroskaHeader) bool {
	name := tagmap.Canonical(s.name())
	if value, edited := m.Edits[name]; edited { // FFmpeg also copies translations of the old value
		return value != "" && textOf(s, idTagString) == value
	}
	namesSeries := m.IsEdited("title") && slices.Contains(SeriesTags, name) // whose own title is left out
	return m.Tags == nil || s.isFromMuxer() || namesSeries
}

// mergedTags returns the content of the Tags element. The chapters of x must be final.
func (x head) mergedTags(h media.Header) []byte {
	m := *h.Matroska
	body := carriedTags(m, x.parts[idChapters])

	carried := map[uint64]bool{} // UID of a track -> it has the tags of the input
	entries, wanted := x.entries(h)
	for i, t := range wanted {
		if t == nil || t.Tags == nil {
			continue
		}
		uid := numberOf(entries[i].body, idTrackUID)
		carried[uid] = true
		for tag := range eachElement(t.Tags) {
			body = appendTag(body, aboutTrack(tag, uid), func(s simpleTag) bool { return !isGain(s.name()) || !s.isEdited(m) })
		}
	}

	for _, tag := range childrenOf(x.parts[idTags], idTag) {
		switch tracks := targetsOf(tag, idTargetTrack); {
		case targetsOf(tag, idTargetChapter) != nil:
		case targetsOf(tag, idTargetAttachment) != nil, tracks != nil && !carried[tracks[0]]:
			body = appendTag(body, tag, anyTag)
		case tracks != nil:
			body = appendTag(body, tag, simpleTag.isFromMuxer)
		default:
			body = appendTag(body, tag, func(s simpleTag) bool { return s.staysInFile(m) })
		}
	}
	return body
}

// aboutTrack returns a Tag element that is about one track only.
func aboutTrack(tag element, uid uint64) element {
	return tag.with(idTargets, func(targets element) element {
		return targets.without(idTargetTrack).withChild(number(idTargetTrack, uid))
	})
}

// isGain reports whether a tag is about loudness. No other tag of a track is replaced with that of the file.
func isGain(name string) bool {
	return strings.HasPrefix(name, "replaygain_") || strings.HasPrefix(name, "r128_") || name == "itunnorm"
}
