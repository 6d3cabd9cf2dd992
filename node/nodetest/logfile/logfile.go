// Package logfile keeps the logs of nodes out of the output of tests. A failed test names the files.
package logfile

import (
	"cmp"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A File is the log of one node. It is safe for concurrent use.
type File struct{ *os.File }

// unsafe matches what does not belong in a file name.
var unsafe = regexp.MustCompile(`[^\w.-]+`)

// New creates a log file in the directory MALLA_TEST_LOGS, or in the system's temporary directory.
// It is removed when the test passes. Call New before you register the cleanup that stops the node.
func New(t testing.TB, node string) File {
	t.Helper()
	f := create(t, node)
	t.Cleanup(func() {
		f.Close()
		if t.Failed() {
			t.Logf("log of %s: %s", node, f.Name())
		} else {
			os.Remove(f.Name())
		}
	})
	return File{f}
}

func create(t testing.TB, node string) *os.File {
	t.Helper()
	test := unsafe.ReplaceAllString(t.Name(), "_")
	name := test[:min(len(test), 100)] + "-" + unsafe.ReplaceAllString(node, "_") + "-*.log"
	f, err := os.CreateTemp(cmp.Or(os.Getenv("MALLA_TEST_LOGS"), os.TempDir()), name)
	if err != nil {
		t.Fatalf("create the log of %s: %v", node, err)
	}
	return f
}

// Keep saves a log that a process wrote into a temporary directory, and names the copy.
func Keep(t testing.TB, path string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Logf("no log: %v", err)
		return
	}
	node := strings.TrimSuffix(filepath.Base(path), ".log")
	f := create(t, node)
	defer f.Close()
	if _, err := f.Write(data); err != nil {
		t.Errorf("save the log of %s: %v", node, err)
	}
	t.Logf("log of %s: %s", node, f.Name())
}

// Logger returns a logger that writes all levels to the file.
func (f File) Logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(f, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// Lines returns the lines that contain all of texts. It returns none if the file cannot be read.
func (f File) Lines(texts ...string) []string {
	data, _ := os.ReadFile(f.Name())
	var found []string
	for line := range strings.Lines(string(data)) {
		if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(line, text) }) {
			found = append(found, line)
		}
	}
	return found
}
