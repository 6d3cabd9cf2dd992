package sidecar

import (
	"regexp"
	"strconv"
	"strings"

	"malla/node/media/subtitle"
)

// Patterns for the timestamps of SubRip and similar formats. They are lenient: hand-edited files
// omit the fraction or use another separator, and word processors change the arrow.
const (
	timeForm = `(?:(\d{1,4}) ?: ?)?(\d{1,2}) ?: ?(\d{1,2})(?: ?[.,:;] ?(\d{1,3}))?\d*`
	arrow    = `\s*(?:-+ ?-?>|[–—]>|→)\s*`
)

var (
	times     = regexp.MustCompile(timeForm + arrow + timeForm)
	subViewer = regexp.MustCompile(`^\s*(\d{1,4}):(\d\d):(\d\d)\.(\d{1,3}),(\d{1,4}):(\d\d):(\d\d)\.(\d{1,3})\s*$`)
	number    = regexp.MustCompile(`^\s*\d+\s*$`)
)

// narrow converts the full-width punctuation of Chinese input methods to ASCII.
var narrow = strings.NewReplacer("：", ":", "，", ",", "．", ".")

// timesOf returns the components of both timestamps of a timing line, or nil for any other line.
func timesOf(line string) []string {
	if line = narrow.Replace(line); strings.Count(line, ":") < 2 {
		return nil
	}
	if m := times.FindStringSubmatch(line); m != nil {
		return m[1:]
	}
	if m := subViewer.FindStringSubmatch(line); m != nil {
		return m[1:]
	}
	return nil
}

func isWebVTT(text string) bool { return strings.HasPrefix(strings.TrimSpace(text), "WEBVTT") }

// parseSRT parses SubRip, and also WebVTT and SubViewer, which have similar timing lines.
func parseSRT(lines []string) (cues []cue) {
	vtt, clean := isWebVTT(lines[0]), cueText
	if vtt {
		clean = markupText
	}
	var texts []string
	timing := "" // the current cue's
	end := func() {
		if len(cues) > 0 {
			cues[len(cues)-1].text = clean(strings.ReplaceAll(strings.Join(texts, "\n"), "[br]", "\n"))
			cues[len(cues)-1].place = subtitle.PlaceOf(timing, strings.Join(texts, ""))
		}
		texts = texts[:0]
	}
	over := false // an empty line has ended a WebVTT cue; what follows is a comment or the next cue's ID
	for _, line := range lines {
		parts := timesOf(line)
		switch {
		case parts != nil:
			if n := len(texts) - 1; n >= 0 && number.MatchString(texts[n]) {
				texts = texts[:n]
			}
			end()
			timing = line
			cues, over = append(cues, cue{from: milliseconds(parts[:4]), to: milliseconds(parts[4:])}), false
		case strings.TrimSpace(line) == "":
			over = vtt
		case !over:
			texts = append(texts, strings.TrimSpace(line))
		}
	}
	end()
	return cues
}

// milliseconds converts hours, minutes, seconds and a fraction to milliseconds.
func milliseconds(parts []string) int {
	n := func(s string) int { v, _ := strconv.Atoi(s); return v }
	fraction := parts[3] + "000"[:3-len(parts[3])]
	return min(n(parts[0]), 1000)*3_600_000 + n(parts[1])*60_000 + n(parts[2])*1000 + n(fraction)
}
