package sidecar

import (
	"regexp"
	"slices"
	"strings"

	"malla/node/media/subtitle"
)

var (
	signature  = regexp.MustCompile(`^\s*(?i:WEBVTT)`)
	otherBlock = regexp.MustCompile(`^(?:NOTE(?:\s|$)|(?:STYLE|REGION|WEBVTT)\s*$)`) // the first line of a block that is no cue
	badTiming  = regexp.MustCompile(`^\s*-?\d+:.*-->`)
)

func isWebVTT(text string) bool { return signature.MatchString(text) }

// parseWebVTT parses WebVTT; see https://www.w3.org/TR/webvtt1/#file-parsing. It keeps more than a browser does: cues
// with sloppy times, and text with an arrow or with words in angle brackets.
func parseWebVTT(lines []string) (cues []cue) {
	blocks := blocksOf(lines, func(string, timing) bool { return false })
	for i, b := range blocks {
		own, ended := webVTTLines(b.lines)
		if !ended && i+1 < len(blocks) && b.endsInIdentifier() {
			own = own[:len(own)-1]
		}
		text := strings.Join(own, "\n")
		cues = append(cues, cue{b.from, b.to, cueText(subtitle.FromWebVTT(text)), subtitle.PlaceOf(b.after, text)})
	}
	return cues
}

// webVTTLines returns the lines of a cue's text, and whether something ends it before the next timing line.
// A line of spaces does not: YouTube starts cues with one. But editors leave spaces in the line before a comment.
func webVTTLines(lines []string) (own []string, ended bool) {
	firstText := slices.IndexFunc(lines, func(line string) bool { return !isBlank(line) })
	for i, line := range lines {
		afterGap := i > max(firstText, 0) && isBlank(lines[i-1])
		isComment := afterGap && otherBlock.MatchString(line)
		if line == "" || isComment || badTiming.MatchString(line) {
			return lines[:i], true
		}
	}
	return lines, false
}

// endsInIdentifier reports whether the last line of a WebVTT block without an empty line belongs to the next cue.
// To a browser it is text. So the block itself must show that the file has identifiers, or spaces between its cues.
func (b block) endsInIdentifier() bool {
	last := len(b.lines) - 1
	if last < 0 {
		return false
	}
	isNumber := number.MatchString(b.lines[last])
	if isNumber && number.MatchString(b.previous) {
		return true
	}
	followsText := !isBlank(strings.Join(b.lines[:last], ""))
	afterGap := followsText && isBlank(b.lines[last-1])
	return afterGap && (isNumber || b.previous != "")
}
