package cli

import (
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/schollz/progressbar/v3"

	"malla/httpapi/cli/screen"
)

// sanitize makes text from the server safe for a terminal.
func sanitize(s string) string { return screen.Printable(s) }

func fileCount(n int) string {
	if n == 1 {
		return "1 file"
	}
	return fmt.Sprintf("%d files", n)
}

// table prints rows in aligned columns; the first row is the header. Cells are passed through
// [sanitize].
func table(w io.Writer, rows [][]string) error {
	out := tabwriter.NewWriter(w, 0, 4, 2, ' ', 0)
	for _, row := range rows {
		for i, cell := range row {
			if i > 0 {
				fmt.Fprint(out, "\t")
			}
			if cell = sanitize(cell); cell == "" {
				cell = "-"
			}
			fmt.Fprint(out, cell)
		}
		fmt.Fprintln(out)
	}
	return out.Flush()
}

// size formats a number of bytes, such as 4.2 MB.
func size(n int64) string {
	if n < 0 {
		return "-"
	}
	return humanize.Bytes(uint64(n))
}

// formatDuration formats seconds like a media player: 3:07, 1:02:33.
func formatDuration(seconds float64) string {
	if seconds <= 0 {
		return "-"
	}
	return screen.Clock(seconds)
}

// formatTime formats a time in the local time zone.
func formatTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format("2006-01-02 15:04")
}

// bytesBar returns a progress bar for bytes on standard error. It is hidden if quiet is set or
// standard error is not a terminal.
func (e *Env) bytesBar(total int64, what string, quiet bool) *progressbar.ProgressBar {
	return e.bar(total, what, quiet, progressbar.OptionShowBytes(true))
}

// percentBar returns a progress bar from 0 to 100.
func (e *Env) percentBar(what string, quiet bool) *progressbar.ProgressBar {
	return e.bar(100, what, quiet, progressbar.OptionSetPredictTime(false), progressbar.OptionSetElapsedTime(false))
}

func (e *Env) bar(total int64, what string, quiet bool, options ...progressbar.Option) *progressbar.ProgressBar {
	visible := !quiet && canDraw(e.Stderr)
	return progressbar.NewOptions64(total, append(options,
		progressbar.OptionSetWriter(e.Stderr), progressbar.OptionSetVisibility(visible),
		progressbar.OptionSetDescription(sanitize(what)), progressbar.OptionSetWidth(30),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish(),
	)...)
}
