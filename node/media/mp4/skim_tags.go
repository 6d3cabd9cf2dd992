package mp4

import (
	"encoding/binary"
	"strconv"
	"strings"
	"unicode/utf8"

	"malla/node/media"
	"malla/node/media/artwork"
	"malla/node/media/id3"
	"malla/node/media/tagmap"
)

// iTunesNames maps atoms to ffprobe's tag names, for the tags that malla keeps.
var iTunesNames = map[string]string{
	"\xa9nam": "title",
	"\xa9ART": "artist",
	"\xa9aut": "artist",
	"aART":    "album_artist",
	"\xa9wrt": "composer",
	"\xa9com": "composer",
	"\xa9alb": "album",
	"\xa9day": "date",
	"\xa9cmt": "comment",
	"\xa9inf": "comment",
	"\xa9gen": "genre",
	"gnre":    "genre",
	"cprt":    "copyright",
	"\xa9cpy": "copyright",
	"tvsh":    "show",
	"tvsn":    "season_number",
	"tves":    "episode_sort",
	"stik":    "media_type",
	"cpil":    "compilation",
	"trkn":    "track",
	"\xa9trk": "track",
	"disk":    "disc",
	"desc":    "description",
	"\xa9mak": "make",
	"manu":    "make",
	"\xa9mod": "model",
	"modl":    "model",
	"\xa9xyz": "location",
	"loci":    "location",
}

// iTunes reads the tag list. If a tag occurs twice, the last one wins.
func (m *movie) iTunes(list box) bool {
	items, ok := boxesIn(m.file, list.from, list.to)
	if !ok {
		return false
	}
	for _, item := range items {
		switch name := iTunesNames[item.kind]; {
		case item.kind == "covr":
			ok = m.pictures(item)
		case item.kind == "----":
			ok = m.custom(item)
		case name != "":
			ok = m.tag(name, item)
		}
		if !ok {
			return false
		}
	}
	return true
}

// value returns the first value of an item and its data type.
func (m *movie) value(item box) (kind uint32, value []byte, ok bool) {
	parts, ok := boxesIn(m.file, item.from, item.to)
	if !ok || len(parts) == 0 || parts[0].kind != "data" || parts[0].to-parts[0].from < 8 || parts[0].to-parts[0].from > tagmap.MaxField {
		return 0, nil, false
	}
	b := m.file.Read(parts[0].from, int(parts[0].to-parts[0].from))
	if b == nil {
		return 0, nil, false
	}
	return binary.BigEndian.Uint32(b), b[8:], true
}

func (m *movie) tag(name string, item box) bool {
	kind, value, ok := m.value(item)
	if !ok || len(value) == 0 {
		return false
	}
	said := string(value)
	switch item.kind {
	case "trkn", "disk":
		if len(value) < 6 || value[2]&0x80 != 0 || value[4]&0x80 != 0 {
			return false
		}
		said = strconv.Itoa(int(binary.BigEndian.Uint16(value[2:])))
		if of := binary.BigEndian.Uint16(value[4:]); of != 0 {
			said += "/" + strconv.Itoa(int(of))
		}
	case "tvsn", "tves":
		if len(value) != 4 || value[0]|value[1]|value[2] != 0 {
			return false
		}
		said = strconv.Itoa(int(value[3]))
	case "cpil", "stik":
		said = strconv.Itoa(int(value[0]))
	case "gnre":
		if len(value) < 2 || value[1] < 1 || int(value[1]) > len(id3.Genres) {
			return false
		}
		said = id3.Genres[value[1]-1]
	case "loci":
		return false
	default:
		if kind > 1 || kind == 0 && strings.ContainsFunc(said, func(r rune) bool { return r >= utf8.RuneSelf }) {
			return false // Mac Roman text, or a number
		}
	}
	return m.put(name, said)
}

func (m *movie) put(name, value string) bool {
	value, _, _ = strings.Cut(value, "\x00")
	m.info.Tags[name] = media.Text(value)
	return utf8.ValidString(value) && !strings.ContainsAny(value, "\uFFFE\uFFFF")
}

// custom reads a freeform tag. One of them, iTunSMPB, gives the encoder delay.
func (m *movie) custom(item box) bool {
	parts, ok := boxesIn(m.file, item.from, item.to)
	if !ok || len(parts) != 3 || parts[0].kind != "mean" || parts[1].kind != "name" || parts[2].kind != "data" {
		return false
	}
	name := m.file.ReadUpTo(parts[1].from+4, int(min(256, parts[1].to-parts[1].from-4)))
	size := parts[2].to - parts[2].from - 8
	known := tagmap.IsKept(strings.ToLower(string(name)))
	if len(name) == 0 || size < 1 {
		return false
	}
	if !known && string(name) != "iTunSMPB" {
		return true
	}
	if size > tagmap.MaxField {
		return false
	}
	value := string(m.file.Read(parts[2].from+8, int(size)))
	if known {
		return m.put(strings.ToLower(string(name)), value)
	}
	fields := strings.Fields(value)
	if len(fields) < 4 {
		return false
	}
	padding, err := strconv.ParseUint(fields[1], 16, 31)
	if padding > 0 && padding < 16384 {
		m.padding = int64(padding)
	}
	return err == nil
}

// pictures reads the covers.
func (m *movie) pictures(item box) bool {
	parts, ok := boxesIn(m.file, item.from, item.to)
	if !ok {
		return false
	}
	for _, a := range parts {
		b := m.file.Read(a.from, 8)
		if a.kind != "data" || b == nil || a.to-a.from <= 8 {
			return false
		}
		switch binary.BigEndian.Uint32(b) {
		case 13, 14: // JPEG or PNG; the image data decides which
			cover, ok := artwork.Skim(m.file, a.from+8, a.to-a.from-8, "mjpeg", false)
			if !ok || len(m.info.Covers) == artwork.MaxPictures {
				return false
			}
			m.info.Covers = append(m.info.Covers, cover)
		default:
			return false
		}
	}
	return true
}
