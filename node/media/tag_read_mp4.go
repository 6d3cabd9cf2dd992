package media

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
)

// numberAtoms maps the atoms that hold an integer to its size in bytes.
var numberAtoms = map[string]int{"cpil": 1, "stik": 1, "rtng": 1, "tmpo": 2, "\xa9mvi": 2, "\xa9mvc": 2, "tvsn": 4, "tves": 4}

// listAtoms reads the tags of an MP4 file: those of iTunes, of phones, and of QuickTime.
func (w *fileReader) listAtoms() (Tags, bool) {
	var r, old tagReader
	index := w.descend(atom{to: w.size}, "moov")
	for _, meta := range []atom{w.descend(index, "udta", "meta"), w.descend(index, "meta")} {
		list := w.descend(meta, "keys")
		list.from += 8
		keys := w.children(list)
		for _, item := range w.children(w.descend(meta, "ilst")) {
			if item.kind == "covr" || !r.fits(item.to-item.from) {
				continue
			}
			name := w.itemName(item)
			if n := bigEndian([]byte(item.kind)); n >= 1 && n <= uint64(len(keys)) && r.fits(keys[n-1].to-keys[n-1].from) {
				name = string(w.content(keys[n-1]))
			}
			r.addItem(w, name, item)
		}
	}
	for _, a := range w.children(w.descend(index, "udta")) {
		if a.kind != "loci" && a.kind[0] != 0xa9 || !old.fits(a.to-a.from) {
			continue
		}
		switch b := w.content(a); {
		case len(b) <= 4:
		case a.kind == "loci":
			old.add(Tag{label: "location", Value: coordinates(b)})
		default: // a length, a language and the text
			old.add(Tag{label: placeOfID(a.kind).name, Value: string(b[4:min(len(b), 4+int(bigEndian(b[:2])))])})
		}
	}
	if old.tags.Get("description") == old.tags.Get("comment") { // FFmpeg writes a comment twice
		old.tags.Set("description", "")
	}
	r.tags.Fill(old.tags)
	return r.tags, index.kind != ""
}

// itemName returns the name of an item of the tag list, or "" if it has none in other formats.
func (w *fileReader) itemName(item atom) string {
	if item.kind != "----" {
		return placeOfID(item.kind).name
	}
	b := w.content(w.descend(item, "name"))
	return string(b[min(4, len(b)):])
}

// addItem adds the values of an item of the tag list.
func (r *tagReader) addItem(w *fileReader, name string, item atom) {
	for _, part := range w.children(item) {
		b := w.content(part)
		if part.kind != "data" || len(b) <= 8 {
			continue
		}
		kind, b := bigEndian(b[:4]), b[8:]
		t := Tag{label: name, Value: string(b)}
		switch n := bigEndian(b[:min(len(b), 8)]); {
		case (item.kind == "trkn" || item.kind == "disk") && len(b) >= 6:
			t.Value = fmt.Sprintf("%d/%d", bigEndian(b[2:4]), bigEndian(b[4:6]))
		case item.kind == "gnre" && n >= 1 && n <= uint64(len(genres)):
			t.Value = genres[n-1]
		case numberSize(item.kind) > 0 && kind != textItem && (n > 0 || item.kind == "tvsn"): // iTunes writes 0 for "not set"
			t.Value = strconv.FormatUint(n, 10)
		case name != "" && (kind == textItem || kind == binaryItem && item.kind[0] == 0xa9):
		default:
			if item.kind[0] != 0 && placeOfID(item.kind).name == "" && !isStale(CanonicalTag(name)) {
				r.tags = append(r.tags, Tag{atom: tagBox(item.kind, w.content(item))})
			}
			return
		}
		r.add(t)
	}
}

// coordinates returns the place in a loci box (3GPP TS 26.244, section 8.2) in the form of ISO 6709.
func coordinates(b []byte) string {
	b = b[min(6, len(b)):]
	if b = b[slices.Index(b, 0)+1:]; len(b) < 9 { // after the name of the place
		return ""
	}
	degrees := func(b []byte) float64 { return float64(int32(binary.BigEndian.Uint32(b))) / (1 << 16) }
	return fmt.Sprintf("%+08.4f%+09.4f/", degrees(b[5:]), degrees(b[1:]))
}
