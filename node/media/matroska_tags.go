package media

import (
	"cmp"
	"strings"
)

// Elements of tags (RFC 9559, section 5.1.8).
const (
	idTags             = 0x1254c367
	idTag              = 0x7373
	idTargets          = 0x63c0
	idTargetLevel      = 0x68ca
	idTargetTrack      = 0x63c5
	idTargetEdition    = 0x63c9
	idTargetChapter    = 0x63c4
	idTargetAttachment = 0x63c6
	idSimpleTag        = 0x67c8
	idTagName          = 0x45a3
	idTagString        = 0x4487
)

// Target levels of tags (RFC 9559, section 5.1.8.1.1.1): a song and its album, or an episode, its
// season and its series.
const (
	songLevel       = 30
	albumLevel      = 50
	seasonLevel     = 60
	collectionLevel = 70
)

// A tagLevels maps a target level and a lower-case tag name to the value.
type tagLevels map[uint64]map[string]Text

// matroskaTags reads the tags of a file. Tags that target a single track count as song level.
func (w *fileReader) matroskaTags() tagLevels {
	left := int64(4 * mib) // byte budget for all tag lists together
	levels := tagLevels{}
	w.segment(func(p segmentPart) {
		if p.id != idTags || p.to-p.at > left {
			return
		}
		left -= p.to - p.at
		for _, tag := range elements(w.read(p.at, int(p.to-p.at))) {
			if tag.id == idTag {
				levels.add(elements(tag.body))
			}
		}
	})
	return levels
}

// add reads one Tag element, which may hold several simple tags.
func (l tagLevels) add(parts []ebml) {
	level := uint64(albumLevel)
	for _, p := range parts {
		if p.id != idTargets {
			continue
		}
		track := false
		for _, target := range elements(p.body) {
			n := bigEndian(target.body[:min(len(target.body), 8)])
			if n == 0 { // zero means unset
				continue
			}
			switch target.id {
			case idTargetLevel:
				level = n
			case idTargetTrack:
				track = true
			case idTargetEdition, idTargetChapter, idTargetAttachment:
				return
			}
		}
		if track {
			level = songLevel
		}
	}
	for _, p := range parts {
		if p.id != idSimpleTag {
			continue
		}
		var name, value string
		for _, e := range elements(p.body) {
			switch e.id {
			case idTagName:
				name = strings.ToLower(strings.TrimRight(string(e.body), "\x00"))
			case idTagString:
				value = strings.TrimRight(string(e.body), "\x00")
			}
		}
		if l[level] == nil {
			l[level] = map[string]Text{}
		}
		old := string(l[level][name])
		if old != "" && isMultiValued(name) && value != "" {
			if len(old) > maxTagBytes {
				continue
			}
			value = old + valueSeparator + value
		}
		l[level][name] = Text(cmp.Or(value, old))
	}
}

// applyTagLevels corrects the tags of a file with tags at several levels, such as song and album, or
// episode and series. FFmpeg ignores the level, so that one overwrites the other.
func (w *fileReader) applyTagLevels(i *Info) {
	levels := w.matroskaTags()
	own, of := levels[songLevel], levels[albumLevel]
	from := map[string]Text{}
	switch {
	case i.Kind == Audio && own["title"] != "":
		for name, value := range of {
			from[name] = value
		}
		delete(from, "part_number")
		from["album"], from["album_artist"] = cmp.Or(of["album"], of["title"]), cmp.Or(of["album_artist"], of["artist"])
		for name, value := range own {
			from[name] = value
		}
	case i.Kind == Audio: // the gain of an Opus track stays with the track
		from["r128_track_gain"], from["r128_album_gain"] = own["r128_track_gain"], own["r128_album_gain"]
	case i.Kind == Video && (levels[seasonLevel] != nil || levels[collectionLevel] != nil):
		from["title"] = of["title"]
		if season := levels[seasonLevel]; season != nil { // otherwise it is a film in a collection
			from["show"], from["season_number"], from["episode_sort"] = levels[collectionLevel]["title"], season["part_number"], of["part_number"]
		}
	default:
		return
	}
	right := map[string]string{}
	collectTags(right, from)
	for name, value := range right {
		i.setTag(name, value)
	}
}
