package demo

import (
	"fmt"
	"regexp"
	"strings"
	"time"
	"unicode"
)

func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}

func seconds(s float64) string { return fmt.Sprintf("%.1f s", s) }

// between formats the time between two events, or "-" if the second has not happened.
func between(from, to time.Time) string {
	if to.IsZero() {
		return "-"
	}
	return seconds(to.Sub(from).Seconds())
}

func last(lines []string, n int) []string { return lines[max(0, len(lines)-max(0, n)):] }

// printable keeps a file name from controlling the terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '?'
		}
		return r
	}, text)
}

var plainPath = regexp.MustCompile(`^[\w./-]+$`)

func shellQuote(path string) string {
	if plainPath.MatchString(path) {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}

// Styles, as parameters of the terminal's SGR sequence.
const (
	bold    = "1"
	dim     = "2"
	inverse = "7"
	red     = "31"
	green   = "32"
	yellow  = "33"
	cyan    = "36"
)

var colours = regexp.MustCompile("\x1b\\[3[0-7]m")

func styled(style, text string) string { return "\x1b[" + style + "m" + text + "\x1b[m" }

// clip cuts a line to a number of characters, and keeps its styles.
func clip(line string, width int) string {
	var out strings.Builder
	inStyle := false
	for _, r := range line {
		if inStyle || r == '\x1b' {
			inStyle = r != 'm'
		} else if width--; width < 0 {
			continue
		}
		out.WriteRune(r)
	}
	return out.String()
}

// wrap breaks events that are too wide at spaces, and indents the rest to where their text begins.
func wrap(events []string, width int) (lines []string) {
	const indent = "         "
	for _, event := range events {
		for head := clip(event, width); head != event; head = clip(event, width) {
			space := strings.LastIndexByte(head, ' ')
			if space <= len(indent) {
				break
			}
			lines, event = append(lines, event[:space]), indent+event[space+1:]
		}
		lines = append(lines, event)
	}
	return lines
}

func bar(percent float64, width int) string {
	full := min(max(int(percent*float64(width)/100), 0), width)
	return styled(cyan, strings.Repeat("━", full)) + styled(dim, strings.Repeat("─", width-full))
}
