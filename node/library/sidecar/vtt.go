package sidecar

import (
	"bytes"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"time"

	"malla/node/media/charset"
	"malla/node/media/subtitle"
)

// MaxFile is the maximum size of a subtitle or lyrics file, in bytes.
const MaxFile = 8 << 20

// decoded converts text in any charset to UTF-8 with Unix line breaks.
func decoded(data []byte, language string) string {
	return lineBreaks.Replace(charset.ToUTF8(data, language))
}

// lineBreaks normalizes Windows line breaks, even if converted twice, and those of classic Mac OS.
// It also drops BOMs and NULs.
var lineBreaks = strings.NewReplacer("\ufeff", "", "\r\r\n", "\n", "\r\n", "\n", "\r", "\n", "\x00", "")

// A cue is a subtitle text with its start and end, in milliseconds.
type cue struct {
	from, to int
	text     string
	place    subtitle.Place
}

var (
	styles    = regexp.MustCompile(`\{\\[^}]*\}`)
	tags      = regexp.MustCompile(`< */? *([a-zA-Z][a-zA-Z0-9]*)([^<>]*)>|<[\d:]+\.\d+>`) // the second is a time in WebVTT
	closer    = regexp.MustCompile(`< */ *(\w+) *>`)
	lineBreak = regexp.MustCompile(`(?i)\s*(< *br */? *>\s*)+`)
	reference = regexp.MustCompile(`&#?\w+;`)
)

// VTT converts a subtitle file to WebVTT. It detects SubRip, Sub Station Alpha, WebVTT, SubViewer,
// MicroDVD, MPL2, TMPlayer and SAMI by content. rate is the video's frame rate, or 0 if unknown.
// Only positions, bold, italic and underline are kept.
func VTT(data []byte, language string, rate float64) string {
	var b strings.Builder
	b.WriteString("WEBVTT\n")
	for _, c := range cuesOf(data, language, rate) {
		fmt.Fprintf(&b, "\n%s --> %s%s\n%s\n", timestamp(c.from), timestamp(c.to), c.place, c.text)
	}
	return b.String()
}

// SRT is like [VTT] but returns SubRip, for TVs.
func SRT(data []byte, language string, rate float64) string {
	var b strings.Builder
	for i, c := range cuesOf(data, language, rate) {
		fmt.Fprintf(&b, "%d\r\n%s --> %s\r\n%s\r\n\r\n", i+1, strings.ReplaceAll(timestamp(c.from), ".", ","), strings.ReplaceAll(timestamp(c.to), ".", ","),
			strings.ReplaceAll(unescaped.Replace(c.text), "\n", "\r\n"))
	}
	return b.String()
}

// A Cue is a subtitle with its start and end. Its text has the markup of WebVTT.
type Cue struct {
	From, To time.Duration
	Text     string
}

// Cues is like [VTT] but returns a list.
func Cues(data []byte, language string, rate float64) (all []Cue) {
	for _, c := range cuesOf(data, language, rate) {
		all = append(all, Cue{time.Duration(c.from) * time.Millisecond, time.Duration(c.to) * time.Millisecond, c.text})
	}
	return all
}

// cuesOf returns the non-empty cues of a file, sorted by start. If there are none and the file is
// not WebVTT, it returns one cue that explains why.
func cuesOf(data []byte, language string, rate float64) []cue {
	text := decoded(data, language)
	cues := parse(text, rate)
	cues = slices.DeleteFunc(cues, func(c cue) bool { return c.text == "" })
	slices.SortStableFunc(cues, func(a, b cue) int { return a.from - b.from })
	if len(cues) == 0 && !isWebVTT(text) {
		const shown = 10_000 // milliseconds
		return []cue{{to: shown, text: noSubtitlesMessage(data)}}
	}
	return fillEndTimes(cues)
}

// noSubtitlesMessage returns the message that tells the viewer why a file yields no subtitles.
func noSubtitlesMessage(data []byte) string {
	if bytes.HasPrefix(data, []byte("\x00\x00\x01\xba")) { // an MPEG pack header
		return "These subtitles are images (VobSub). malla shows such subtitles only if they are embedded in the video."
	}
	return "There are no subtitles that malla can read in this file: it has no timestamps."
}

// parse detects the subtitle format, from its markers or its first timing line, and parses text.
func parse(text string, rate float64) []cue {
	if isWebVTT(text) {
		return parseWebVTT(strings.Split(text, "\n"))
	}
	if isASS(text) {
		return parseASS(text)
	}
	if syncs.MatchString(text) {
		return parseSAMI(text)
	}
	lines := strings.Split(text, "\n")
	for _, line := range lines {
		t, isTiming := timingOf(line)
		switch {
		case microDVD.MatchString(line):
			return parseMicroDVD(lines, rate)
		case mpl2.MatchString(line):
			return parseMPL2(lines)
		case isTiming && (t.hasFractions || !hasLetters(t.before)):
			return parseSRT(lines)
		case plainTime.MatchString(line):
			return parseTMPlayer(lines)
		}
	}
	return nil
}

var events = regexp.MustCompile(`(?i)(?:^|\n)\s*\[events\]\s*\n`)

// isASS reports whether text is Sub Station Alpha. A cue of another format may say "[Events]" too.
func isASS(text string) bool {
	return !isWebVTT(text) && events.MatchString(text) && len(subtitle.ParseASS(text)) > 0
}

// fillEndTimes sets the end of cues that have none: the start of the next cue, but at most five seconds
// later.
func fillEndTimes(cues []cue) []cue {
	const longest = 5000 // milliseconds
	next := 0            // start of the next cue that starts later
	for i := len(cues) - 1; i >= 0; i-- {
		c := &cues[i]
		if i+1 < len(cues) && cues[i+1].from > c.from {
			next = cues[i+1].from
		}
		if c.to <= c.from {
			if c.to = c.from + longest; next > c.from {
				c.to = min(c.to, next)
			}
		}
	}
	return cues
}

var unescaped = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">")

func timestamp(ms int) string {
	return fmt.Sprintf("%02d:%02d:%02d.%03d", ms/3_600_000, ms/60_000%60, ms/1000%60, ms%1000)
}

// cueText is like [markupText], but words in angle brackets, such as <music>, stay text.
func cueText(text string) string {
	closed := map[string]bool{"font": true, "br": true}
	for _, m := range closer.FindAllStringSubmatch(text, -1) {
		closed[strings.ToLower(m[1])] = true
	}
	return markupText(tags.ReplaceAllStringFunc(text, func(tag string) string {
		m := tags.FindStringSubmatch(tag)
		name := strings.ToLower(m[1])
		isTime, isPlainStyle := name == "", isStyle(name) && isBlank(m[2])
		if closed[name] || isTime || isPlainStyle {
			return tag
		}
		return "&lt;" + tag[1:]
	}))
}

func isStyle(tag string) bool { return tag == "b" || tag == "i" || tag == "u" }

// markupText escapes text for WebVTT and removes all markup except bold, italic and underline. It removes blank lines
// too, at which browsers and FFmpeg would stop reading.
func markupText(text string) string {
	text = styles.ReplaceAllString(marks.Replace(lineBreak.ReplaceAllString(text, "\n")), "")
	text = tags.ReplaceAllStringFunc(text, func(tag string) string {
		name := strings.ToLower(tags.FindStringSubmatch(tag)[1])
		if !isStyle(name) {
			return ""
		}
		if closer.MatchString(tag) {
			return "\x01" + name + "\x02"
		}
		return "\x03" + name + "\x02"
	})
	text = reference.ReplaceAllStringFunc(text, func(ref string) string { return marks.Replace(lineBreaks.Replace(html.UnescapeString(ref))) })

	var lines []string
	for line := range strings.Lines(escaped.Replace(text)) {
		if !isBlank(line) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return strings.Join(lines, "\n")
}

// marks removes the control characters that [markupText] uses as placeholders for tag delimiters.
var marks = strings.NewReplacer("\x01", "", "\x02", "", "\x03", "")

var escaped = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\x01", "</", "\x03", "<", "\x02", ">")

// parseASS parses the dialogue lines of Sub Station Alpha.
func parseASS(text string) (cues []cue) {
	for _, s := range subtitle.ParseASS(text) {
		c := cue{int(s.From.Milliseconds()), int(s.To.Milliseconds()), cueText(s.Text), s.Place}
		if len(cues) == 0 || c != cues[len(cues)-1] { // an outline repeats the text
			cues = append(cues, c)
		}
	}
	return cues
}

// Dialogue returns the plain text of a subtitle file in any format that [VTT] accepts.
func Dialogue(data []byte, language string, rate float64) (lines []Line) {
	for _, c := range parse(decoded(data, language), rate) {
		lines = append(lines, Line{float64(c.from) / 1000, c.plainText()})
	}
	return lines
}

// plainText returns the text in one line, without markup.
func (c cue) plainText() string {
	return strings.Join(strings.Fields(unescaped.Replace(tags.ReplaceAllString(c.text, ""))), " ")
}
