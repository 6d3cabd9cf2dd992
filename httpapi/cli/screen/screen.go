// Package screen shows conversions in a terminal, for malla demo, transcode and job --watch.
//
// A [Board] holds what the mesh does, and turns it into lines without I/O or a clock. A [Display] draws
// a board below the other output of a command. [Fullscreen] takes over the terminal and reads keys.
//
// Text from users and nodes passes through [Printable] before it gets a style.
package screen

import (
	"os"
	"regexp"

	"golang.org/x/term"
)

// CanDraw reports whether out is a terminal that understands escape sequences.
func CanDraw(out *os.File) bool {
	return term.IsTerminal(int(out.Fd())) && os.Getenv("TERM") != "dumb" && enableEscapes(out)
}

// sizeOf returns the size of a terminal, or the usual one if it has none.
func sizeOf(terminal *os.File) (width, height int) {
	width, height, err := term.GetSize(int(terminal.Fd()))
	if err != nil || width == 0 || height == 0 {
		return 80, 24
	}
	return width, height
}

var colours = regexp.MustCompile("\x1b\\[3[0-7]m")

// write writes to a terminal, without colours if the user has set NO_COLOR.
func write(terminal *os.File, text string) {
	if os.Getenv("NO_COLOR") != "" {
		text = colours.ReplaceAllString(text, "")
	}
	terminal.WriteString(text)
}
