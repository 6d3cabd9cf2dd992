package cli

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/cli/exit"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// A folder that is put again and again is in the library as it is on the disk: what is
// new, corrected, renamed or deleted.
func TestSyncKeepsAFolderInStep(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		node := nodetest.New(t, 1).Node(0)
		s := signUpAt(t, node.URL())
		dir := filepath.Join(t.TempDir(), "Music")
		write := func(name string, data []byte) {
			t.Helper()
			path := filepath.Join(dir, name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600),
				os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour))); err != nil {
				t.Fatal(err)
			}
		}
		client, err := Remote{}.signedIn(&s.env)
		if err != nil {
			t.Fatal(err)
		}
		library := func() (paths []string, ids map[string]string) {
			t.Helper()
			files, err := client.Tree(t.Context(), "")
			if err != nil {
				t.Fatal(err)
			}
			ids = map[string]string{}
			for _, f := range files {
				paths, ids[f.Path] = append(paths, f.Path), f.ID
			}
			slices.Sort(paths)
			return paths, ids
		}
		expect := func(want ...string) map[string]string {
			t.Helper()
			paths, ids := library()
			if !slices.Equal(paths, want) {
				t.Fatalf("the library has %q, want %q", paths, want)
			}
			return ids
		}

		s.ok("put", nodetest.File(t, "b.wav", tone(1, 220))) // before there was a folder
		write("A/a.wav", tone(1, 440))
		write("A/cover.jpg", []byte("a picture"))
		write("B/b.wav", tone(1, 220))
		write("B/c.wav", tone(1, 110))
		s.ok("put", dir)
		before := expect("Music/A/a.wav", "Music/A/cover.jpg", "Music/B/b.wav", "Music/B/c.wav")
		if out := s.ok("put", dir); strings.Count(out, "is already in the library") != 4 {
			t.Errorf("put again: %q", out)
		}

		write("A/a.wav", titled(tone(1, 440), "A title"))
		if err := errors.Join(os.Rename(filepath.Join(dir, "B"), filepath.Join(dir, "New")), os.Remove(filepath.Join(dir, "New", "c.wav"))); err != nil {
			t.Fatal(err)
		}
		if out, want := s.ok("put", dir), "b.wav has moved to Music/New/b.wav"; !strings.Contains(out, want) {
			t.Errorf("after a folder was renamed: %q, want %q in it", out, want)
		}
		after := expect("Music/A/a.wav", "Music/A/cover.jpg", "Music/B/c.wav", "Music/New/b.wav")
		if after["Music/A/a.wav"] != before["Music/A/a.wav"] || after["Music/New/b.wav"] != before["Music/B/b.wav"] {
			t.Error("a corrected or renamed file is another item")
		}
		s.ok("put", "--follow", dir)
		expect("Music/A/a.wav", "Music/A/cover.jpg", "Music/New/b.wav")

		// A disk that is away is no wish to delete.
		away := dir + " of a disk"
		if err := errors.Join(os.Rename(dir, away), os.Mkdir(dir, 0o700)); err != nil {
			t.Fatal(err)
		}
		s.fails(exit.Failed, "is empty", "put", "--follow", dir)
		for n := range 30 {
			write(fmt.Sprintf("many/%d.txt", n), []byte{byte(n)})
		}
		s.ok("put", dir)
		if err := os.RemoveAll(filepath.Join(dir, "many")); err != nil {
			t.Fatal(err)
		}
		write("one.txt", []byte("left"))
		if _, said, code := s.run("", "put", "--follow", dir); code == 0 || !strings.Contains(said, "add --yes") {
			t.Errorf("33 files went without a question: %d, %s, want code other than 0 and \"add --yes\" in said", code, said)
		}
		if paths, _ := library(); len(paths) != 34 {
			t.Errorf("there are %d files, want 34", len(paths))
		}
	})
}

// titled is a WAV file with a title.
func titled(data []byte, title string) []byte {
	if len(title)%2 == 1 {
		title += " "
	}
	n := byte(len(title))
	data = append(slices.Clone(data), "LIST"+string([]byte{n + 12, 0, 0, 0})+"INFOINAM"+string([]byte{n, 0, 0, 0})+title...)
	size := len(data) - 8
	copy(data[4:], []byte{byte(size), byte(size >> 8), byte(size >> 16), byte(size >> 24)})
	return data
}

// Recorders and cameras begin to count again with each memory card, and some with the clock, too.
func TestAnotherMemoryCardReplacesNothing(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		node := nodetest.New(t, 1).Node(0)
		s := signUpAt(t, node.URL())
		client, err := Remote{}.signedIn(&s.env)
		if err != nil {
			t.Fatal(err)
		}
		card := filepath.Join(t.TempDir(), "CARD")
		holds := func(year int, files map[string][]byte) {
			t.Helper()
			if err := os.RemoveAll(card); err != nil {
				t.Fatal(err)
			}
			for name, data := range files {
				then := time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)
				if err := errors.Join(os.MkdirAll(card, 0o700), os.WriteFile(filepath.Join(card, name), data, 0o600),
					os.Chtimes(filepath.Join(card, name), then, then)); err != nil {
					t.Fatal(err)
				}
			}
		}
		has := func(when string, want map[string][]byte) {
			t.Helper()
			all, err := client.Tree(t.Context(), "")
			if err != nil {
				t.Fatal(err)
			}
			got := map[string]string{}
			for _, f := range all {
				got[f.Path] = f.SHA256
			}
			for path, data := range want {
				if got["CARD/"+path] != fmt.Sprintf("%x", sha256.Sum256(data)) {
					t.Errorf("%s: %s is missing, or another one", when, path)
				}
			}
			if len(got) != len(want) {
				t.Errorf("%s there are %v, want length %v", when, got, len(want))
			}
		}
		interview, concert := tone(1, 440), tone(1, 220)
		holds(2015, map[string][]byte{"Z1.WAV": interview, "Z1.txt": []byte("to the interview")})
		s.ok("put", card)
		holds(2015, map[string][]byte{"Z1.WAV": concert, "Z1.txt": []byte("to the concert..")})
		if out, want := s.ok("put", card), "Added a number to the name of 1 file"; !strings.Contains(out, want) {
			t.Errorf("nobody hears of another name: %q, want %q in it", out, want)
		}
		both := map[string][]byte{"Z1.WAV": interview, "Z1.txt": []byte("to the interview"), "Z1 (2).WAV": concert, "Z1 (2).txt": []byte("to the concert..")}
		has("after two cards", both)
		if out := s.ok("put", card); strings.Count(out, "is already in the library") != 2 {
			t.Errorf("the second card again: %q", out)
		}
		s.ok("put", "--follow", card)
		has("after the second card again", both)
		holds(2015, map[string][]byte{"Z1.WAV": interview, "Z1.txt": []byte("to the interview")})
		s.ok("put", "--follow", card)
		has("after the first card again", both)

		newer := titled(concert, "A concert")
		holds(2020, map[string][]byte{"Z1 (2).WAV": newer})
		s.ok("put", card)
		both["Z1 (2).WAV"] = newer
		has("with a title", both)
		holds(2020, map[string][]byte{"Z1.txt": []byte("to the interview")})
		s.ok("put", card)
		holds(2010, map[string][]byte{"Z1.txt": []byte("to the interview, corrected")})
		s.ok("put", card)
		both["Z1.txt"] = []byte("to the interview, corrected")
		has("with a corrected text", both)
		card = filepath.Join(t.TempDir(), "CARD") // of an old laptop
		for range 2 {
			holds(2010, map[string][]byte{"Z1 (2).WAV": concert})
			if out, want := s.ok("put", card), "a newer version of 1 file"; !strings.Contains(out, want) {
				t.Errorf("an old copy: %q, want %q in it", out, want)
			}
			has("after an old copy", both)
		}
		holds(2021, map[string][]byte{"Z1.WAV": concert})
		s.ok("put", "--replace", card)
		both["Z1.WAV"] = concert
		has("after --replace", both)
		trash, err := client.Trash(t.Context(), httpapi.TrashQuery{})
		if err != nil {
			t.Fatal(err)
		}
		for name, data := range map[string][]byte{"the concert without a title": concert, "the interview": interview} {
			if !slices.ContainsFunc(trash.Items, func(x httpapi.Trashed) bool { return x.SHA256 == fmt.Sprintf("%x", sha256.Sum256(data)) }) {
				t.Errorf("%s is not in the trash", name)
			}
		}
	})
}

// What put does not read says nothing of what was in it.
func TestSyncTrashesOnlyDeletedFiles(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		node := nodetest.New(t, 1).Node(0)
		s := signUpAt(t, node.URL())
		client, err := Remote{}.signedIn(&s.env)
		if err != nil {
			t.Fatal(err)
		}
		dir, disk := filepath.Join(t.TempDir(), "Music"), t.TempDir()
		at := func(in string) string { return filepath.Join(dir, filepath.FromSlash(in)) }
		write := func(in, text string) error {
			return errors.Join(os.MkdirAll(filepath.Dir(at(in)), 0o700), os.WriteFile(at(in), []byte(text), 0o600))
		}
		want := map[string]bool{ // path -> it is there after all
			"Deleted/a.txt": false, "Deleted/with/its/folder.txt": false, "Linked/a.txt": true, "Linked/below/b.txt": true, "Linked/copied.txt": true,
			"Disk/away/a.txt": true,
			"Ignored/a.txt":   true, "Ignored/b.txt": true, "Phone/a.txt": true, "cover.jpg": true, "Copy/copied.txt": true,
		}
		for in := range want {
			if err := write(in, "text of "+strings.TrimPrefix(in, "Copy/")); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.RemoveAll(at("Copy")); err != nil {
			t.Fatal(err)
		}
		if err := write("../Music 2/a.txt", "in a folder whose name starts the same"); err != nil {
			t.Fatal(err)
		}
		s.ok("put", dir, at("../Music 2"))
		if err := errors.Join(
			os.Remove(at("Deleted/a.txt")), write("Deleted/another.txt", "new"), os.RemoveAll(at("Deleted/with")),
			os.Rename(at("Linked"), filepath.Join(disk, "Linked")), os.Symlink(filepath.Join(disk, "Linked"), at("Linked")),
			write("Copy/copied.txt", "text of Linked/copied.txt"),
			os.RemoveAll(at("Disk/away")), write("Ignored/.ignore", "a.txt"), write("Phone/.nomedia", ""), write("cover.jpg", ""),
		); err != nil {
			t.Fatal(err)
		}
		out, said, code := s.run("", "put", "--follow", "--yes", dir)
		if code != 0 || !strings.Contains(out, "Linked/below/b.txt is already in the library") || !strings.Contains(said, "Music/Disk is empty") {
			t.Errorf("exit code %d, %q, %q", code, out, said)
		}
		all, err := client.Tree(t.Context(), "Music")
		if err != nil {
			t.Fatal(err)
		}
		for in, there := range want {
			if slices.ContainsFunc(all, func(f httpapi.PlacedFile) bool { return f.Path == "Music/"+in }) != there {
				t.Errorf("%s is in the library: %v", in, !there)
			}
		}
		if beside, err := client.Tree(t.Context(), "Music 2"); err != nil || len(beside) != 1 {
			t.Errorf("got %+v, %v in the folder Music 2, want its one file", beside, err)
		}
	})
}
