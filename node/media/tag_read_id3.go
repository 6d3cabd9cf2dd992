package media

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// musicBrainzOwner marks the UFID frame that holds the ID of a recording.
const musicBrainzOwner = "http://musicbrainz.org\x00"

// opaqueFrames lists the frames that only ID3 can hold, and that stay true in a converted file.
var opaqueFrames = []string{"UFID", "PRIV", "GEOB", "MCDI", "PCNT", "PCST", "POPM", "USER", "OWNE", "COMR"}

// listFrames reads the ID3v2 tags at the start of a file, and returns the offset after them.
func (w *fileReader) listFrames() (tags Tags, end int64, ok bool) {
	var r tagReader
	var dates tagSet
	end, ok = (&id3Tag{file: w, each: func(w *fileReader, id string, at, n int64) {
		if id == "APIC" || id == "PIC" || id == "CHAP" || !r.fits(n) {
			return
		}
		if b := w.read(at, int(n)); len(b) > 1 {
			r.addFrame(id, b, &dates)
		}
	}}).read()
	r.add(Tag{label: "date", Value: dates.id3Date()})
	return r.tags, end, ok
}

// addFrame adds the tags in the body of a frame (ID3v2.4, section 4). The parts of a date go to dates.
func (r *tagReader) addFrame(id string, b []byte, dates *tagSet) {
	texts := &id3Texts{encoding: b[0], rest: b[1:], order: []byte{0xff, 0xfe}}
	next := func() string { return readable(texts.next()) }
	name := cmp.Or(placeOfID(id).name, id)
	var whole []byte
	if len(id) == 4 {
		whole = id3Frame(id, b)
	}
	switch owner, data, _ := bytes.Cut(b, []byte{0}); {
	case slices.Contains([]string{"TYER", "TYE", "TDAT", "TDA", "TIME", "TIM"}, id):
		value := next()
		if dates.setIfAbsent(id, value); name == "date" {
			r.add(Tag{label: name, Value: value})
		}
	case (name == "comment" || name == LyricsTag) && len(b) > 4:
		texts.rest = b[4:]
		about, value := next(), next()
		frame := textFrame(placeOfID(id).frames[:4], string(b[1:4]), about, value)
		if name == "comment" && about != "" && !strings.HasPrefix(about, "ID3v1") {
			name = about
		}
		r.add(Tag{label: name, Value: value, frame: frame})
	case id == "SYLT" || id == "SLT":
		var found lyrics
		found.frame(plainReader(bytes.NewReader(b), int64(len(b))), id, 0, int64(len(b)))
		r.add(Tag{label: "synced_lyrics", Value: strings.Join(found.texts, ""), frame: id3Frame("SYLT", b)})
	case id == "UFID" && string(owner)+"\x00" == musicBrainzOwner:
		r.add(Tag{label: "musicbrainz_trackid", Value: string(data)})
	case id == "POPM" && len(data) > 0 && data[0] > 0: // 1, 64, 128, 196 and 255 are the five stars
		r.add(Tag{label: "RATING", Value: strconv.Itoa((int(data[0]) + 96) / 64 * 20), frame: whole})
	case name == "url":
		about := next()
		r.add(Tag{label: name, Value: string(texts.rest), frame: urlFrame(about, string(texts.rest))})
	case id[0] == 'W':
		r.add(Tag{label: name, Value: strings.Trim(string(b), "\x00\x03"), frame: whole})
	case id == "TIPL" || id == "TMCL" || id == "IPLS" || id == "IPL": // pairs of a role and a person
		for n := 0; len(texts.rest) > 0 && n < maxValues; n++ {
			role, person := next(), next()
			if !slices.Contains([]string{"producer", "engineer", "arranger"}, strings.ToLower(role)) {
				role, person = "performer", strings.TrimSuffix(person+" ("+role+")", " ()")
			}
			r.add(Tag{label: strings.ToUpper(role), Value: person})
		}
	case id[0] == 'T' || name != id:
		if id == "TXXX" || id == "TXX" {
			name = cmp.Or(next(), id)
		}
		for n := 0; len(texts.rest) > 0 && n < maxValues; n++ {
			t := Tag{label: name, Value: next()}
			if genre, ok := genreOf(t.Value); ok && name == "genre" {
				t.Value = genre
			}
			if name == id && len(id) == 4 && id != "TXXX" && n == 0 {
				t.frame = textFrame(id, "", t.Value)
			}
			r.add(t)
		}
	case slices.Contains(opaqueFrames, id):
		r.tags = append(r.tags, Tag{frame: whole})
	}
}

// maxValues is the most values that are read from one frame.
const maxValues = 100

// id3Frame returns a frame of ID3v2.3.
func id3Frame(id string, body []byte) []byte {
	return slices.Concat(binary.BigEndian.AppendUint32([]byte(id), uint32(len(body))), []byte{0, 0}, body)
}

// textFrame returns a frame of texts, after a language if the frame has one.
func textFrame(id, language string, texts ...string) []byte {
	return id3Frame(id, encodeTexts(language, texts...))
}

// urlFrame returns a frame with a link, which is never in UTF-16.
func urlFrame(about, url string) []byte {
	return id3Frame("WXXX", append(encodeTexts("", about), url...))
}

// encodeTexts encodes terminated texts in ASCII, or else in UTF-16.
func encodeTexts(language string, texts ...string) []byte {
	if all := strings.Join(texts, "\x00"); !strings.ContainsFunc(all, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return []byte("\x00" + language + all + "\x00")
	}
	b := []byte("\x01" + language)
	for _, text := range texts {
		for _, unit := range utf16.Encode([]rune("\ufeff" + text + "\x00")) {
			b = binary.LittleEndian.AppendUint16(b, unit)
		}
	}
	return b
}
