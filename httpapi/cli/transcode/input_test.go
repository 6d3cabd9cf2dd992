package transcode

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"malla/httpapi/cli/local"
)

func TestTranscodeTakesAnUnreadableSourceForARemovedOne(t *testing.T) {
	from := filepath.Join(t.TempDir(), "a.wav")
	if err := os.Mkdir(from, 0o700); err != nil { // which not even root can read
		t.Fatal(err)
	}
	now, _ := local.Stat(from)
	sent := local.Digest{Size: now.Size, Written: now.Written - 1, SHA256: local.ShortHash("sent")}
	f := &conversion{Transcoder: &Transcoder{}, filePair: filePair{from: from}, source: sent}
	if err := f.checkSource(t.Context()); err != nil || f.source != sent {
		t.Errorf("got %v and the source %+v, want no error and %+v, so that the next run compares it", err, f.source, sent)
	}
	if f.unreadable != now {
		t.Errorf("got %+v as unreadable, want %+v, so that a failing disk is left alone", f.unreadable, now)
	}
	lays(t, from+".new", []byte("changed"))
	f.from += ".new"
	if err := f.checkSource(t.Context()); !errors.Is(err, ErrSourceChanged) {
		t.Errorf("got %v for another size, want %v", err, ErrSourceChanged)
	}
}

func lays(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600)); err != nil {
		t.Fatal(err)
	}
}
