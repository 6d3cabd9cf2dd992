package screen

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"golang.org/x/term"
)

const (
	enterScreen = "\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?2004h" // second screen, no cursor, no wrapping, marked pastes
	leaveScreen = "\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l"
)

// IsInteractive reports whether [OpenFullscreen] can use in and out.
func IsInteractive(in, out *os.File) bool {
	return canReadKeys && term.IsTerminal(int(in.Fd())) && CanDraw(out) && !inBackground(in)
}

// A Fullscreen is a terminal that shows only the lines of its caller, and passes on each key.
type Fullscreen struct {
	in, out *os.File
	mode    *term.State // to restore
	size    [2]int
	shown   []string
}

// OpenFullscreen takes over the terminal. The caller must close it.
func OpenFullscreen(in, out *os.File) (*Fullscreen, error) {
	mode, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return nil, fmt.Errorf("read keys from the terminal: %w", err)
	}
	write(out, enterScreen)
	return &Fullscreen{in: in, out: out, mode: mode}, nil
}

// Close restores the terminal.
func (f *Fullscreen) Close() {
	write(f.out, leaveScreen)
	term.Restore(int(f.in.Fd()), f.mode)
}

// Draw shows the lines for the terminal's size. It writes only those that changed, so that the others can be
// selected and copied.
func (f *Fullscreen) Draw(render func(width, height int) []string) {
	width, height := sizeOf(f.out)
	if size := [2]int{width, height}; size != f.size {
		f.size, f.shown = size, nil
	}
	lines := render(width, height)
	var text strings.Builder
	for i, line := range lines {
		if i >= len(f.shown) || line != f.shown[i] {
			fmt.Fprintf(&text, "\x1b[%dH\x1b[K%s", i+1, line)
		}
	}
	write(f.out, text.String())
	f.shown = lines
}

// keyPress matches pasted text, an escape sequence, or one character.
var keyPress = regexp.MustCompile(`(?s)\x1b\[200~.*?(\x1b\[201~|$)|\x1b[\[O][0-?]*[@-~]|.`)

// Keys waits a while for keys. open is false once the terminal is closed. Ctrl-C is a key, not a signal.
func (f *Fullscreen) Keys(wait time.Duration) (keys []string, open bool) {
	typed, open := readKeys(f.in, wait)
	for _, key := range keyPress.FindAllString(typed, -1) {
		if key == "\x0c" { // Ctrl-L
			f.shown = nil
		} else {
			keys = append(keys, key)
		}
	}
	return keys, open
}
