package cli

import (
	"io"
	"time"

	"malla/httpapi/cli/console"
	"malla/httpapi/cli/screen"
)

// sanitize makes text from the server safe for a terminal.
func sanitize(s string) string { return screen.Printable(s) }

// formatTime formats a time in the local time zone.
func formatTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format("2006-01-02 15:04")
}

func fileCount(n int) string                   { return console.Files(n) }
func size(bytes int64) string                  { return console.Size(bytes) }
func formatDuration(seconds float64) string    { return console.Duration(seconds) }
func table(w io.Writer, rows [][]string) error { return console.Table(w, rows) }

// nameOrCount returns the name of a single file, or else the number of files.
func nameOrCount(names []string) string {
	if len(names) > 1 {
		return fileCount(len(names))
	}
	return sanitize(names[0])
}
