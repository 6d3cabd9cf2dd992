package mp4

import (
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// roleScheme is the scheme of the kind boxes that FFmpeg reads and writes (ISO/IEC 23009-1, section 5.8.5.5).
const roleScheme = "urn:mpeg:dash:role:2011"

// roles lists the values of those boxes.
var roles = []struct {
	name  string
	flags media.TrackFlags
	types string // of the tracks that malla gives it to
}{
	{"caption", media.HearingImpairedTrack, "subtitle"},
	{"commentary", media.CommentaryTrack, "video audio subtitle"},
	{"description", media.VisualImpairedTrack, "video audio subtitle"},
	{"forced-subtitle", media.ForcedTrack, "subtitle"},
}

// allForced are the display flags of a tx3g entry whose subtitles are all forced (QuickTime File Format, "Subtitle
// sample description"). They follow the fields that all entries have.
const allForced, displayFlagsAt = 0xc0, 8

// alternateGroups has FFmpeg's usual groups by type. Players choose one track of each.
var alternateGroups = map[string]uint16{"audio": 1, "subtitle": 3}

// startOf returns as much of a box as a language, a role or a list of tracks can take.
func startOf(r *binio.Reader, a box) loadedBox {
	const longest = 4 * media.MaxStreams
	return r.Read(a.from, int(min(a.to-a.from, longest)))
}

// typedTracks lists the tracks and their types. That of a chapter track is empty.
func typedTracks(r *binio.Reader, moov box) (traks []box, types []string) {
	traks = listTracks(r, moov)
	if len(traks) > media.MaxStreams {
		return nil, nil
	}
	var chapters []uint64
	for _, trak := range traks {
		for id := range slices.Chunk(startOf(r, find(r, trak, "tref", "chap")), 4) {
			chapters = append(chapters, binio.Uint(id))
		}
	}

	types = make([]string, len(traks))
	for i, trak := range traks {
		if !slices.Contains(chapters, trackID(r, trak)) {
			types[i] = streamType(r, trak)
		}
	}
	return traks, types
}

func trackID(r *binio.Reader, trak box) uint64 {
	head := find(r, trak, "tkhd")
	version := int64(fieldAt(r, head, 0) >> 24)
	return fieldAt(r, head, 12+8*version)
}

// ReadHeader reads the languages and the flags of the tracks.
func ReadHeader(r *binio.Reader) (h media.Header) {
	traks, types := typedTracks(r, find(r, box{to: r.Size}, "moov"))
	for i, trak := range traks {
		t := media.TrackHeader{Type: types[i], Flags: trackFlags(r, trak), Atmos: atmosComplexity(r, trak) > 0}
		tag := startOf(r, find(r, trak, "mdia", "elng")).after(4)
		t.Language, _, _ = strings.Cut(string(tag), "\x00")
		h.Tracks = append(h.Tracks, t)
	}
	return h
}

func trackFlags(r *binio.Reader, trak box) (flags media.TrackFlags) {
	if fieldAt(r, find(r, trak, "tkhd"), 0)&1 != 0 {
		flags |= media.DefaultTrack
	}
	if entry := firstEntry(r, trak); entry.kind == "tx3g" && fieldAt(r, entry, displayFlagsAt)>>24&allForced == allForced {
		flags |= media.ForcedSamples
	}

	for _, a := range children(r, find(r, trak, "udta")) {
		if a.kind != "kind" {
			continue
		}
		text := string(startOf(r, a).after(4))
		for _, role := range roles {
			if text == roleText(role.name) {
				flags |= role.flags
			}
		}
	}
	return flags
}

func roleText(name string) string { return roleScheme + "\x00" + name + "\x00" }

// AddForcedFlags marks the subtitles that are forced in Apple's way, which FFmpeg does not read.
func AddForcedFlags(r *binio.Reader, info *media.Info) {
	if !info.HasSubtitles() {
		return
	}
	var h media.Header
	traks, types := typedTracks(r, find(r, box{to: r.Size}, "moov"))
	for i, trak := range traks {
		h.Tracks = append(h.Tracks, media.TrackHeader{Type: types[i], Flags: trackFlags(r, trak)})
	}

	for i, s := range info.Streams {
		if t, _ := h.TrackOf(*info, s); t.Flags.Has(media.ForcedSamples) {
			info.Streams[i].Forced = true
		}
	}
}

// WriteHeader corrects the tracks of f, which r reads. Of the audio tracks and of the subtitles, only the first default
// one is enabled: Apple's players play all that are.
func WriteHeader(h media.Header, f binio.EditableFile, r *binio.Reader) error {
	e := &movieEditor{out: f, file: r, moov: find(r, box{to: r.Size}, "moov")}
	traks, types := typedTracks(r, e.moov)
	if len(traks) > 0 && h.Video != (media.VideoHeader{}) {
		e.correctVideo(h.Video, traks[0])
	}
	e.linkChapters(traks, types)

	hasRoles := string(r.Read(find(r, box{to: r.Size}, "ftyp").from, 4)) != "qt  "
	enabled := map[string]bool{} // type -> a track of it is enabled
	for i, t := range h.Match(types) {
		if t == nil {
			continue
		}
		on := t.Type == "video" || t.Flags.Has(media.DefaultTrack) && !enabled[t.Type]
		enabled[t.Type] = enabled[t.Type] || on
		e.correctChoice(traks[i], trackChoice{enabled: on, group: alternateGroups[t.Type]})
		e.addLanguageCode(traks[i], t.Code)
		e.addLanguage(traks[i], t.Language)
		e.addAtmosMark(traks[i])
		if entry := firstEntry(r, traks[i]); entry.kind == "tx3g" && t.Flags.Has(media.ForcedSamples) && entry.to-entry.from > displayFlagsAt {
			e.overwrite(entry.from+displayFlagsAt, []byte{allForced})
		}
		if hasRoles {
			e.addRoles(traks[i], *t)
		}
	}
	return e.finish()
}

// linkChapters refers from the video to the chapter track, if no track does. FFmpeg writes one reference for each track,
// and that to a timecode wins. In a silent film, players would then take the chapters for subtitles.
func (e *movieEditor) linkChapters(traks []box, types []string) {
	isLinked := slices.ContainsFunc(traks, func(trak box) bool { return find(e.file, trak, "tref", "chap").kind != "" })
	hasChapters := find(e.file, e.moov, "udta", "chpl").kind != ""
	at := slices.Index(types, "subtitle") // real subtitles would have the reference
	if isLinked || !hasChapters || at < 0 {
		return
	}
	if path := e.descend(traks[0], "tref", "tmcd"); path != nil {
		e.insert(path[:2], path[1].to, encodeBox("chap", binio.Pack(uint32(trackID(e.file, traks[at])))))
	}
}

// A trackChoice says whether a track plays, and instead of which others.
type trackChoice struct {
	enabled bool
	group   uint16
}

// correctChoice changes a tkhd box (ISO/IEC 14496-12, section 8.3.2). FFmpeg enables a track of each type, and gives
// each track its own group if two of one type are default.
func (e *movieEditor) correctChoice(trak box, c trackChoice) {
	head := find(e.file, trak, "tkhd")
	start := e.file.Read(head.from, 4)
	if start == nil {
		return
	}
	groupAt := head.from + 34 + 12*int64(start[0])
	if groupAt+2 > head.to {
		return
	}

	flags := start[3] &^ 1
	if c.enabled {
		flags |= 1
	}
	e.overwrite(head.from+3, []byte{flags})
	e.overwrite(groupAt, binio.Pack(c.group))
}

// addLanguageCode sets the language in an mdhd box that has none. FFmpeg writes only Apple's old numbers into a MOV,
// although it can hold any three letters (QuickTime File Format, "Language code values").
func (e *movieEditor) addLanguageCode(trak box, code string) {
	const unspecified = 0x7fff
	head := find(e.file, trak, "mdia", "mdhd")
	at := head.from + 20 + 12*int64(fieldAt(e.file, head, 0)>>24)
	if !threeLetters.MatchString(code) || at+2 > head.to || binio.Uint(e.file.Read(at, 2)) != unspecified {
		return
	}

	var packed uint16
	for _, letter := range []byte(code) {
		packed = packed<<5 | uint16(letter&31)
	}
	e.overwrite(at, binio.Pack(packed))
}

var threeLetters = regexp.MustCompile(`^[a-z]{3}$`)

// addLanguage adds an elng box (ISO/IEC 14496-12, section 8.4.6).
func (e *movieEditor) addLanguage(trak box, tag string) {
	path := e.descend(trak, "mdia", "hdlr")
	if tag != "" && path != nil && find(e.file, path[1], "elng").kind == "" {
		e.insert(path[:2], path[2].to, encodeBox("elng", make([]byte, 4), []byte(tag+"\x00")))
	}
}

// addRoles adds the kind boxes that a track lacks (ISO/IEC 14496-12, section 8.10.4).
func (e *movieEditor) addRoles(trak box, t media.TrackHeader) {
	missing := t.Flags &^ trackFlags(e.file, trak)
	var boxes []byte
	for _, role := range roles {
		if missing.Has(role.flags) && strings.Contains(role.types, t.Type) {
			boxes = append(boxes, encodeBox("kind", make([]byte, 4), []byte(roleText(role.name)))...)
		}
	}

	switch path := e.descend(trak, "udta"); {
	case boxes == nil:
	case path == nil:
		e.insert([]box{trak}, trak.to, encodeBox("udta", boxes))
	default:
		e.insert(path, path[1].to, boxes)
	}
}
