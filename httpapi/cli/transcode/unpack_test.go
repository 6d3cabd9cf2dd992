package transcode

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// packed returns a zip file whose entries hold their own names.
func packed(t *testing.T, names ...string) []byte {
	var all bytes.Buffer
	archive := zip.NewWriter(&all)
	for _, name := range names {
		w, err := archive.CreateHeader(&zip.FileHeader{Name: name})
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(w, "content\n720p/index.m3u8\n"+`id="720p"`)
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return all.Bytes()
}

func TestUnpackRefusesWhatIsNoLadder(t *testing.T) {
	with := func(name string) []byte { return packed(t, "master.m3u8", "manifest.mpd", name) }
	for name, data := range map[string][]byte{
		"a path above":       with("../1.m4s"),
		"an absolute path":   with("/720p/1.m4s"),
		"a backslash":        with(`..\720p/1.m4s`),
		"a hidden folder":    with(".git/1.m4s"),
		"a page":             with("index.html"),
		"a name twice":       with("master.m3u8"),
		"no master playlist": packed(t, "manifest.mpd"),
		"a wrong CRC":        bytes.Replace(with("720p/1.m4s"), []byte("content"), []byte("Content"), 1),
		"no zip file":        []byte("nothing"),
	} {
		parent := t.TempDir()
		dir := filepath.Join(parent, "new")
		if err := os.Mkdir(dir, 0o777); err != nil {
			t.Fatal(err)
		}
		if err := unpack(t.Context(), bytes.NewReader(data), int64(len(data)), dir); !errors.Is(err, errBadLadder) {
			t.Errorf("%s: got %v, want it refused", name, err)
		}
		if beside, _ := os.ReadDir(parent); len(beside) != 1 {
			t.Errorf("%s: got %v, want nothing outside the folder", name, beside)
		}
	}
}

func TestUnpackedLadderIsToldFromOtherFiles(t *testing.T) {
	names := []string{"master.m3u8", "manifest.mpd", "poster.jpg", "720p/index.m3u8", "720p/init.mp4"}
	for n := range 250 { // so many that the file system is flushed as a whole
		names = append(names, fmt.Sprintf("720p/%d.m4s", n))
	}
	data, dir := packed(t, names...), t.TempDir()
	if err := unpack(t.Context(), bytes.NewReader(data), int64(len(data)), dir); err != nil {
		t.Fatal(err)
	}
	made, err := readLadderFolder(dir)
	if err != nil || made.foreign != "" || made.digest.Size != int64(33*len(names)) {
		t.Fatalf("got %+v, %v, want all files", made, err)
	}

	for _, name := range []string{"index.html", ".htaccess", "720p/notes.txt", "720p-copy/1.m4s", "720p/old/1.m4s"} {
		path := filepath.Join(dir, filepath.FromSlash(name))
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, nil, 0o666)); err != nil {
			t.Fatal(err)
		}
		got, err := readLadderFolder(dir)
		if err != nil || got.digest != made.digest || got.foreign == "" || !strings.HasPrefix(filepath.FromSlash(name), got.foreign) {
			t.Errorf("with %s: got %+v, %v, want the same ladder, and that file", name, got, err)
		}
		os.RemoveAll(filepath.Join(dir, got.foreign))
	}

	os.Remove(filepath.Join(dir, "720p", "7.m4s"))
	if got, _ := readLadderFolder(dir); got.digest.SHA256 == made.digest.SHA256 {
		t.Error("a ladder without a segment counts as finished")
	}
	os.Remove(filepath.Join(dir, "master.m3u8"))
	if got, _ := readLadderFolder(dir); got.digest.Size != 0 || got.foreign == "" {
		t.Errorf("without a master playlist: got %+v, want only files of the user", got)
	}
}

func TestReplaceFolderKeepsTheOldOneIfItFails(t *testing.T) {
	parent := t.TempDir()
	dir, aside := filepath.Join(parent, "film"), filepath.Join(parent, "old")
	if err := os.Mkdir(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	if err := replaceFolder(dir, filepath.Join(parent, "absent"), aside); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v", err)
	}
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
}
