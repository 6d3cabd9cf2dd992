package sidecar

import (
	"bytes"
	"html"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"

	"malla/node/media/charset"
)

// decodeNFO converts an .nfo file to UTF-8. It keeps NULs, which are a sign of damage.
func decodeNFO(data []byte) string {
	if declared := declaredCharset(data); declared != nil && !isMislabelledUTF8(data, declared) {
		// A file whose declaration could be read as ASCII is not in UTF-16 or EBCDIC, whatever it says.
		if text, err := declared.NewDecoder().Bytes(data); err == nil && declaration.Match(text) {
			return string(text)
		}
	}
	// A file that begins with two ASCII characters is not UTF-16, but ToUTF8 may take a few NULs for a sign of it.
	if len(data) > 1 && min(data[0], data[1]) > 0 && max(data[0], data[1]) < utf8.RuneSelf {
		const standIn = "\x01" // is dropped from the text later, as \x02 is
		data = bytes.ReplaceAll(bytes.ReplaceAll(data, []byte(standIn), []byte("\x02")), []byte{0}, []byte(standIn))
		return strings.ReplaceAll(charset.ToUTF8(data, ""), standIn, "\x00")
	}
	return charset.ToUTF8(data, "")
}

var declaration = regexp.MustCompile(`(?i)<\?xml\s[^<>]*encoding\s*=\s*["']?([\w.:-]+)`)

// declaredCharset returns the charset in the XML declaration. It returns nil for an unknown one, after a
// byte order mark, and for UTF-8, which many tools declare whatever they write.
func declaredCharset(data []byte) encoding.Encoding {
	const most = 1024 // bytes; there may be URLs before the declaration
	found := declaration.FindSubmatch(data[:min(len(data), most)])
	if found == nil || bytes.HasPrefix(data, []byte("\ufeff")) || bytes.HasPrefix(bytes.ToLower(found[1]), []byte("utf")) {
		return nil
	}
	declared, err := htmlindex.Get(string(found[1]))
	if err != nil {
		declared, _ = ianaindex.IANA.Encoding(string(found[1])) // knows the code pages of DOS
	}
	return declared
}

// isMislabelledUTF8 reports whether an editor has saved the file as UTF-8 and left the declaration as it was.
func isMislabelledUTF8(data []byte, declared encoding.Encoding) bool {
	extra := len(data) - utf8.RuneCount(data)
	if _, oneByte := declared.(*charmap.Charmap); oneByte {
		return extra > 0 && utf8.Valid(data)
	}
	const byChance = 4 // a few Chinese, Japanese or Korean characters may also be valid UTF-8
	return extra > byChance && utf8.Valid(data)
}

// isBinary reports whether decoded text has too many characters that no text has.
func isBinary(text string) bool {
	text, _, _ = strings.Cut(text, "\x1aSAUCE") // a binary record at the end of ASCII art
	all, odd := 0, 0
	for _, r := range text {
		all++
		// ASCII art has escape sequences and the end-of-file mark of DOS.
		if r < ' ' && !strings.ContainsRune("\t\n\r\f\x1a\x1b", r) || r == utf8.RuneError || unicode.Is(unicode.Co, r) {
			odd++
		}
	}
	return odd*20 > all
}

// printable normalizes line breaks and drops the control characters that XML forbids.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, lineBreaks.Replace(text))
}

// references matches a named reference, or a run of numeric ones.
var references = regexp.MustCompile(`&[a-zA-Z][a-zA-Z0-9]{1,31};|(?:&#(?:\d{1,8}|[xX][0-9a-fA-F]{1,8});)+`)

// unescape replaces the character references of XML and HTML. Any other & stays, as in "?a=1&copy=2".
func unescape(text string) string {
	if !strings.Contains(text, "&") {
		return text
	}
	return printable(references.ReplaceAllStringFunc(text, func(found string) string {
		if found[1] == '#' {
			return numericReferences(found)
		}
		// UnescapeString also replaces the start of an unknown name, such as &copy in &copyright;.
		if plain := html.UnescapeString(found); utf8.RuneCountInString(plain) <= 2 {
			return plain
		}
		return found
	}))
}

// numericReferences decodes a run of references. Some tools write an emoji as two, the halves that UTF-16 has.
func numericReferences(run string) string {
	var units []uint16
	for reference := range strings.SplitSeq(strings.TrimSuffix(run, ";"), ";") {
		digits, base := reference[len("&#"):], 10
		if digits[0] == 'x' || digits[0] == 'X' {
			digits, base = digits[1:], 16
		}
		if n, _ := strconv.ParseInt(digits, base, 32); utf16.IsSurrogate(rune(n)) {
			units = append(units, uint16(n))
		} else if n != 0 {
			units = append(units, utf16.Encode([]rune(html.UnescapeString(reference+";")))...)
		}
	}
	return string(utf16.Decode(units))
}
