package id3

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
	"malla/node/media/charset"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// musicBrainzOwner marks the UFID frame that holds the ID of a recording.
const musicBrainzOwner = "http://musicbrainz.org\x00"

// opaqueFrames lists the frames that only ID3 can hold, and that stay true in a converted file.
var opaqueFrames = []string{"UFID", "PRIV", "GEOB", "MCDI", "PCNT", "PCST", "POPM", "USER", "OWNE", "COMR"}

// ReadTags reads the ID3v2 tags at the start of a file, and returns the offset after them.
func ReadTags(r *binio.Reader) (tags tagmap.Tags, end int64, ok bool) {
	var c tagmap.Collector
	var dates tagmap.Fields
	end, ok = (&Tag{file: r, each: func(r *binio.Reader, id string, at, n int64) {
		if id == "APIC" || id == "PIC" || id == "CHAP" || !c.Fits(n) {
			return
		}
		if b := r.Read(at, int(n)); len(b) > 1 {
			addFrame(&c, id, b, &dates)
		}
	}}).read()
	c.Add(tagmap.Tag{Label: "date", Value: dateOf(&dates)})
	return c.Tags, end, ok
}

// addFrame adds the tags in the body of a frame (ID3v2.4, section 4). The parts of a date go to dates.
func addFrame(c *tagmap.Collector, id string, b []byte, dates *tagmap.Fields) {
	texts := &textReader{encoding: b[0], rest: b[1:], order: []byte{0xff, 0xfe}}
	next := func() string { return charset.EnsureUTF8(texts.next()) }
	name := cmp.Or(tagmap.PlaceOfID(id).Name, id)
	var whole []byte
	if len(id) == 4 {
		whole = encodeFrame(id, b)
	}
	switch owner, data, _ := bytes.Cut(b, []byte{0}); {
	case slices.Contains([]string{"TYER", "TYE", "TDAT", "TDA", "TIME", "TIM"}, id):
		value := next()
		dates.SetIfAbsent(id, value)
		if name == "date" {
			c.Add(tagmap.Tag{Label: name, Value: value})
		}
	case (name == "comment" || name == tagmap.LyricsTag) && len(b) > 4:
		texts.rest = b[4:]
		about, value := next(), next()
		frame := textFrame(tagmap.PlaceOfID(id).Frames[:4], string(b[1:4]), about, value)
		if name == "comment" && about != "" && !strings.HasPrefix(about, "ID3v1") {
			name = about
		}
		c.Add(tagmap.Tag{Label: name, Value: value, Frame: frame})
	case id == "SYLT" || id == "SLT":
		var found tagmap.Lyrics
		addLyrics(&found, binio.NewReader(bytes.NewReader(b), int64(len(b))), id, 0, int64(len(b)))
		c.Add(tagmap.Tag{Label: "synced_lyrics", Value: strings.Join(found.Texts, ""), Frame: encodeFrame("SYLT", b)})
	case id == "UFID" && string(owner)+"\x00" == musicBrainzOwner:
		c.Add(tagmap.Tag{Label: "musicbrainz_trackid", Value: string(data)})
	case id == "POPM" && len(data) > 0 && data[0] > 0: // 1, 64, 128, 196 and 255 are the five stars
		c.Add(tagmap.Tag{Label: "RATING", Value: strconv.Itoa((int(data[0]) + 96) / 64 * 20), Frame: whole})
	case name == "url":
		about := next()
		c.Add(tagmap.Tag{Label: name, Value: string(texts.rest), Frame: urlFrame(about, string(texts.rest))})
	case id[0] == 'W':
		c.Add(tagmap.Tag{Label: name, Value: strings.Trim(string(b), "\x00\x03"), Frame: whole})
	case id == "TIPL" || id == "TMCL" || id == "IPLS" || id == "IPL": // pairs of a role and a person
		for n := 0; len(texts.rest) > 0 && n < tagmap.MaxValues; n++ {
			role, person := next(), next()
			if !slices.Contains([]string{"producer", "engineer", "arranger"}, strings.ToLower(role)) {
				role, person = "performer", strings.TrimSuffix(person+" ("+role+")", " ()")
			}
			c.Add(tagmap.Tag{Label: strings.ToUpper(role), Value: person})
		}
	case id[0] == 'T' || name != id:
		if id == "TXXX" || id == "TXX" {
			name = cmp.Or(next(), id)
		}
		for n := 0; len(texts.rest) > 0 && n < tagmap.MaxValues; n++ {
			t := tagmap.Tag{Label: name, Value: next()}
			if genre, ok := genreOf(t.Value); ok && name == "genre" {
				t.Value = genre
			}
			if name == id && len(id) == 4 && id != "TXXX" && n == 0 {
				t.Frame = textFrame(id, "", t.Value)
			}
			c.Add(t)
		}
	case slices.Contains(opaqueFrames, id):
		c.Tags = append(c.Tags, tagmap.Tag{Frame: whole})
	}
}

// Texts returns the text fields of the ID3v2 tag.
func Texts(r *binio.Reader) map[string]media.Text {
	t := &Tag{file: r}
	t.read()
	tags := t.labels.Texts(probeNames)
	if date := dateOf(&t.labels); date != "" {
		tags["date"] = media.Text(date)
	}
	return tags
}

// RepairGBK returns the corrections of [charset.RepairGBK] for the ID3v2 tag.
func RepairGBK(r *binio.Reader) map[string]string {
	t := &Tag{file: r}
	t.read()
	return charset.RepairGBK(t.labels.InOrder())
}

// AddValues adds all values of the tags that can have several.
func AddValues(r *binio.Reader, people map[string][]string) {
	(&Tag{file: r, multiValues: people}).read()
}

// readValues reads all values of a frame of n bytes.
func (t *Tag) readValues(name string, at, n int64) bool {
	if n < 2 || n > maxID3Text {
		return true
	}
	body := t.file.Read(at, int(n))
	if body == nil {
		return false
	}
	for rest := body[1:]; len(rest) > 0; {
		value, behind, err := decodeText(body[0], rest)
		if err != nil {
			break
		}
		// Only the first value may have a byte order mark.
		if body[0] == 1 && len(behind) > 1 && !bytes.HasPrefix(behind, []byte{0xff, 0xfe}) && !bytes.HasPrefix(behind, []byte{0xfe, 0xff}) {
			behind = append(slices.Clone(rest[:2]), behind...)
		}
		if name == "genre" {
			if genre, ok := genreOf(value); ok {
				value = genre
			}
		}
		tagmap.AddValue(t.multiValues, name, value)
		rest = behind
	}
	return true
}

// OtherFrames names the frames at the start of a file that are no texts, which [ReadTags] reads in full.
func OtherFrames(r *binio.Reader) (ids []string) {
	_, ok := (&Tag{file: r, each: func(_ *binio.Reader, id string, _, n int64) {
		if !strings.HasPrefix(id, "T") && id != "COMM" && id != "USLT" || n > media.MaxExtraBytes {
			ids = append(ids, id)
		}
	}}).read()
	if !ok {
		ids = append(ids, "unreadable")
	}
	return ids
}
