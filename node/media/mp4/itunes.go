package mp4

import (
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// iTunesItems returns the atoms of the iTunes tag list.
func iTunesItems(r *binio.Reader) []box {
	at := box{to: r.Size}
	for _, kind := range []string{"moov", "udta", "meta", "ilst"} {
		all, _ := boxesIn(r, at.from, at.to)
		i := slices.IndexFunc(all, func(a box) bool { return a.kind == kind })
		if i < 0 {
			return nil
		}
		at = all[i]
		if kind == "meta" {
			at.from += 4 // skip the version
		}
	}
	items, _ := boxesIn(r, at.from, at.to)
	return items
}

// AddValues reads all values of the multi-valued iTunes tags.
func AddValues(r *binio.Reader, people map[string][]string) {
	for _, item := range iTunesItems(r) {
		name := iTunesNames[item.kind]
		if !tagmap.IsMultiValued(name) || item.kind == "gnre" {
			continue
		}
		values, _ := boxesIn(r, item.from, item.to)
		for _, v := range values {
			if size := v.to - v.from - 8; v.kind == "data" && size > 0 && size <= tagmap.MaxField {
				tagmap.AddValue(people, name, string(r.Read(v.from+8, int(size))))
			}
		}
	}
}

// Lyrics adds the lyrics in the file's tags to found.
func Lyrics(r *binio.Reader, found *tagmap.Lyrics) {
	for _, item := range iTunesItems(r) {
		found.Add(freeformTag(r, item))
	}
}

// freeformTag reads a freeform iTunes tag or the lyrics.
func freeformTag(r *binio.Reader, item box) (name, value string) {
	const sung = "\xa9lyr"
	parts, _ := boxesIn(r, item.from, item.to)
	if item.kind != "----" && item.kind != sung {
		return "", ""
	}
	for _, p := range parts {
		b := r.ReadUpTo(p.from, int(min(p.to-p.from, tagmap.MaxField)))
		switch {
		case p.kind == "name" && len(b) > 4:
			name = string(b[4:])
		case p.kind == "data" && len(b) > 8 && b[3] == 1:
			value = string(b[8:])
		}
	}
	if item.kind == sung {
		name = tagmap.LyricsTag
	}
	return name, value
}

// Picture returns the raw field of the first cover, or nothing.
func Picture(r *binio.Reader) []byte {
	a := find(r, box{to: r.Size}, "moov", "udta", "meta", "ilst", "covr", "data")
	if a.to-a.from > media.MaxCover {
		return nil
	}
	return r.Read(a.from, int(a.to-a.from))
}
