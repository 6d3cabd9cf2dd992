package filefilter

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestFolder(t *testing.T) {
	around := t.TempDir()
	dir := filepath.Join(around, "library")
	for name, text := range map[string]string{
		"a.mp3": "x", "Film.mkv": "x", "Film.en.mka": "x", "Film.Commentary.mp3": "x", "Film.en.srt": "x", "Other.mp3": "x", "notes.txt": "x", "no-ending": "x",
		"cover.jpg": "", "void.mp3": "", ".hidden.mp3": "x", ".git/c.mp3": "x", "@eaDir/a.mp3": "x", "Thumbs.db": "x", "film.mkv.part": "x", "~$lock.mkv": "x", "...And One/a.mp3": "x", "~How~.mp3": "x", "Film.mp3": "x", "theme.mp3": "x", "._a.mp3": "x", "bought.m4p": "x",
		"deep/er/b.MKV": "x", "all out/.ndignore": "", "all out/a.mp3": "x", "phone/.nomedia": "words", "phone/a.mp3": "x",
		"some/.ignore": "*.wav\nrough/\n", "some/a.wav": "x", "some/a.mp3": "x", "some/rough/a.mp3": "x", "some/in/a.wav": "x",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Join(around, "away"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(around, "away", "far.mp3"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(dir, "bare"), 0o700); err != nil {
		t.Fatal(err)
	}
	for link, to := range map[string]string{"link.mp3": "a.mp3", "lead.mp3": "nowhere.mp3", "round": ".", "away": "../away"} {
		if err := os.Symlink(filepath.Join(dir, to), filepath.Join(dir, "deep", link)); err != nil {
			t.Skip("no links here")
		}
	}
	var got []string
	passed := Walk(dir, []string{"mp3", "mkv", "mka", "wav"}, func(string) bool { return true }, func(f File) {
		text := f.In
		if f.Beside {
			text += " beside"
		}
		if f.Err != nil {
			text += ": " + f.Err.Error()
		}
		got = append(got, text)
	})
	slices.Sort(got)
	want := []string{
		"...And One/a.mp3", "Film.Commentary.mp3 beside", "Film.en.mka beside", "Film.en.srt beside", "Film.mkv", "Film.mp3", "Other.mp3", "a.mp3", "bought.m4p beside", "deep/away/far.mp3",
		"deep/er/b.MKV", "deep/lead.mp3: no such file or directory", "deep/link.mp3", "no-ending beside", "notes.txt beside", "some/a.mp3", "theme.mp3 beside", "void.mp3: is empty", "~How~.mp3",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	for _, in := range passed {
		slices.Sort(in)
	}
	if want := (Skipped{
		hidden: {".hidden.mp3", "some/.ignore"}, systemFile: {"._a.mp3", ".git", "@eaDir", "Thumbs.db"}, Locked: {"bought.m4p"}, unfinished: {"film.mkv.part", "~$lock.mkv"},
		Ignored: {"all out", "phone", "some/a.wav", "some/in/a.wav", "some/rough/a.mp3"}, empty: {"cover.jpg"}, Linked: {"deep/round"}, Bare: {"bare"},
	}); !maps.EqualFunc(passed, want, slices.Equal) {
		t.Errorf("passed %v, want %v", passed, want)
	}
}
