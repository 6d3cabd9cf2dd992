package folders

import (
	"errors"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"testing"
)

// The system tells when a file was written to its end, also in folders that are new.
func TestNoticesOfFilesThatAreWritten(t *testing.T) {
	dir := t.TempDir()
	n := watch(nil, slog.New(slog.DiscardHandler))
	defer n.close()
	n.setWatched(map[string]bool{dir: true, filepath.Join(dir, "gone"): true})
	if n.failed {
		t.Error("a folder that is gone counts as one that cannot be watched")
	}
	// until waits for what the system tells, and returns all files that were written by then.
	until := func(told func(dirs, written map[string]bool) bool) map[string]bool {
		t.Helper()
		dirs, written := map[string]bool{}, map[string]bool{}
		for !told(dirs, written) {
			<-n.changed
			more, some, lost := n.take()
			maps.Copy(dirs, more)
			if maps.Copy(written, some); lost {
				t.Error("changes were lost")
			}
		}
		return written
	}
	changed := func(dirs, _ map[string]bool) bool { return dirs[dir] }
	album := filepath.Join(dir, "artist", "album")
	song := filepath.Join(album, "song")
	if err := os.MkdirAll(album, 0o700); err != nil {
		t.Fatal(err)
	}
	until(changed)
	f, err := os.Create(song)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteString("half"); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	until(func(_, written map[string]bool) bool { return written[song] })
	moved := filepath.Join(dir, "moved")
	if err := os.Rename(song, moved); err != nil {
		t.Fatal(err)
	}
	until(func(_, written map[string]bool) bool { return written[moved] })
	n.setWatched(map[string]bool{dir: true})
	if got, want := n.watcher.List(), map[string]bool{dir: true}; !maps.Equal(got, want) {
		t.Errorf("it watches %v, want %v", got, want)
	}
	if err := errors.Join(os.WriteFile(song, nil, 0o600), os.Remove(moved)); err != nil {
		t.Fatal(err)
	}
	if until(changed)[song] {
		t.Error("it tells of a folder that nobody asked for")
	}
}
