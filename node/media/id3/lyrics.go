package id3

import (
	"encoding/binary"
	"fmt"
	"strings"

	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// Lyrics adds the lyrics in the file's tags to found. It returns the offset after the tags; ok is false if they are damaged.
func Lyrics(r *binio.Reader, found *tagmap.Lyrics) (end int64, ok bool) {
	return (&Tag{file: r, lyrics: found}).read()
}

// addLyrics reads an ID3 frame that may hold lyrics (ID3v2.4, sections 4.2.6, 4.8 and 4.9).
func addLyrics(l *tagmap.Lyrics, r *binio.Reader, name string, at, n int64) {
	const language = 3 // bytes
	switch name {
	case "USLT", "ULT", "SYLT", "SLT", "TXXX", "TXX":
	default:
		return
	}
	if n > tagmap.MaxLyrics {
		return
	}
	b := r.Read(at, int(n))
	if len(b) < 1+language+2 {
		return
	}
	texts := &textReader{encoding: b[0], rest: b[1:], order: []byte{0xff, 0xfe}}
	switch name {
	case "TXXX", "TXX":
		l.Add(texts.next(), texts.next())
	case "USLT", "ULT":
		texts.rest = texts.rest[language:]
		texts.next() // content descriptor
		l.Add(tagmap.LyricsTag, texts.next())
	default:
		const milliseconds, transcription = 2, 2
		unit, kind := texts.rest[language], texts.rest[language+1]
		texts.rest = texts.rest[language+2:]
		if unit == milliseconds && kind <= transcription { // others are chords and trivia
			texts.next()
			l.Add(tagmap.LyricsTag, texts.timed())
		}
	}
}

// timed converts synchronised lyrics, in which a timestamp follows each string, to LRC. The strings
// are either lines, or syllables with a line break at the start of each line.
func (t *textReader) timed() string {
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
