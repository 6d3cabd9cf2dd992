package cli

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/httpapi"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/fileref"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// holds waits until the library has the data at a path.
func (f *served) holds(path string, data []byte) {
	f.t.Helper()
	nodetest.Eventually(f.t, path+" has its content", func() error {
		all, err := f.admin.Tree(f.t.Context(), "")
		if err == nil && !slices.ContainsFunc(all, func(m httpapi.PlacedFile) bool {
			return m.Path == path && m.SHA256 == fmt.Sprintf("%x", sha256.Sum256(data))
		}) {
			err = fmt.Errorf("the library has %+v", all)
		}
		return err
	})
}

func TestPutLeavesFilesFromElsewhereAlone(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		for _, album := range []string{"Album", "Party"} {
			disk := filepath.Join(t.TempDir(), "Music")
			lays(t, filepath.Join(disk, album, "01.wav"), tone(1, 440))
			f.shell.ok("put", disk)
		}
		f.holds("Music/Album/01.wav", tone(1, 440))
		f.holds("Music/Party/01.wav", tone(1, 440))

		card := filepath.Join(t.TempDir(), "Card")
		for n, text := range []string{"first", "second"} {
			lays(t, filepath.Join(card, "CLIP", "C0001.WAV"), tone(1, float64(100+n)))
			lays(t, filepath.Join(card, "CLIP", "C0001M01.XML"), []byte(text))
			lays(t, filepath.Join(card, "INDEX.XML"), []byte(text+" index"))
			f.shell.ok("put", card)
		}
		f.holds("Card/CLIP/C0001M01.XML", []byte("first"))
		f.holds("Card/CLIP/C0001M01 (2).XML", []byte("second"))
		f.holds("Card/INDEX.XML", []byte("first index"))
	})
}

func TestPutKeepsTheIndexOfEachCard(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		card := filepath.Join(t.TempDir(), "Card")
		put := func(index string, clips ...int) {
			if err := os.RemoveAll(card); err != nil {
				t.Fatal(err)
			}
			for _, n := range clips {
				lays(t, filepath.Join(card, "CLIP", fmt.Sprintf("C%d.WAV", n)), tone(1, float64(100*n)))
			}
			lays(t, filepath.Join(card, "INDEX.XML"), []byte(index))
			f.shell.ok("put", card)
		}
		put("first", 1)
		put("second", 2)
		put("second, continued", 2, 3)
		put("first, continued", 1, 4)
		f.holds("Card/INDEX.XML", []byte("first"))
		f.holds("Card/INDEX (2).XML", []byte("second, continued"))
		f.holds("Card/INDEX (3).XML", []byte("first, continued"))
	})
}

func TestBackupAfterServedFilesChangeBeforeTheirCopy(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		dir := f.add("deleted.wav", 110, 0)
		write := func(name string, data []byte) {
			lays(t, filepath.Join(dir, name), data)
			f.holds("disk/"+name, data)
		}
		write("a.wav", tone(1, 440))
		if err := os.Remove(filepath.Join(dir, "deleted.wav")); err != nil {
			t.Fatal(err)
		}
		f.shell.ok("folders", "change", dir, "--copies", "1")
		for n, title := range []string{"New", "Newer", "The newest"} {
			write("a.wav", titled(tone(1, 440), title))
			write("b.wav", tone(1, float64(200+n)))
		}
		f.shell.ok("backup", "--with-files", "-o", filepath.Join(t.TempDir(), "backup.tar"))
		if used, err := f.admin.Usage(t.Context()); err != nil || used.Trash != 0 {
			t.Errorf("got %+v, %v, want no quota used by the trash", used, err)
		}
	})
}

func TestPutFollowsOnlyItsOwnFiles(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		desktop, laptop := filepath.Join(t.TempDir(), "Music"), filepath.Join(t.TempDir(), "Music")
		lays(t, filepath.Join(desktop, "Album", "01.wav"), tone(1, 440))
		lays(t, filepath.Join(desktop, "Album", "02.wav"), tone(1, 220))
		f.shell.ok("put", desktop)
		lays(t, filepath.Join(laptop, "party.wav"), tone(1, 440))
		lays(t, filepath.Join(laptop, "notes.txt"), []byte("notes"))
		follow := func(dir string, want ...string) {
			t.Helper()
			f.shell.ok("put", "--follow", "--yes", dir)
			all, err := f.admin.Tree(t.Context(), "")
			var got []string
			for _, m := range all {
				got = append(got, fileref.LastName(m.Path))
			}
			if slices.Sort(got); err != nil || !slices.Equal(got, want) {
				t.Fatalf("got %q, %v, want %q", got, err, want)
			}
		}
		remove := func(path ...string) {
			t.Helper()
			if err := os.Remove(filepath.Join(path...)); err != nil {
				t.Fatal(err)
			}
		}
		follow(laptop, "01.wav", "02.wav", "notes.txt", "party.wav")
		remove(laptop, "party.wav")
		follow(laptop, "01.wav", "02.wav", "notes.txt")

		downloads := t.TempDir()
		f.shell.fails(exit.BadUsage, "is a folder: use --dir", "get", "Music/", "-o", downloads)
		f.shell.ok("get", "Music/", "--dir", downloads)
		remove(downloads, "Music", "notes.txt")
		follow(filepath.Join(downloads, "Music"), "01.wav", "02.wav")
	})
}
