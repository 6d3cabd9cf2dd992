package sidecar

import (
	"cmp"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/media/mediafile"
)

// A Line is a line of lyrics or dialogue.
type Line struct {
	At   float64 // start in seconds; 0 for all lines if the file has no timestamps
	Text string
}

var (
	stamp  = regexp.MustCompile(`^\[(\d+):(\d{1,2})(?:[.:](\d{1,3}))?\]`)
	header = regexp.MustCompile(`^\[([a-zA-Z]+):(.*)\]\s*$`)
	word   = regexp.MustCompile(`<\d+:\d{1,2}(?:[.:]\d{1,3})?>`)
)

// ParseLyrics parses lyrics in LRC or plain text. timed reports whether they have timestamps.
func ParseLyrics(data []byte, language string) (lines []Line, timed bool) {
	offset := 0
	for text := range strings.SplitSeq(strings.TrimSpace(decoded(data, language)), "\n") {
		text = strings.TrimSpace(text)
		if h := header.FindStringSubmatch(text); h != nil && stamp.FindString(text) == "" {
			if strings.EqualFold(h[1], "offset") {
				offset, _ = strconv.Atoi(strings.TrimSpace(h[2]))
			}
			continue
		}
		var when []int
		for {
			m := stamp.FindStringSubmatch(text)
			if m == nil {
				break
			}
			m[3] = cmp.Or(m[3], "0")
			when = append(when, milliseconds([]string{"", m[1], m[2], m[3]}))
			text = strings.TrimSpace(text[len(m[0]):])
		}
		text = strings.TrimSpace(word.ReplaceAllString(text, ""))
		if len(when) == 0 {
			lines = append(lines, Line{Text: text})
		}
		for _, ms := range when {
			timed = true
			lines = append(lines, Line{float64(max(0, ms-offset)) / 1000, text})
		}
	}
	if timed {
		lines = slices.DeleteFunc(lines, func(l Line) bool { return l.At == 0 && l.Text == "" })
		slices.SortStableFunc(lines, func(a, b Line) int {
			switch {
			case a.At < b.At:
				return -1
			case a.At > b.At:
				return 1
			}
			return 0
		})
	}
	return lines, timed
}

// EmbeddedLyrics returns the lyrics in a song's tags: the first with timestamps, otherwise the first. It
// returns no lines if there are none.
func EmbeddedLyrics(song io.ReaderAt, size int64) (lines []Line, timed bool, err error) {
	all, err := mediafile.Lyrics(song, size)
	if err != nil {
		return nil, false, err
	}
	for _, text := range all {
		read, hasTimes := ParseLyrics([]byte(text), "")
		if hasTimes {
			return read, true, nil
		}
		if lines == nil {
			lines = read
		}
	}
	return lines, false, nil
}
