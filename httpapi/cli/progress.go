package cli

import (
	"fmt"
	"io"
	"time"

	"malla/httpapi/cli/console"
	"malla/httpapi/cli/screen"
)

// A Progress shows the progress of work of unknown size. On a terminal it updates one line;
// otherwise it prints a line now and then.
type Progress struct {
	w         io.Writer
	terminal  bool
	every     time.Duration
	lastShown time.Time
}

// NewProgress returns a Progress that writes to w.
func NewProgress(w io.Writer) *Progress {
	p := &Progress{w: w, terminal: console.CanDraw(w), every: screen.LogEvery, lastShown: time.Now()}
	if p.terminal {
		p.every = 200 * time.Millisecond
	}
	return p
}

// Show shows a status message, unless the previous one is very recent.
func (p *Progress) Show(format string, args ...any) {
	now := time.Now()
	if now.Sub(p.lastShown) < p.every {
		return
	}
	p.lastShown = now
	text := fmt.Sprintf(format, args...)
	if p.terminal {
		fmt.Fprintf(p.w, "\r\033[K%s", text)
	} else {
		fmt.Fprintln(p.w, text)
	}
}

// Chunks shows the number of chunks and bytes done.
func (p *Progress) Chunks(done, bytes int64) {
	p.Show("%s, %s", screen.Count(done, "chunk"), size(bytes))
}

// End clears the line on a terminal.
func (p *Progress) End() {
	if p.terminal {
		fmt.Fprint(p.w, "\r\033[K")
	}
}
