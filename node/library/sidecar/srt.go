package sidecar

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"malla/node/media/subtitle"
)

// Patterns for the timestamps of SubRip and similar formats. They are lenient: hand-edited files
// omit the fraction or use another separator, and word processors change the arrow.
const (
	timeForm   = `(?:(\d+) ?: ?)?(\d{1,3}) ?: ?(\d{1,2})(?: ?[.,:;] ?(\d{1,3}))?\d*`
	arrow      = `\s*(?:-+ ?-?>|[–—]>|→)\s*`
	usualArrow = "-->"
)

var (
	times     = regexp.MustCompile(timeForm + arrow + timeForm)
	subViewer = regexp.MustCompile(`^\s*(\d{1,4}):(\d\d):(\d\d)\.(\d{1,3}),(\d{1,4}):(\d\d):(\d\d)\.(\d{1,3})\s*$`)
	number    = regexp.MustCompile(`^\s*\d+\s*$`)
	settings  = regexp.MustCompile(`^[\s\]]*(?:\w+ ?[:=] ?-?\d\S*\s*|\w+[:=]\S+\s*)*`) // X1:100, align:start
)

// narrow converts the full-width punctuation of Chinese input methods to ASCII.
var narrow = strings.NewReplacer("：", ":", "，", ",", "．", ".")

// A timing is a line with a start and an end, in milliseconds.
type timing struct {
	from, to      int
	before, after string // the rest of the line
	hasFractions  bool
}

// timingOf parses a line with two times. It may still be text, such as "Open 10:30 -> 11:45".
func timingOf(line string) (t timing, ok bool) {
	if line = narrow.Replace(line); strings.Count(line, ":") < 2 {
		return t, false
	}
	m := times.FindStringSubmatch(line)
	if m == nil {
		m = subViewer.FindStringSubmatch(line)
	}
	if m == nil {
		return t, false
	}
	before, after, _ := strings.Cut(line, m[0])
	return timing{milliseconds(m[1:5]), milliseconds(m[5:]), before, after, m[4] != "" && m[8] != ""}, true
}

// text returns the words that follow the times and the settings.
func (t timing) text() string {
	if text := settings.ReplaceAllString(t.after, ""); hasLetters(text) {
		return text
	}
	return ""
}

func hasLetters(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }

func isBlank(line string) bool { return strings.TrimSpace(line) == "" }

// A block is a timing line with all lines up to the next one.
type block struct {
	timing
	previous string // the line before the timing line
	lines    []string
}

// blocksOf splits a file at its timing lines. Times with an unusual arrow, or without fractions and followed by words,
// count only where a cue is expected. inWords decides about times that follow a word.
func blocksOf(lines []string, inWords func(line string, t timing) bool) (blocks []block) {
	lacksArrows := !slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, usualArrow) })
	var above [2]string // the previous line, and the one before it
	for _, line := range lines {
		t, begins := timingOf(line)
		switch {
		case !begins:
		case hasLetters(t.before):
			begins = inWords(line, t)
		case !lacksArrows && !expectsCue(above[0], above[1]):
			begins = strings.Contains(line, usualArrow) && (t.hasFractions || t.text() == "")
		}

		if begins {
			blocks = append(blocks, block{timing: t, previous: above[0]})
		} else if last := len(blocks) - 1; last >= 0 {
			blocks[last].lines = append(blocks[last].lines, line)
		}
		above = [2]string{line, above[0]}
	}
	return blocks
}

// expectsCue reports whether a timing line is due after two lines: they end in an empty line, a number or an identifier.
func expectsCue(previous, earlier string) bool {
	isID := earlier == "" && !strings.Contains(previous, usualArrow) && !otherBlock.MatchString(previous)
	return previous == "" || isID || number.MatchString(previous)
}

// parseSRT parses SubRip, and also SubViewer, which has similar timing lines. Blank lines do not end a cue.
func parseSRT(lines []string) (cues []cue) {
	blocks := blocksOf(lines, func(line string, t timing) bool { return t.hasFractions && strings.Contains(line, usualArrow) })
	for i, b := range blocks {
		if i+1 < len(blocks) {
			b.lines = b.withoutNextNumber()
		}
		text := strings.ReplaceAll(b.text()+"\n"+strings.Join(b.lines, "\n"), "[br]", "\n")
		cues = append(cues, cue{b.from, b.to, cueText(text), subtitle.PlaceOf(b.after, text)})
	}
	return cues
}

// withoutNextNumber returns the lines of a block without the number of the next cue. A number that is
// followed by a blank line is text, as in a countdown, unless it also follows one.
func (b block) withoutNextNumber() []string {
	last := len(b.lines) - 1
	for last >= 0 && isBlank(b.lines[last]) {
		last--
	}
	if last < 0 || !number.MatchString(b.lines[last]) {
		return b.lines
	}

	touchesNext := last == len(b.lines)-1
	standsAlone := last > 0 && isBlank(b.lines[last-1])
	if touchesNext || standsAlone {
		return b.lines[:last]
	}
	return b.lines
}

// milliseconds converts hours, minutes, seconds and a fraction to milliseconds.
func milliseconds(parts []string) int {
	n := func(s string) int { v, _ := strconv.Atoi(s); return v }
	fraction := parts[3] + "000"[:3-len(parts[3])]
	return min(n(parts[0]), 1000)*3_600_000 + n(parts[1])*60_000 + n(parts[2])*1000 + n(fraction)
}
