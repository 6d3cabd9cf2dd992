package media

import (
	"regexp"
	"slices"
	"strings"
)

// patchID3 replaces the ID3v2.3 tag at the start of a file.
func (w *fileReader) patchID3(tags Tags) []Patch {
	frames := tags.frames()
	end, ok := (&id3Tag{file: w, each: func(w *fileReader, id string, at, n int64) {
		if slices.Contains([]string{"APIC", "CHAP", "CTOC", "TSSE"}, id) {
			frames = append(frames, id3Frame(id, w.read(at, int(n)))...)
		}
	}}).read()
	if !ok || len(frames) >= 1<<27 {
		return nil
	}
	return []Patch{{Span{0, end}, id3Of(frames, int(end))}}
}

// id3Of returns an ID3v2.3 tag, padded to at least size bytes.
func id3Of(frames []byte, size int) []byte {
	const padding = 10 // bytes; without them, iTunes misses a cover in the last frame
	n := max(len(frames)+padding, size-id3Header)
	head := []byte{'I', 'D', '3', 3, 0, 0, byte(n >> 21 & 127), byte(n >> 14 & 127), byte(n >> 7 & 127), byte(n & 127)}
	return slices.Concat(head, frames, make([]byte, n-len(frames)))
}

// frames returns t as frames of ID3v2.3.
func (t Tags) frames() (all []byte) {
	for _, tag := range slices.DeleteFunc(slices.Clone(t), func(t Tag) bool { return t.frame != nil }).joined("track", "disc", "movement") {
		all = append(all, tag.newFrames()...)
	}
	for _, tag := range t {
		all = append(all, tag.frame...)
	}
	return all
}

// isoDate matches the year, month and day at the start of a date.
var isoDate = regexp.MustCompile(`^(\d{4})(?:-(\d\d)-(\d\d))?`)

// newFrames returns the frames for a tag that comes from another format.
func (t Tag) newFrames() []byte {
	const language = "eng" // iTunes and Windows ignore texts in an unknown language
	custom := textFrame("TXXX", "", t.customName(), t.Value)
	switch id, _, _ := strings.Cut(t.place().frames, " "); {
	case t.Name == "musicbrainz_trackid":
		return id3Frame("UFID", []byte(musicBrainzOwner+t.Value))
	case t.Name == "itunnorm":
		return textFrame("COMM", language, "iTunNORM", t.Value)
	case id == "" || id == "TDRL": // which FFmpeg would take for the date
		return custom
	case id == "COMM" || id == "USLT":
		return textFrame(id, language, "", t.Value)
	case id == "WXXX":
		return urlFrame("", t.Value)
	case id[0] == 'W':
		return id3Frame(id, []byte(t.Value))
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

// encodeID3 returns tags as an ID3v2.3 tag.
func encodeID3(tags Tags) []byte {
	return id3Of(tags.frames(), 0)
}

// encodeID3Cover returns an ID3v2.3 tag with a front cover of that MIME type.
func encodeID3Cover(picture []byte, kind string) []byte {
	body := slices.Concat([]byte{0}, []byte(kind), []byte{0, frontPicture, 0}, picture)
	return id3Of(id3Frame("APIC", body), 0)
}
