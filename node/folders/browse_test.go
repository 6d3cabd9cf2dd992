package folders

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestBrowseListsOnlyFoldersThatMayBeServed(t *testing.T) {
	top := t.TempDir()
	at := func(name string) string { return filepath.Join(top, name) }
	for _, name := range []string{"Season 10", "Season 2", "Season 2 ", ".hidden", "data/blobs"} {
		if err := os.MkdirAll(at(name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.WriteFile(at("Heat.MP4"), nil, 0o600), os.WriteFile(at("notes.txt"), nil, 0o600),
		os.Symlink(at("data"), at("to data")), os.Symlink(at("Season 2"), at("to season")), os.Symlink(at("gone"), at("to nothing"))); err != nil {
		t.Fatal(err)
	}
	f := &Folders{cfg: Config{Never: []string{at("data")}, Extensions: []string{"mp4"}}, private: Private(at("data"))}
	got, err := f.Browse(top + string(filepath.Separator))
	if want := []string{at("Season 2"), at("Season 10"), at("to season")}; err != nil || !slices.Equal(got.Folders, want) {
		t.Fatalf("got %q, %v, want %q", got.Folders, err, want)
	}
	if got.Path != top || got.Parent != filepath.Dir(top) || got.Media != 1 || !got.More || got.Refusal == "" {
		t.Errorf("got %+v, want one media file, a note that a name with a final space is left out, and a refusal because the data directory is in it", got)
	}
	for dir, want := range map[string]string{
		"films": "not a full path", at("flims"): "no folder", at("Heat.MP4"): "no folder", at("data/blobs"): "belongs to", at("to data"): "belongs to", at("Season 2/../data"): "belongs to",
	} {
		if _, err := f.Browse(dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", dir, err, want)
		}
	}
}
