package demo

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"malla/httpapi/cli/screen"
)

func seconds(s float64) string { return fmt.Sprintf("%.1f s", s) }

// between formats the time between two events, or "-" if the second has not happened.
func between(from, to time.Time) string {
	if to.IsZero() {
		return "-"
	}
	return seconds(to.Sub(from).Seconds())
}

func last(lines []string, n int) []string { return lines[max(0, len(lines)-max(0, n)):] }

var plainPath = regexp.MustCompile(`^[\w./-]+$`)

func shellQuote(path string) string {
	if plainPath.MatchString(path) {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}

// wrap breaks events that are too wide at spaces, and indents the rest to where their text begins.
func wrap(events []string, width int) (lines []string) {
	const indent = "         "
	for _, event := range events {
		for head := screen.Clip(event, width); head != event; head = screen.Clip(event, width) {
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
