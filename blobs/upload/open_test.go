package upload

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
)

// unreadable puts a folder in the place of the file, which nobody can read, until
// heal is called.
func unreadable(t *testing.T, path string) (heal func()) {
	t.Helper()
	away := filepath.Join(t.TempDir(), "away")
	if err := errors.Join(os.Rename(path, away), os.Mkdir(path, 0o700)); err != nil {
		t.Fatal(err)
	}
	return func() {
		t.Helper()
		if err := errors.Join(os.Remove(path), os.Rename(away, path)); err != nil {
			t.Fatal(err)
		}
	}
}

func names(t *testing.T, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, e := range entries {
		all = append(all, e.Name())
	}
	return all
}

func TestOpenRemovesOnlyWhatBelongsToNothing(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"abc.0.part", "def.journal", "def.1.part", "def.1.kept.part", "def.journal.new", "ghi.7.part"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("torn"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := openStore(t, newFolder(t), dir)
	if _, err := s.Get("def"); !errors.Is(err, ErrNotFound) {
		t.Errorf("get of a damaged upload = %v, want ErrNotFound", err)
	}
	wantEmpty(t, dir)
}

func TestJournalThatIsUnreadableNowIsReadLater(t *testing.T) {
	const sent = 500_000
	data := blobstest.Bytes(2*sent, 1)
	d, dir := newFolder(t), t.TempDir()
	s := openStore(t, d, dir)
	id := create(t, s, int64(len(data)))
	appendAll(t, s, id, 0, data[:sent])
	heal := unreadable(t, s.journal(id))
	s = openStore(t, d, dir)
	for what, do := range map[string]func() error{
		"locate":  func() error { _, _, err := s.Locate(t.Context(), id); return err },
		"get":     func() error { _, err := s.Get(id); return err },
		"discard": func() error { return s.Discard(t.Context(), id) },
	} {
		if err := do(); !errors.Is(err, blobs.ErrUnavailable) {
			t.Errorf("%s: %v, want that it cannot be told now", what, err)
		}
	}
	s.Expire(time.Now(), day)
	heal()
	appendAll(t, s, id, sent, data[sent:])
	if blob, err := s.Finish(t.Context(), id); err != nil || blob.SHA256 != blobs.RefOf(data) {
		t.Errorf("finish: %v, or other bytes", err)
	}
}

func TestJournalThatCanNeverBeReadIsRemoved(t *testing.T) {
	d, dir := newFolder(t), t.TempDir()
	s := openStore(t, d, dir)
	id := create(t, s, 1000)
	appendAll(t, s, id, 0, make([]byte, 500))
	unreadable(t, s.journal(id))
	s = openStore(t, d, dir)
	s.Expire(time.Now().Add(29*day), 29*day)
	s.Expire(time.Now().Add(365*day), day)
	if got := names(t, dir); len(got) != 2 {
		t.Fatalf("left: %v, want journal and part", got)
	}
	s.Expire(time.Now().Add(31*day), 31*day)
	wantEmpty(t, dir)
}

// TestUploadOfTheLastReleaseContinues reads what release 6828c17 left when it was killed.
func TestUploadOfTheLastReleaseContinues(t *testing.T) {
	d, dir := newFolder(t), t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/level7")); err != nil {
		t.Fatal(err)
	}
	s := openStore(t, d, dir)
	all := s.Resumables()
	if len(all) != 1 || all[0].Offset != 10 || all[0].Meta["filename"] != "a.mp3" || all[0].Generation != 0 {
		t.Fatalf("there is %+v", all)
	}
	appendAll(t, s, all[0].ID, 10, []byte(", the other"))
	if blob, err := s.Finish(t.Context(), all[0].ID); err != nil || string(d.content(t, blob)) != "first half, the other" {
		t.Errorf("finish: %v, or other bytes", err)
	}
}
