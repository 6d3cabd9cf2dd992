package sidecar

import (
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	syncs      = regexp.MustCompile(`(?i)<sync\s+start\s*=\s*["']?(\d{1,9})[^>]*>`)
	paragraphs = regexp.MustCompile(`(?i)<p(?:\s[^>]*?class\s*=\s*["']?([\w-]*)[^>]*|\s[^>]*)?>`)
	htmlEntity = regexp.MustCompile(`&#?\w+;?`)
)

// parseSAMI parses SAMI, in which a cue lasts until the next cue of its language, which may be empty.
// Only the first language is read. The text must have a cue.
func parseSAMI(text string) (cues []cue) {
	places := syncs.FindAllStringSubmatchIndex(text, -1)
	language := firstLanguage(text[places[0][0]:])
	for i, place := range places {
		end := len(text)
		if i+1 < len(places) {
			end = places[i+1][0]
		}
		from, _ := strconv.Atoi(text[place[2]:place[3]]) // the pattern allows only a few digits
		own, found := ofLanguage(text[place[1]:end], language)
		if !found {
			continue
		}
		if n := len(cues); n > 0 {
			cues[n-1].to = from
		}
		cues = append(cues, cue{from: from, text: samiText(own)})
	}
	return cues
}

// samiText is like [markupText] for HTML, in which a line break is a space, and &nbsp needs no semicolon.
func samiText(text string) string {
	complete := func(entity string) string { return html.EscapeString(html.UnescapeString(entity)) }
	return markupText(htmlEntity.ReplaceAllStringFunc(strings.ReplaceAll(text, "\n", " "), complete))
}

// ofLanguage returns the paragraphs in a language, and those that name none, as one text.
func ofLanguage(text, language string) (own string, found bool) {
	heads := paragraphs.FindAllStringSubmatch(text, -1)
	parts := paragraphs.Split(text, -1)
	found = len(heads) == 0 && text != ""
	kept := slices.Clone(parts[:min(1, len(parts))])
	for i, head := range heads {
		if head[1] == "" || strings.EqualFold(head[1], language) {
			kept, found = append(kept, parts[i+1]), true
		}
	}
	return strings.Join(kept, "<br>"), found
}

// firstLanguage returns the first class of a paragraph.
func firstLanguage(text string) string {
	for _, head := range paragraphs.FindAllStringSubmatch(text, -1) {
		if head[1] != "" {
			return head[1]
		}
	}
	return ""
}
