package ape

import (
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/artwork"
	"malla/node/media/charset"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// ReadTags reads the text fields of the trailing APEv2 tag.
func ReadTags(r *binio.Reader) tagmap.Tags {
	var c tagmap.Collector
	fields := Texts(r, tagmap.MaxLyrics)
	for _, name := range fields.Order {
		if !strings.HasPrefix(name, "cover art") {
			c.Add(tagmap.Tag{Label: fields.Spelling[name], Value: fields.Values[name]})
		}
	}
	return c.Tags
}

// Texts returns the text fields of the trailing APEv2 tag, skipping those longer than most
// bytes. Multiple values of a field are joined with semicolons.
func Texts(r *binio.Reader, most int64) tagmap.Fields {
	var texts tagmap.Fields
	size := int64(0)
	for _, f := range listFields(r) {
		if !f.isText || f.size > most {
			continue
		}
		size += f.size
		if size > 1<<20 {
			break
		}
		value := charset.ValuesToUTF8(r.Read(f.at, int(f.size)))
		texts.SetIfAbsent(f.name, strings.ReplaceAll(strings.Trim(value, "\x00"), "\x00", tagmap.ValueSeparator))
	}
	return texts
}

// Lyrics adds the lyrics in the file's tags to found.
func Lyrics(r *binio.Reader, found *tagmap.Lyrics) {
	behind := Texts(r, tagmap.MaxLyrics)
	for _, name := range behind.Order {
		found.Add(name, behind.Values[name])
	}
}

// Pictures returns the pictures in the trailing APEv2 tag, the front cover first.
func Pictures(r *binio.Reader) (parts [][]byte) {
	for _, f := range listFields(r) {
		name := strings.ToLower(f.name)
		if !strings.HasPrefix(name, "cover art") || f.size > media.MaxCover || len(parts) == artwork.MaxPictures {
			continue
		}
		if part := r.Read(f.at, int(f.size)); strings.Contains(name, "front") {
			parts = slices.Insert(parts, 0, part)
		} else {
			parts = append(parts, part)
		}
	}
	return parts
}
