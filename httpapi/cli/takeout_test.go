package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
	"malla/node/nodetest/testlibrary"
)

// contents are the files below a folder with their bytes and times.
func contents(t *testing.T, dir string) []string {
	t.Helper()
	var all []string
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		info, err := d.Info()
		rel, _ := filepath.Rel(dir, path)
		text := filepath.ToSlash(rel) + " " + string(data)
		if !strings.HasPrefix(rel, "Playlists") && rel != "malla.json" { // which were written anew
			text += info.ModTime().UTC().Truncate(time.Millisecond).String()
		}
		all = append(all, text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(all)
	return all
}

// What came in goes out as it was, and what somebody did with it goes along: into another
// mesh, and out of that again.
func TestTakeoutOfALibraryIsUnchanged(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		in := t.TempDir()
		for name, data := range map[string][]byte{
			"Series/S1/1.wav": tone(1, 440), "Series/S2/1.wav": tone(1, 220), "Series/S2/same.wav": tone(1, 440), "Series/cover.jpg": []byte("no real picture"),
			"Ünï/AC\\DC & #1 100%?.wav": tone(1, 110), "Ünï/words.lrc": []byte("[00:01.00]la"), "top.wav": tone(1, 330), "notes": []byte("\x00\xff"),
		} {
			lays(t, filepath.Join(in, name), data)
		}
		leavesAsItCame(t, in, "Series/S2/1.wav")
	})
}

// lays writes a file that was last changed long ago.
func lays(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600),
		os.Chtimes(path, time.Time{}, time.Date(2001, 2, 3, 4, 5, 6, 789e6, time.UTC))); err != nil {
		t.Fatal(err)
	}
}

// The same of a collection with every kind of file that people have.
func TestTakeoutOfACollectionIsUnchanged(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		in := t.TempDir()
		kept := testlibrary.Write(t, in)
		leavesAsItCame(t, in, kept[slices.IndexFunc(kept, func(path string) bool { return strings.HasSuffix(path, ".mp3") })])
	})
}

// leavesAsItCame brings a folder and an album in one file into a mesh, where somebody does
// something with that song, gets everything out, and the same once more by way of another mesh.
func leavesAsItCame(t *testing.T, in, one string) {
	t.Helper()
	lays(t, filepath.Join(in, "Live", "live.wav"), tone(4, 550))
	lays(t, filepath.Join(in, "Live", "live.cue"), []byte("FILE x.wav WAVE\r\nTRACK 01 AUDIO\r\nINDEX 01 00:00:00\r\nTRACK 02 AUDIO\r\nTITLE Caf\xe9\r\nINDEX 01 00:02:00"))
	want := slices.DeleteFunc(contents(t, in), func(f string) bool {
		return slices.ContainsFunc(testlibrary.PassedOver, func(path string) bool { return strings.HasPrefix(f, path+" ") })
	})
	var before []string
	for round, source := range []string{in, ""} {
		node := nodetest.New(t, 1).Node(0)
		s := signUpAt(t, node.URL())
		out := t.TempDir()
		if source == "" {
			source = filepath.Join(filepath.Dir(in), "out")
		}
		s.ok("put", "--as", "/", source)
		c, err := Remote{}.signedIn(&s.env)
		if err != nil {
			t.Fatal(err)
		}
		if round == 0 {
			song, err := c.item(t.Context(), nil, one)
			if err != nil {
				t.Fatal(err)
			}
			var second httpapi.Media // a song within a larger file
			nodetest.Eventually(t, "an album in one file has its songs", func() error {
				second, err = c.item(t.Context(), nil, "02 Café.flac")
				return err
			})
			place := 0.25 // the songs last half a second
			_, renamed := c.Edit(t.Context(), song.ID, httpapi.MediaChange{Tags: map[string]*string{"title": new("One")}})
			best := httpapi.NewPlaylist{Name: "Best/of", Media: []string{song.ID, second.ID, song.ID}}
			_, listed := c.AddPlaylist(t.Context(), best)
			_, again := c.AddPlaylist(t.Context(), best)
			if err := errors.Join(renamed, listed, again, c.SetPosition(t.Context(), song.ID, httpapi.Progressed{Seconds: &place})); err != nil {
				t.Fatal(err)
			}
		}
		s.ok("get", "--all", "--dir", out)
		s.ok("get", "--all", "--dir", out) // goes on where it broke off, and here that is nowhere
		got := contents(t, out)
		if round == 1 {
			if !slices.Equal(got, before) {
				t.Errorf("out of the second mesh came\n%q, not\n%q", got, before)
			}
			return
		}
		before = slices.Clone(got)
		if list := got[slices.IndexFunc(got, func(f string) bool { return strings.HasPrefix(f, "Playlists/") })]; !strings.Contains(list,
			"#EXTVLCOPT:start-time=2.000\n../Live/live.wav\n") {
			t.Errorf("the playlist is %q", list)
		}
		extra := slices.DeleteFunc(got, func(f string) bool { return slices.Contains(want, f) })
		if len(extra) != 3 || len(before) != len(want)+3 || !strings.HasPrefix(extra[0], "Playlists/Best_of (2).m3u8 ") ||
			!strings.HasPrefix(extra[1], "Playlists/Best_of.m3u8 ") || !strings.HasPrefix(extra[2], "malla.json") {
			t.Errorf("beside what came in, there are %q", extra)
		}
		if err := os.Rename(out, filepath.Join(filepath.Dir(in), "out")); err != nil {
			t.Fatal(err)
		}
	}
}
