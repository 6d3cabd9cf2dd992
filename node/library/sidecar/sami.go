package sidecar

import (
	"html"
	"regexp"
	"strconv"
	"strings"
)

var (
	syncs      = regexp.MustCompile(`(?i)<sync\s+start\s*=\s*"?(\d{1,9})[^>]*>`)
	paragraphs = regexp.MustCompile(`(?i)<p(?:\s[^>]*?class\s*=\s*"?([\w-]*)[^>]*|\s[^>]*)?>`)
	breaks     = regexp.MustCompile(`(?i)\s*<br\s*/?>\s*`)
)

// parseSAMI parses SAMI, in which a cue lasts until the next cue of its language, which may be empty.
// Only the first language is read.
func parseSAMI(text string) (cues []cue) {
	places := syncs.FindAllStringSubmatchIndex(text, -1)
	language, known := "", false
	for i, place := range places {
		end := len(text)
		if i+1 < len(places) {
			end = places[i+1][0]
		}
		from, _ := strconv.Atoi(text[place[2]:place[3]]) // the pattern allows only a few digits
		own, class := ofLanguage(text[place[1]:end], language, known)
		if own == "" {
			continue
		}
		language, known = class, true
		if n := len(cues); n > 0 {
			cues[n-1].to = from
		}
		cues = append(cues, cue{from: from, text: markupText(html.UnescapeString(breaks.ReplaceAllString(strings.ReplaceAll(own, "\n", " "), "\n")))})
	}
	return cues
}

// ofLanguage returns the paragraph in the given language, or the first paragraph if the language is
// not yet known.
func ofLanguage(text, language string, known bool) (own, class string) {
	places := paragraphs.FindAllStringSubmatchIndex(text, -1)
	if len(places) == 0 {
		return text, language
	}
	for i, place := range places {
		if class = ""; place[2] >= 0 {
			class = strings.ToLower(text[place[2]:place[3]])
		}
		if known && class != language {
			continue
		}
		end := len(text)
		if i+1 < len(places) {
			end = places[i+1][0]
		}
		return text[place[1]:end], class
	}
	return "", ""
}
