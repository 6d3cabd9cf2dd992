package id3

import (
	"strings"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// V1Size is the size of an ID3v1 tag in bytes.
const V1Size = 128

// V1Fields returns the fields of the ID3v1 tag as they are stored. ok is false if there is none.
func V1Fields(r *binio.Reader) (fields tagmap.Fields, ok bool) {
	t := &Tag{file: r}
	ok = t.readV1()
	return t.labels, ok
}

// V1Texts returns the fields of the ID3v1 tag, without the placeholder genres that programs
// write by default.
func V1Texts(r *binio.Reader) map[string]media.Text {
	t := &Tag{file: r}
	t.readV1()
	tags := t.labels.Texts(nil)
	if genre := t.labels.Values["genre"]; genre == Genres[0] || genre == "Other" || genre == unknownGenre {
		delete(tags, "genre")
	}
	return tags
}

// readV1 reads the ID3v1 tag at the end of the file, if any. Its fields have fixed lengths and are
// padded with zeros or spaces.
func (t *Tag) readV1() bool {
	b := t.file.Read(t.file.Size-V1Size, V1Size)
	if b == nil || string(b[:3]) != "TAG" {
		return false
	}
	for _, f := range []struct {
		name     string
		from, to int
	}{{"title", 3, 33}, {"artist", 33, 63}, {"album", 63, 93}, {"date", 93, 97}, {"comment", 97, 127}} {
		value, _, _ := strings.Cut(string(b[f.from:f.to]), "\x00")
		value = strings.TrimRight(value, " ")
		if value != "" {
			t.labels.SetIfAbsent(f.name, value)
		}
	}
	if b[125] == 0 && b[126] != 0 {
		t.labels.SetIfAbsent("track", string(ffprobe.Int(int64(b[126]))))
	}
	if genre := int(b[127]); genre < len(Genres) {
		t.labels.SetIfAbsent("genre", Genres[genre])
	} else if genre <= maxGenre {
		t.labels.SetIfAbsent("genre", unknownGenre)
	}
	return true
}
