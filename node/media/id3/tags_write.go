package id3

import (
	"encoding/binary"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"malla/node/media"
	"malla/node/media/artwork"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// WriteTags replaces the ID3v2.3 tag at the start of a file.
func WriteTags(r *binio.Reader, tags tagmap.Tags) []media.Patch {
	frames := encodeFrames(tags)
	end, ok := (&Tag{file: r, each: func(r *binio.Reader, id string, at, n int64) {
		if slices.Contains([]string{"APIC", "CHAP", "CTOC", "TSSE"}, id) {
			frames = append(frames, encodeFrame(id, r.Read(at, int(n)))...)
		}
	}}).read()
	if !ok || len(frames) >= 1<<27 {
		return nil
	}
	return []media.Patch{{Span: media.Span{From: 0, To: end}, Data: encodeTag(frames, int(end))}}
}

// encodeTag returns an ID3v2.3 tag, padded to at least size bytes.
func encodeTag(frames []byte, size int) []byte {
	const padding = 10 // bytes; without them, iTunes misses a cover in the last frame
	n := max(len(frames)+padding, size-HeaderSize)
	head := []byte{'I', 'D', '3', 3, 0, 0, byte(n >> 21 & 127), byte(n >> 14 & 127), byte(n >> 7 & 127), byte(n & 127)}
	return slices.Concat(head, frames, make([]byte, n-len(frames)))
}

// encodeFrames returns t as frames of ID3v2.3.
func encodeFrames(t tagmap.Tags) (all []byte) {
	for _, tag := range slices.DeleteFunc(slices.Clone(t), func(t tagmap.Tag) bool { return t.Frame != nil }).Joined("track", "disc", "movement") {
		all = append(all, newFrames(tag)...)
	}
	for _, tag := range t {
		all = append(all, tag.Frame...)
	}
	return all
}

// isoDate matches the year, month and day at the start of a date.
var isoDate = regexp.MustCompile(`^(\d{4})(?:-(\d\d)-(\d\d))?`)

// newFrames returns the frames for a tag that comes from another format.
func newFrames(t tagmap.Tag) []byte {
	const language = "eng" // iTunes and Windows ignore texts in an unknown language
	custom := textFrame("TXXX", "", t.CustomName(), t.Value)
	switch id, _, _ := strings.Cut(t.Place().Frames, " "); {
	case t.Name == "musicbrainz_trackid":
		return encodeFrame("UFID", []byte(musicBrainzOwner+t.Value))
	case t.Name == "itunnorm":
		return textFrame("COMM", language, "iTunNORM", t.Value)
	case id == "" || id == "TDRL": // which FFmpeg would take for the date
		return custom
	case id == "COMM" || id == "USLT":
		return textFrame(id, language, "", t.Value)
	case id == "WXXX":
		return urlFrame("", t.Value)
	case id[0] == 'W':
		return encodeFrame(id, []byte(t.Value))
	case id == "TYER" || id == "TORY": // they hold only a year
		date := isoDate.FindStringSubmatch(t.Value)
		if date == nil {
			return custom
		}
		frames, written := textFrame(id, "", date[1]), date[1]
		if id == "TYER" && date[2] != "" {
			frames, written = append(frames, textFrame("TDAT", "", date[3]+date[2])...), date[0]
		}
		if written != t.Value {
			frames = append(frames, custom...)
		}
		return frames
	default:
		return textFrame(id, "", t.Value)
	}
}

// Encode returns tags as an ID3v2.3 tag.
func Encode(tags tagmap.Tags) []byte {
	return encodeTag(encodeFrames(tags), 0)
}

// EncodeCover returns an ID3v2.3 tag with a front cover of that MIME type.
func EncodeCover(picture []byte, kind string) []byte {
	body := slices.Concat([]byte{0}, []byte(kind), []byte{0, artwork.FrontCover, 0}, picture)
	return encodeTag(encodeFrame("APIC", body), 0)
}

// encodeFrame returns a frame of ID3v2.3.
func encodeFrame(id string, body []byte) []byte {
	return slices.Concat(binary.BigEndian.AppendUint32([]byte(id), uint32(len(body))), []byte{0, 0}, body)
}

// textFrame returns a frame of texts, after a language if the frame has one.
func textFrame(id, language string, texts ...string) []byte {
	return encodeFrame(id, encodeTexts(language, texts...))
}

// urlFrame returns a frame with a link, which is never in UTF-16.
func urlFrame(about, url string) []byte {
	return encodeFrame("WXXX", append(encodeTexts("", about), url...))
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
