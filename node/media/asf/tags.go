package asf

import (
	"strings"

	"malla/node/media"
	"malla/node/media/artwork"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// ReadTags reads the text fields of the header.
func ReadTags(r *binio.Reader) tagmap.Tags {
	var c tagmap.Collector
	for _, f := range listFields(r) {
		if f.isText && f.name != "WM/Track" && c.Fits(f.size) { // which counts from zero
			text := cursor{r.Read(f.at, int(f.size)), false}
			c.Add(tagmap.Tag{Label: f.name, Value: text.text(int(f.size))})
		}
	}
	tags := c.Tags
	tags.StandIn("author", "artist")
	tags.StandIn("description", "comment")
	return tags
}

// Lyrics adds the lyrics in the file's tags to found.
func Lyrics(r *binio.Reader, found *tagmap.Lyrics) {
	for _, f := range listFields(r) {
		if f.isText && f.size <= tagmap.MaxLyrics {
			text := cursor{r.Read(f.at, int(f.size)), false}
			found.Add(f.name, text.text(int(f.size)))
		}
	}
}

// Pictures returns the raw picture fields, the front cover first.
func Pictures(r *binio.Reader) [][]byte {
	var list artwork.List
	for _, f := range listFields(r) {
		if !f.isText && list.Wants(f.size) && strings.EqualFold(f.name, "WM/Picture") {
			list.Add(r.Read(f.at, int(f.size)), 0)
		}
	}
	return list.All()
}

// A field is a tag in the header of a Windows Media file.
type field struct {
	name     string
	isText   bool // in UTF-16
	at, size int64
}

// listFields lists the tags of a Windows Media file, including those over 64 KiB, which FFmpeg
// skips.
func listFields(r *binio.Reader) (all []field) {
	const head = 30          // size of the top-level header object's own fields
	const extension = 16 + 6 // the same for the header extension object
	b := cursor{r.Read(0, head), false}
	b.take(16)
	end := int64(b.number(8))
	at := int64(head)
	for range media.MaxSpans {
		b := cursor{r.Read(at, asfObject), false}
		kind := string(b.take(16))
		n := int64(b.number(8))
		if n < asfObject || n > end-at || b.short {
			break
		}
		kind = kind[:8]
		switch kind {
		case asfExtension:
			n = asfObject + extension
		case asfExtendedContent, asfMetadata, asfLibrary:
			all = appendFields(r, at+asfObject, at+n, kind != asfExtendedContent, all)
		}
		at += n
	}
	return all
}

// appendFields appends the tags of one list object to all (Microsoft, Advanced Systems Format 1.2,
// sections 3.11, 4.7 and 4.8).
func appendFields(r *binio.Reader, at, end int64, long bool, all []field) []field {
	const longestName = 256 // bytes; enough for every name of interest
	count := cursor{r.Read(at, 2), false}
	at += 2
	for range count.number(2) {
		var f field
		var name, kind int
		if long {
			b := cursor{r.Read(at, 12), false}
			b.take(4)
			name, kind, f.size = b.number(2), b.number(2), int64(b.number(4))
			at += 12
			f.at = at + int64(name)
		} else {
			b := cursor{r.Read(at, 2), false}
			name = b.number(2)
			b = cursor{r.Read(at+2+int64(name), 4), false}
			kind, f.size = b.number(2), int64(b.number(2))
			at += 2
			f.at = at + int64(name) + 4
		}
		text := cursor{r.ReadUpTo(at, min(name, longestName)), false}
		f.name, f.isText = text.text(min(name, longestName)), kind == 0
		at = f.at + f.size
		if at > end || text.short || len(all) == tagmap.MaxCount {
			break
		}
		all = append(all, f)
	}
	return all
}
