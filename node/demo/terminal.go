package demo

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"

	"golang.org/x/term"

	"malla/blobs/retry"
)

const (
	enterScreen = "\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?2004h" // second screen, no cursor, no wrapping, marked pastes
	leaveScreen = "\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l"
)

func isInteractive(in, out *os.File) bool {
	return term.IsTerminal(int(in.Fd())) && term.IsTerminal(int(out.Fd())) && os.Getenv("TERM") != "dumb" && !inBackground(in)
}

// showLines prints the events until ctx ends or nobody reads them.
func (d *demo) showLines(ctx context.Context) {
	for more := true; more && !isClosed(d.cfg.Out); {
		more = retry.Sleep(ctx, tick/2)
		var lines []string
		d.locked(func() { lines, d.events = d.events, nil })
		for _, line := range lines {
			if _, err := fmt.Fprintln(d.cfg.Out, line); err != nil {
				return
			}
		}
	}
}

// keyPress matches pasted text, an escape sequence, or one character.
var keyPress = regexp.MustCompile(`(?s)\x1b\[200~.*?(\x1b\[201~|$)|\x1b[\[O][0-?]*[@-~]|.`)

// showScreen draws the screen and handles keys until ctx ends or the user quits. It leaves the last
// report in the terminal.
func (d *demo) showScreen(ctx context.Context) error {
	in, out := d.cfg.In, d.cfg.Out
	mode, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return fmt.Errorf("read keys from the terminal: %w", err)
	}
	fmt.Fprint(out, enterScreen)
	defer func() {
		fmt.Fprint(out, leaveScreen)
		term.Restore(int(in.Fd()), mode)
		var report []string
		if d.locked(func() { report = d.report }); report != nil {
			fmt.Fprintln(out, strings.Join(report, "\n"))
		}
	}()
	var shown []string
	var size [2]int
	for ctx.Err() == nil {
		width, height, err := term.GetSize(int(out.Fd()))
		if err != nil || width == 0 || height == 0 {
			width, height = 80, 24
		}
		if now := [2]int{width, height}; now != size {
			size, shown = now, nil
		}
		var lines []string
		d.locked(func() { lines = d.screen(width, height) })
		fmt.Fprint(out, redraw(shown, lines))
		shown = lines
		typed, open := readKeys(in, tick)
		if !open {
			break
		}
		for _, key := range keyPress.FindAllString(typed, -1) {
			switch key {
			case "q", "Q", "\x03", "\x04", "\x1c": // also Ctrl-C, Ctrl-D and Ctrl-\
				return nil
			case "\x0c": // Ctrl-L
				shown = nil
			default:
				d.locked(func() { d.press(ctx, key) })
			}
		}
	}
	return nil
}

// redraw writes only the lines that changed, so that the others can be selected and copied.
func redraw(shown, lines []string) string {
	var out strings.Builder
	for i, line := range lines {
		if i >= len(shown) || line != shown[i] {
			fmt.Fprintf(&out, "\x1b[%dH\x1b[K%s", i+1, line)
		}
	}
	if os.Getenv("NO_COLOR") != "" {
		return colours.ReplaceAllString(out.String(), "")
	}
	return out.String()
}

// press handles a key. The caller holds the lock.
func (d *demo) press(ctx context.Context, key string) {
	n, nodes := d.nodes[d.selected], len(d.nodes)
	switch letter := strings.ToLower(key); {
	case key == "\x1b[A" || key == "\x1bOA":
		d.selected = (d.selected + nodes - 1) % nodes
	case key == "\x1b[B" || key == "\x1bOB":
		d.selected = (d.selected + 1) % nodes
	case key[0] >= '1' && int(key[0]-'1') < nodes:
		d.selected = int(key[0] - '1')
	case d.job.ID == "": // the mesh is still forming
	case letter == "k":
		d.strike(ctx, n, killed)
	case letter == "p" && n.is == paused:
		d.revive(ctx, n)
	case letter == "p":
		d.strike(ctx, n, paused)
	case letter == "r":
		if n.is == running {
			d.strike(ctx, n, killed)
		}
		d.revive(ctx, n)
	case letter == "c" && d.idle && !d.signedOut:
		d.idle = false
		d.again <- struct{}{}
	}
}
