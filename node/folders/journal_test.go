package folders

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
)

func TestJournalGrowsByOneLineForANewFile(t *testing.T) {
	r, _, _ := reading(t, 50, state.Source{})
	before, _ := os.ReadFile(r.file)
	lay(t, r.at("new.txt"), "new")
	looks(t, r)
	after, _ := os.ReadFile(r.file)
	if added, ok := bytes.CutPrefix(after, before); !ok || bytes.Count(added, []byte("\n")) != 1 {
		t.Errorf("got %d bytes after %d, want one more line", len(after), len(before))
	}
}

func TestJournalKeepsChunkListsOnDisk(t *testing.T) {
	r, _, _ := reading(t, 0, state.Source{})
	lay(t, r.at("film.iso"), strings.Repeat("x", blobs.ChunkSize)+"end")
	looks(t, r)
	check := func(when string, r *scanner) {
		t.Helper()
		got, err := served(t, r, blobs.Blob{SHA256: blobs.RefOf([]byte("end"))})
		if got != "end" || r.cache.Files["film.iso"].list != nil {
			t.Errorf("%s: got %q, %v, want the last chunk from a list on disk", when, got, err)
		}
	}
	check("after a restart", restart(r))
	for range 1100 {
		r.cache.write("gone", nil)
	}
	if err := r.save(); err != nil || r.cache.lines != 1 {
		t.Fatalf("got %d lines, %v, want them rewritten", r.cache.lines, err)
	}
	check("after a rewrite", r)
}

func TestJournalSurvivesBeingCutAnywhere(t *testing.T) {
	r, _, _ := reading(t, 3, state.Source{})
	whole, _ := os.ReadFile(r.file)
	for end := 0; end < len(whole); end += 37 {
		if err := os.WriteFile(r.file, whole[:end], 0o600); err != nil {
			t.Fatal(err)
		}
		cut := restart(r)
		if got, want := len(cut.cache.Files), max(0, bytes.Count(whole[:end], []byte("\n"))-1); got != want {
			t.Fatalf("cut at %d: got %d entries, want %d", end, got, want)
		}
		looks(t, cut)
		if got := len(restart(r).cache.Files); got != 3 {
			t.Fatalf("cut at %d: got %d entries after a scan, want 3", end, got)
		}
	}
}

func TestJournalTakesOverTheCacheOfFormatLevel8(t *testing.T) {
	r, _, _ := reading(t, 1, state.Source{})
	k := r.cache.Files["0/0.txt"]
	m, _ := k.Manifest()
	old, _ := json.Marshal(map[string]any{"dir": r.source.Dir, "files": map[string]any{
		"0/0.txt": map[string]any{"size": k.Size, "written": k.Written, "changed": k.Changed, "manifest": m.Encode(), "refused": "why"},
	}})
	if err := errors.Join(os.Remove(r.file), os.WriteFile(r.cache.wholePath(), old, 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, when := range []string{"first", "second"} {
		got := restart(r).cache.Files["0/0.txt"]
		if got == nil || got.blob != k.blob || !got.Same(k.Stamp) || got.Refused != "why" {
			t.Errorf("got %+v at the %s start, want %+v", got, when, k)
		}
	}
	if _, err := os.Stat(r.cache.wholePath()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v for the old file, want it removed", err)
	}
}

func FuzzJournalYieldsOnlyUsableEntries(f *testing.F) {
	m := blobs.Manifest{Size: blobs.ChunkSize + 1, Chunks: make([]blobs.Ref, 2)}
	stamp := inplace.Stamp{Size: m.Size, Written: time.Unix(1, 0)}
	f.Add(fmt.Sprintf("%s%s%s", line{Dir: "/nas"}.encode(), encode("a", hashedEntry(stamp, m)), encode("b", &cacheEntry{blob: blobs.Provisional(nil, 0)})))
	f.Fuzz(func(t *testing.T, text string) {
		j := &journal{path: filepath.Join(t.TempDir(), "s"+journalExt)}
		if err := os.WriteFile(j.path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		err := j.read(func(in string, k *cacheEntry, m *blobs.Manifest) {
			if k == nil || m == nil {
				return
			}
			if got, err := k.Manifest(); err != nil || got.Size != m.Size {
				t.Errorf("%q: got %v, %v, want %v", in, got, err, m)
			}
		})
		if err != nil {
			t.Error(err)
		}
	})
}
