package media

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

const (
	maxLyrics      = 256 << 10 // bytes per text
	maxLyricsTexts = 8         // texts per file: several languages, or synced and unsynced
)

// Lyrics returns the lyrics in a song's tags as stored: plain text or LRC. Synchronised ID3 lyrics
// are converted to LRC. Pass the results through [ToUTF8], since they may not be UTF-8.
func Lyrics(f io.ReaderAt, size int64) ([]string, error) {
	w := newFileReader(f, size)
	c, _, _, err := SniffReader(w.from)
	if err != nil {
		return nil, err
	}
	found := &lyrics{}
	switch c {
	case MOV:
		w.mp4Lyrics(found)
	case Matroska, WebM:
		w.matroskaLyrics(found)
	case ASF:
		w.asfLyrics(found)
	case WAV, AIFF, DSDIFF:
		if tag := w.tagChunk(c); tag != nil {
			tag.id3Lyrics(found)
		}
	default:
		return w.songLyrics(c, found)
	}
	return found.texts, w.err
}

// songLyrics reads the lyrics from a leading ID3 tag and from the format's own tags.
func (w *fileReader) songLyrics(c Container, found *lyrics) ([]string, error) {
	end, ok := w.id3Lyrics(found)
	if c != FLAC && c != Ogg {
		w.apeLyrics(found)
		return found.texts, w.err
	}
	if ok {
		w = w.section(end, w.size-end)
		if err := w.vorbisLyrics(c, found); err != nil {
			return nil, err
		}
	}
	return found.texts, w.err
}

// A lyrics collects the lyrics of a file from all its tags.
type lyrics struct{ texts []string }

// lyricsNames holds the names of tags with lyrics, in lower case without spaces. FFmpeg writes a
// TXXX frame named USLT.
var lyricsNames = map[string]bool{LyricsTag: true, "unsyncedlyrics": true, "syncedlyrics": true, "uslt": true, "wm/lyrics": true}

// add stores a tag's value if the tag holds lyrics. FFmpeg appends the language to the name.
func (l *lyrics) add(name, value string) {
	name = strings.ToLower(strings.ReplaceAll(name, " ", ""))
	if !lyricsNames[name] && !strings.HasPrefix(name, LyricsTag+"-") || strings.TrimSpace(value) == "" || len(l.texts) == maxLyricsTexts {
		return
	}
	l.texts = append(l.texts, value)
}

// field reads a name=value field of n bytes.
func (l *lyrics) field(w *fileReader, at, n int64) {
	const longest = 40 // longest name, in bytes
	name, _, ok := bytes.Cut(w.readUpTo(at, int(min(n, longest))), []byte("="))
	if begin := int64(len(name) + 1); ok && n-begin <= maxLyrics {
		if lower := strings.ToLower(string(name)); strings.Contains(lower, LyricsTag) {
			l.add(lower, string(w.read(at+begin, int(n-begin))))
		}
	}
}

// frame reads an ID3 frame that may hold lyrics (ID3v2.4, sections 4.2.6, 4.8 and 4.9).
func (l *lyrics) frame(w *fileReader, name string, at, n int64) {
	const language = 3 // bytes
	switch name {
	case "USLT", "ULT", "SYLT", "SLT", "TXXX", "TXX":
	default:
		return
	}
	if n > maxLyrics {
		return
	}
	b := w.read(at, int(n))
	if len(b) < 1+language+2 {
		return
	}
	texts := &id3Texts{encoding: b[0], rest: b[1:], order: []byte{0xff, 0xfe}}
	switch name {
	case "TXXX", "TXX":
		l.add(texts.next(), texts.next())
	case "USLT", "ULT":
		texts.rest = texts.rest[language:]
		texts.next() // content descriptor
		l.add(LyricsTag, texts.next())
	default:
		const milliseconds, transcription = 2, 2
		unit, kind := texts.rest[language], texts.rest[language+1]
		if texts.rest = texts.rest[language+2:]; unit == milliseconds && kind <= transcription { // others are chords and trivia
			texts.next()
			l.add(LyricsTag, texts.timed())
		}
	}
}

// An id3Texts iterates over the strings of a frame.
type id3Texts struct {
	encoding byte
	rest     []byte
	order    []byte // UTF-16 byte order mark; some programs write it for only one string, or never
}

// next returns the next NUL-terminated string. It does not decode ISO 8859-1, since such text is
// often in another charset.
func (t *id3Texts) next() string {
	if t.encoding == 0 || t.encoding == 3 {
		text, rest, _ := bytes.Cut(t.rest, []byte{0})
		t.rest = rest
		return string(text)
	}
	end := 0
	for end+1 < len(t.rest) && (t.rest[end] != 0 || t.rest[end+1] != 0) {
		end += 2
	}
	text := t.rest[:end]
	t.rest = t.rest[min(end+2, len(t.rest)):]
	if t.encoding == 1 && len(text) > 1 {
		if marked := text[0] == 0xff && text[1] == 0xfe || text[0] == 0xfe && text[1] == 0xff; marked {
			t.order = text[:2]
		} else {
			text = append(bytes.Clone(t.order), text...)
		}
	}
	value, _, err := id3Text(t.encoding, text)
	if err != nil {
		return ""
	}
	return value
}

// timed converts synchronised lyrics, in which a timestamp follows each string, to LRC. The strings
// are either lines, or syllables with a line break at the start of each line.
func (t *id3Texts) timed() string {
	type part struct {
		text string
		at   uint32 // milliseconds
	}
	var parts []part
	syllables := false
	for len(t.rest) > 0 {
		text := t.next()
		if len(t.rest) < 4 {
			break
		}
		syllables = syllables || strings.Contains(text, "\n")
		parts = append(parts, part{text, binary.BigEndian.Uint32(t.rest)})
		t.rest = t.rest[4:]
	}
	var b strings.Builder
	begins := true
	for _, p := range parts {
		if begins || !syllables || strings.HasPrefix(p.text, "\n") {
			fmt.Fprintf(&b, "\n[%02d:%02d.%03d]", p.at/60_000, p.at/1000%60, p.at%1000)
		}
		begins = strings.HasSuffix(p.text, "\n")
		b.WriteString(strings.ReplaceAll(strings.Trim(p.text, "\r\n"), "\n", " "))
	}
	return b.String()
}

// LyricsTag is the name of the lyrics tag.
const LyricsTag = "lyrics"

// freeformTag reads a freeform iTunes tag or the lyrics.
func (w *fileReader) freeformTag(item atom) (name, value string) {
	const sung = "\xa9lyr"
	parts, _ := w.atoms(item.from, item.to)
	if item.kind != "----" && item.kind != sung {
		return "", ""
	}
	for _, p := range parts {
		b := w.readUpTo(p.from, int(min(p.to-p.from, maxComment)))
		switch {
		case p.kind == "name" && len(b) > 4:
			name = string(b[4:])
		case p.kind == "data" && len(b) > 8 && b[3] == 1:
			value = string(b[8:])
		}
	}
	if item.kind == sung {
		name = LyricsTag
	}
	return name, value
}

// mp4Lyrics adds the lyrics in the file's tags to found.
func (w *fileReader) mp4Lyrics(found *lyrics) {
	for _, item := range w.iTunesItems() {
		found.add(w.freeformTag(item))
	}
}

// matroskaLyrics adds the lyrics in the file's tags to found.
func (w *fileReader) matroskaLyrics(found *lyrics) {
	levels := w.matroskaTags()
	for _, level := range []uint64{songLevel, albumLevel} {
		for _, name := range slices.Sorted(maps.Keys(levels[level])) {
			found.add(name, string(levels[level][name]))
		}
	}
}

// asfLyrics adds the lyrics in the file's tags to found.
func (w *fileReader) asfLyrics(found *lyrics) {
	for _, f := range w.asfFields() {
		if f.isText && f.size <= maxLyrics {
			text := asfCursor{w.read(f.at, int(f.size)), false}
			found.add(f.name, text.text(int(f.size)))
		}
	}
}

// apeLyrics adds the lyrics in the file's tags to found.
func (w *fileReader) apeLyrics(found *lyrics) {
	behind := w.apeTexts(maxLyrics)
	for _, name := range behind.order {
		found.add(name, behind.values[name])
	}
}

// id3Lyrics adds the lyrics in the file's tags to found. It returns the offset after the tags; ok is false if they are damaged.
func (w *fileReader) id3Lyrics(found *lyrics) (end int64, ok bool) {
	return (&id3Tag{file: w, lyrics: found}).read()
}

// vorbisLyrics adds the lyrics in the file's tags to found. It returns only read errors.
func (w *fileReader) vorbisLyrics(c Container, found *lyrics) error {
	in, at, n := w.vorbisComment(c)
	if in == nil {
		return nil
	}
	in.fields(at, n, func(at, n int64) bool {
		found.field(in, at, n)
		return true
	})
	return in.err
}
