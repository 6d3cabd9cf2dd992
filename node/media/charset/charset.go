// Package charset converts subtitles, lyrics and tags in an unknown charset to UTF-8.
package charset

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// ToUTF8 converts text in any charset to UTF-8. It recognizes UTF-8 and UTF-16 by their form. It
// detects other charsets from the language, if the file name gives one, and from letter
// frequencies, and falls back to Windows-1252. A concatenated file may mix lines in UTF-8 with
// lines in another charset.
func ToUTF8(text []byte, language string) string {
	if wide := wideCharset(text); wide != nil {
		text, _ = wide.NewDecoder().Bytes(text) // the decoder replaces invalid input
		return string(text)
	}
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	good, bad := countUTF8(text)
	if bad == 0 {
		return string(text)
	}
	var charset encoding.Encoding
	var b strings.Builder
	for line := range bytes.Lines(text) {
		inLine, wrong := countUTF8(line)
		switch {
		case wrong == 0 && (inLine == 0 || good >= bad || inLine > fewRunes):
		case wrong > 0 && inLine > wrong && good >= bad: // damaged UTF-8
			line = bytes.ToValidUTF8(line, []byte("\uFFFD"))
		default:
			if charset == nil {
				charset = guessCharset(legacySample(text), language)
			}
			line, _ = charset.NewDecoder().Bytes(line)
		}
		b.Write(line)
	}
	return strings.ToValidUTF8(b.String(), "\uFFFD")
}

// ValuesToUTF8 is like [ToUTF8] for a tag with several NUL-separated values.
func ValuesToUTF8(text []byte) string {
	values := bytes.Split(text, []byte{0})
	all := make([]string, len(values))
	for i, value := range values {
		all[i] = ToUTF8(value, "")
	}
	return strings.Join(all, "\x00")
}

// fewRunes is how many characters may be valid UTF-8 by chance, as "谢谢" in GBK is.
const fewRunes = 4

// countUTF8 counts the valid non-ASCII UTF-8 characters in text, and the invalid bytes.
func countUTF8(text []byte) (good, bad int) {
	for len(text) > 0 {
		r, n := utf8.DecodeRune(text)
		switch {
		case r == utf8.RuneError && n == 1:
			bad++
		case n > 1:
			good++
		}
		text = text[n:]
	}
	return good, bad
}

// wideCharset detects UTF-16 and UTF-32 by the byte order mark. Without one, it detects UTF-16 by
// the zero bytes of ASCII digits and line breaks. It returns nil for other text.
func wideCharset(text []byte) encoding.Encoding {
	switch {
	case bytes.HasPrefix(text, []byte{0xff, 0xfe, 0, 0}), bytes.HasPrefix(text, []byte{0, 0, 0xfe, 0xff}):
		return utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)
	case bytes.HasPrefix(text, []byte{0xff, 0xfe}), bytes.HasPrefix(text, []byte{0xfe, 0xff}):
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	}
	const most, least = 4096, 50 // bytes to examine; at least one in 50 must be zero
	var zeros [2]int
	some := text[:min(len(text), most)]
	for i, b := range some {
		if b == 0 {
			zeros[i%2]++
		}
	}
	switch {
	case zeros[1] > len(some)/least && zeros[0] <= zeros[1]/10:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case zeros[0] > len(some)/least && zeros[1] <= zeros[0]/10:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	}
	return nil
}

// legacySample returns the first non-ASCII lines that may not be UTF-8, enough to detect their
// charset.
func legacySample(text []byte) []byte {
	const enough = 4 << 10 // bytes
	var sample []byte
	for line := range bytes.Lines(text) {
		if good, bad := countUTF8(line); bad > 0 || good > 0 && good <= fewRunes {
			sample = append(sample, line[:min(len(line), enough)]...)
		}
		if len(sample) >= enough {
			break
		}
	}
	return sample
}

// EnsureUTF8 converts a text to UTF-8 unless it already is.
func EnsureUTF8(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	return ValuesToUTF8([]byte(text))
}
