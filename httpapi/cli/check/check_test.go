package check

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/checked"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// songs returns a song of four seconds, and its first half.
func songs(t *testing.T) (whole, cut []byte) {
	whole = mediatest.Read(t, ffmpegtest.Make(t, "noise.flac", "-f", "lavfi", "-i", "anoisesrc=r=44100:d=4:seed=1"))
	return whole, whole[:len(whole)*6/10]
}

func folderWith(t *testing.T, files map[string][]byte) string {
	dir := t.TempDir()
	for name, data := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// run returns what the command prints, and its exit code.
func run(t *testing.T, opts Options) (stdout, stderr string, code int) {
	var out, said bytes.Buffer
	opts.Output.Stdout, opts.Output.Stderr = &out, &said
	code = exit.Report(&said, Run(t.Context(), opts))
	return out.String(), said.String(), code
}

// runJSON returns the lines of --json by the name of the file, and the totals.
func runJSON(t *testing.T, opts Options) (lines map[string]fileLine, all totals) {
	t.Helper()
	opts.Output = console.Output{JSON: true}
	out, said, _ := run(t, opts)
	lines = map[string]fileLine{}
	for text := range strings.Lines(out) {
		var line fileLine
		if json.Unmarshal([]byte(text), &line) == nil && line.Path != "" {
			lines[filepath.Base(line.Path)] = line
		} else if err := json.Unmarshal([]byte(text), &all); err != nil {
			t.Fatalf("got %q and %q: %v", text, said, err)
		}
	}
	return lines, all
}

func TestCheckListsDamagedFilesAndRemembersThem(t *testing.T) {
	suite.Slow(t)
	whole, cut := songs(t)
	dir := folderWith(t, map[string][]byte{
		"100% whole.flac": whole, "a/cut.flac": cut, "text.mkv": []byte("no film"), "empty.mp4": nil,
		"cover.jpg": []byte("no media"), ".malla-originals/old.flac": cut,
	})
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	opts := Options{Paths: []string{dir, filepath.Join(dir, "a")}, StateDir: t.TempDir()}

	for _, when := range []string{"first", "without FFmpeg"} {
		out, said, code := run(t, opts)
		wanted := []string{"cut.flac: truncated: ends at 0:02, 1.", "text.mkv: unreadable: The file is not", "empty.mp4: unreadable", "1 intact, 3 damaged"}
		for _, want := range wanted {
			if !strings.Contains(out+said, want) || code != exit.Failed || strings.Count(out, "\n") != 3 {
				t.Errorf("%s: got code %d and\n%s%s\nwant code 1 and three files, with %q", when, code, out, said, want)
			}
		}
		t.Setenv("PATH", "")
	}

	if _, all := runJSON(t, opts); all != (totals{Files: 4, Intact: 1, Damaged: 3, Remembered: 3, Complete: true}) {
		t.Errorf("got the totals %+v, want 4 files, of which 3 are damaged and 3 remembered", all)
	}
	opts.Paths = []string{filepath.Join(dir, "100% whole.flac")}
	if _, said, code := run(t, opts); code != exit.Done {
		t.Errorf("an intact file: got code %d and %q, want 0", code, said)
	}
	opts.Again = true
	if _, said, _ := run(t, opts); !strings.Contains(said, "install FFmpeg") {
		t.Errorf("again: got %q, want it to need FFmpeg", said)
	}

	repaired := filepath.Join(dir, "a", "cut.flac")
	if err := os.WriteFile(repaired, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	if got, ok := checked.Find(opts.StateDir, repaired); ok {
		t.Errorf("a changed file: got %+v, want no result", got)
	}
}

func TestCheckRefusesPathsWithoutMedia(t *testing.T) {
	dir := t.TempDir()
	for path, want := range map[string]int{dir: exit.Failed, filepath.Join(dir, "missing"): exit.BadUsage} {
		if _, said, code := run(t, Options{Paths: []string{path}}); code != want {
			t.Errorf("%s: got code %d and %q, want %d", path, code, said, want)
		}
	}
}

func TestCheckUsesTheNodeThatServesAFile(t *testing.T) {
	suite.Slow(t)
	whole, cut := songs(t)
	served := folderWith(t, map[string][]byte{"whole.flac": whole, "cut.flac": cut})
	holed := bytes.Clone(whole)
	clear(holed[len(holed)/3 : len(holed)/2])
	copies := folderWith(t, map[string][]byte{"whole.flac": holed})
	original, err := os.Stat(filepath.Join(served, "whole.flac"))
	if err != nil || os.Chtimes(filepath.Join(copies, "whole.flac"), original.ModTime(), original.ModTime()) != nil {
		t.Fatal("cannot give the copy the time of its original: ", err)
	}
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	ffmpegtest.Installed(t)
	t.Setenv("PATH", "") // so that only the nodes can decode

	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2)
		admin, nas := m.Node(0).Admin(), m.Node(1).Name()
		if _, err := admin.AddSource(t.Context(), api.NewSource{Dir: served, Node: nas}); err != nil {
			t.Fatal(err)
		}
		var found []api.ServedFile
		sizes := []int64{int64(len(whole)), int64(len(cut))}
		nodetest.Eventually(t, "the songs are served", func() (err error) {
			if found, err = admin.FindServedFiles(t.Context(), sizes); len(found) != 2 {
				return fmt.Errorf("got %v, %v", found, err)
			}
			return nil
		})

		lines, _ := runJSON(t, Options{Paths: []string{served}, Mesh: admin})
		for name, want := range map[string]api.CheckStatus{"whole.flac": api.FileIntact, "cut.flac": api.FileTruncated} {
			if got := lines[name]; got.Status != want || got.Node != nas {
				t.Errorf("got %+v, want %s on %s", got, want, nas)
			}
		}

		lines, _ = runJSON(t, Options{Paths: []string{copies}, Mesh: admin})
		left, err := admin.TempFiles(t.Context())
		if got := lines["whole.flac"]; got.Status != api.FileDamaged || len(left) > 0 || err != nil {
			t.Errorf("a damaged copy: got %+v, the temporary files %v and %v; want it damaged, and none left", got, left, err)
		}

		other := m.Node(0).User("ana")
		listed, _ := other.FindServedFiles(t.Context(), sizes)
		if _, err := other.CheckFile(t.Context(), api.CheckRequest{InputFile: found[0].ID}, nil); len(listed) > 0 || api.StatusOf(err) != http.StatusNotFound {
			t.Errorf("another user: got %v and %v, want no files and 404", listed, err)
		}
	})
}
