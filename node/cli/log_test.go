package cli

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLogFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "malla.log")
	for _, line := range []string{"first", "second"} { // a node goes on in the file of its last run
		log, err := serveCmd{LogFile: path, LogLevel: "info"}.logger()
		if err != nil {
			t.Fatal(err)
		}
		log.Info(line)
	}
	text, err := os.ReadFile(path)
	if err != nil || strings.Count(string(text), "\n") != 2 || !strings.Contains(string(text), "msg=first") {
		t.Errorf("%q %v", text, err)
	}
	if _, err := (serveCmd{LogFile: t.TempDir()}).logger(); err == nil || !strings.Contains(err.Error(), "--log-file") {
		t.Errorf("a folder is taken for a file: %v, want an error and \"--log-file\" in it", err)
	}
}

func TestLogGivesTheJournalItsPriority(t *testing.T) {
	var said bytes.Buffer
	log := slog.New(slog.NewTextHandler(journalWriter{&said}, &slog.HandlerOptions{ReplaceAttr: withoutTime}))
	log.Warn("a disk is full")
	log.Info("it is not")
	if want := "<4>level=WARN msg=\"a disk is full\"\n<6>level=INFO msg=\"it is not\"\n"; said.String() != want {
		t.Errorf("%s", &said)
	}
}
