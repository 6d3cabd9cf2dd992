package matroska

import (
	"cmp"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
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
type tagLevels map[uint64]map[string]media.Text

// readTagLevels reads the tags of a file. Tags that target a single track count as song level.
func readTagLevels(r *binio.Reader) tagLevels {
	left := int64(4 << 20) // byte budget for all tag lists together
	levels := tagLevels{}
	eachPart(r, func(p segmentPart) {
		if p.id != idTags || p.to-p.at > left {
			return
		}
		left -= p.to - p.at
		for tag := range eachElement(r.Read(p.at, int(p.to-p.at))) {
			if tag.id == idTag {
				levels.add(elements(tag.body))
			}
		}
	})
	return levels
}

// add reads one Tag element, which may hold several simple tags.
func (l tagLevels) add(parts []element) {
	level := uint64(albumLevel)
	for _, p := range parts {
		if p.id != idTargets {
			continue
		}
		track := false
		for target := range eachElement(p.body) {
			n := binio.Uint(target.body[:min(len(target.body), 8)])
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
		for e := range eachElement(p.body) {
			switch e.id {
			case idTagName:
				name = strings.ToLower(strings.TrimRight(string(e.body), "\x00"))
			case idTagString:
				value = strings.TrimRight(string(e.body), "\x00")
			}
		}
		if l[level] == nil {
			l[level] = map[string]media.Text{}
		}
		old := string(l[level][name])
		if old != "" && tagmap.IsMultiValued(name) && value != "" {
			if len(old) > media.MaxTagBytes {
				continue
			}
			value = old + tagmap.ValueSeparator + value
		}
		l[level][name] = media.Text(cmp.Or(value, old))
	}
}
