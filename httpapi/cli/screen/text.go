package screen

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"github.com/dustin/go-humanize"
	"github.com/rivo/uniseg"
	"golang.org/x/text/unicode/norm"
)

// Printable makes text safe for a terminal. Names and tags may contain control characters that move
// the cursor, or worse. Combining accents are composed, because they would misalign tables. Zero-width
// joiners and non-joiners are kept, because Persian words and some emoji need them.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsPrint(r), r == '\u200c', r == '\u200d':
			return r
		case unicode.Is(unicode.Zs, r):
			return ' '
		}
		return '\uFFFD'
	}, norm.NFC.String(text))
}

// Count returns a text such as "1 node" or "2 nodes".
func Count[N int | int64](n N, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}

// Clock formats seconds like a media player: 3:07, 1:02:33. Less than a second counts as one.
func Clock(seconds float64) string {
	n := int(max(1, seconds) + 0.5)
	if n < 3600 {
		return fmt.Sprintf("%d:%02d", n/60, n%60)
	}
	return fmt.Sprintf("%d:%02d:%02d", n/3600, n/60%60, n%60)
}

func size(bytes int64) string { return humanize.Bytes(uint64(max(0, bytes))) }

// A Style is a parameter of the terminal's SGR sequence.
type Style string

// The styles. NO_COLOR turns off the last four.
const (
	Bold    Style = "1"
	Dim     Style = "2"
	Inverse Style = "7"
	Red     Style = "31"
	Green   Style = "32"
	Yellow  Style = "33"
	Cyan    Style = "36"
)

// Styled returns text in a style. All styles end after it.
func Styled(style Style, text string) string { return "\x1b[" + string(style) + "m" + text + "\x1b[m" }

var styles = regexp.MustCompile("\x1b\\[\\d*m")

func unstyled(line string) string { return styles.ReplaceAllString(line, "") }

// widthOf returns the columns that a line takes. Chinese characters and emoji take two.
func widthOf(line string) int { return uniseg.StringWidth(unstyled(line)) }

// Clip cuts a line to a number of columns, and keeps its styles.
func Clip(line string, width int) string {
	var out strings.Builder
	for line != "" {
		if line[0] == '\x1b' {
			style, rest, _ := strings.Cut(line, "m")
			out.WriteString(style + "m")
			line = rest
			continue
		}
		character, rest, columns, _ := uniseg.FirstGraphemeClusterInString(line, -1)
		if width -= columns; width >= 0 {
			out.WriteString(character)
		}
		line = rest
	}
	return out.String()
}

// shorten returns a name for a column. It leaves out the middle of a long one, because the files of an album or a
// series often differ only at their ends.
func shorten(name string, width int) string {
	if name = Printable(name); widthOf(name) <= width {
		return name
	}
	head := Clip(name, width/3) + "…"
	for name != "" && widthOf(head+name) > width {
		_, name, _, _ = uniseg.FirstGraphemeClusterInString(name, -1)
	}
	return head + name
}

// pad fills a text with spaces to a number of columns.
func pad(text string, width int) string {
	return text + strings.Repeat(" ", max(0, width-widthOf(text)))
}

// Bar returns a progress bar.
func Bar(percent float64, width int) string {
	full := min(max(int(percent*float64(width)/100), 0), width)
	return Styled(Cyan, strings.Repeat("━", full)) + Styled(Dim, strings.Repeat("─", width-full))
}

// Headline returns a title with a progress bar and its percentage.
func Headline(title string, percent float64, barWidth int) string {
	return fmt.Sprintf("%s  %s %3.0f%%", Styled(Bold, title), Bar(percent, barWidth), percent)
}

// list joins the phrases that are not empty.
func list(phrases ...string) string {
	var all []string
	for _, phrase := range phrases {
		if phrase != "" {
			all = append(all, phrase)
		}
	}
	return strings.Join(all, ", ")
}
