package mp4

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// ReadTags reads the tags of an MP4 file: those of iTunes, of phones, and of QuickTime.
func ReadTags(r *binio.Reader) (tagmap.Tags, bool) {
	var c, old tagmap.Collector
	index := find(r, box{to: r.Size}, "moov")
	for _, meta := range []box{find(r, index, "udta", "meta"), find(r, index, "meta")} {
		list := find(r, meta, "keys")
		list.from += 8
		keys := children(r, list)
		for _, item := range children(r, find(r, meta, "ilst")) {
			if item.kind == "covr" || !c.Fits(item.to-item.from) {
				continue
			}
			name := itemName(r, item)
			if n := binio.Uint([]byte(item.kind)); n >= 1 && n <= uint64(len(keys)) && c.Fits(keys[n-1].to-keys[n-1].from) {
				name = string(content(r, keys[n-1]))
			}
			addItem(&c, r, name, item)
		}
	}
	for _, a := range children(r, find(r, index, "udta")) {
		if a.kind != "loci" && a.kind[0] != 0xa9 || !old.Fits(a.to-a.from) {
			continue
		}
		switch b := content(r, a); {
		case len(b) <= 4:
		case a.kind == "loci":
			old.Add(tagmap.Tag{Label: "location", Value: coordinates(b)})
		default: // a length, a language and the text
			old.Add(tagmap.Tag{Label: tagmap.PlaceOfID(a.kind).Name, Value: string(b[4:min(len(b), 4+int(binio.Uint(b[:2])))])})
		}
	}
	if old.Tags.Get("description") == old.Tags.Get("comment") { // FFmpeg writes a comment twice
		old.Tags.Set("description", "")
	}
	c.Tags.Fill(old.Tags)
	return c.Tags, index.kind != ""
}

// itemName returns the name of an item of the tag list, or "" if it has none in other formats.
func itemName(r *binio.Reader, item box) string {
	if item.kind != "----" {
		return tagmap.PlaceOfID(item.kind).Name
	}
	b := content(r, find(r, item, "name"))
	return string(b[min(4, len(b)):])
}

// addItem adds the values of an item of the tag list.
func addItem(c *tagmap.Collector, r *binio.Reader, name string, item box) {
	for _, part := range children(r, item) {
		b := content(r, part)
		if part.kind != "data" || len(b) <= 8 {
			continue
		}
		kind, b := binio.Uint(b[:4]), b[8:]
		t := tagmap.Tag{Label: name, Value: string(b)}
		switch n := binio.Uint(b[:min(len(b), 8)]); {
		case (item.kind == "trkn" || item.kind == "disk") && len(b) >= 6:
			t.Value = fmt.Sprintf("%d/%d", binio.Uint(b[2:4]), binio.Uint(b[4:6]))
		case item.kind == "gnre" && n >= 1 && n <= uint64(len(id3.Genres)):
			t.Value = id3.Genres[n-1]
		case tagmap.NumberSize(item.kind) > 0 && kind != textItem && (n > 0 || item.kind == "tvsn"): // iTunes writes 0 for "not set"
			t.Value = strconv.FormatUint(n, 10)
		case name != "" && (kind == textItem || kind == binaryItem && item.kind[0] == 0xa9):
		default:
			if item.kind[0] != 0 && tagmap.PlaceOfID(item.kind).Name == "" && !tagmap.IsStale(tagmap.Canonical(name)) {
				c.Tags = append(c.Tags, tagmap.Tag{Atom: encodeBox(item.kind, content(r, item))})
			}
			return
		}
		c.Add(t)
	}
}

// coordinates returns the place in a loci box (3GPP TS 26.244, section 8.2) in the form of ISO 6709.
func coordinates(b []byte) string {
	b = b[min(6, len(b)):]
	b = b[slices.Index(b, 0)+1:]
	if len(b) < 9 { // after the name of the place
		return ""
	}
	degrees := func(b []byte) float64 { return float64(int32(binary.BigEndian.Uint32(b))) / (1 << 16) }
	return fmt.Sprintf("%+08.4f%+09.4f/", degrees(b[5:]), degrees(b[1:]))
}
