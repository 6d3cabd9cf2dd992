// Package console prints the results of commands: JSON, tables, numbers with units, and progress bars.
package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/schollz/progressbar/v3"

	"malla/httpapi/cli/screen"
)

// Files returns a text such as "1 file" or "2 files".
func Files(n int) string { return screen.Count(n, "file") }

// Table prints rows in aligned columns; the first row is the header. Cells are passed through
// [screen.Printable].
func Table(w io.Writer, rows [][]string) error {
	out := tabwriter.NewWriter(w, 0, 4, 2, ' ', 0)
	for _, row := range rows {
		for i, cell := range row {
			if i > 0 {
				fmt.Fprint(out, "\t")
			}
			fmt.Fprint(out, cmp.Or(screen.Printable(cell), "-"))
		}
		fmt.Fprintln(out)
	}
	return out.Flush()
}

// Size formats a number of bytes, such as 4.2 MB.
func Size(n int64) string {
	if n < 0 {
		return "-"
	}
	return humanize.Bytes(uint64(n))
}

// Duration formats seconds like a media player: 3:07, 1:02:33.
func Duration(seconds float64) string {
	if seconds <= 0 {
		return "-"
	}
	return screen.Clock(seconds)
}

// CanDraw reports whether w is a terminal on which progress can be redrawn.
func CanDraw(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && screen.CanDraw(f)
}

// JoinWords joins words as in "a, b and c", with last as the conjunction.
func JoinWords(words []string, last string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " " + last + " " + words[len(words)-1]
}

// An Output is where a command prints. Everything but its result goes to Stderr.
type Output struct {
	Stdout, Stderr io.Writer
	JSON           bool // print the result as JSON, and no progress
}

// PrintJSON prints v as JSON, followed by a newline.
func (o Output) PrintJSON(v any) error {
	enc := json.NewEncoder(o.Stdout)
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}

// BytesBar returns a progress bar for bytes. It is hidden unless Stderr is a terminal.
func (o Output) BytesBar(total int64, what string) *progressbar.ProgressBar {
	return o.bar(total, what, progressbar.OptionShowBytes(true))
}

// PercentBar returns a progress bar from 0 to 100.
func (o Output) PercentBar(what string) *progressbar.ProgressBar {
	return o.bar(100, what, progressbar.OptionSetPredictTime(false), progressbar.OptionSetElapsedTime(false))
}

func (o Output) bar(total int64, what string, options ...progressbar.Option) *progressbar.ProgressBar {
	visible := !o.JSON && CanDraw(o.Stderr)
	return progressbar.NewOptions64(total, append(options,
		progressbar.OptionSetWriter(o.Stderr), progressbar.OptionSetVisibility(visible),
		progressbar.OptionSetDescription(screen.Printable(what)), progressbar.OptionSetWidth(30),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish(),
	)...)
}
