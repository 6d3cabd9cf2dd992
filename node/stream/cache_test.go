package stream

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"malla/blobs"
)

// aShelf opens a shelf of so many bytes on a disk of which so many are left.
func aShelf(t *testing.T, dir string, limit int64, left *int64, recipe int) *diskCache {
	t.Helper()
	s := &diskCache{dir: dir, limit: limit, left: func() int64 { return *left }, log: slog.New(slog.DiscardHandler)}
	if err := openCache(s, recipe); err != nil {
		t.Fatal(err)
	}
	return s
}

// on is which clips of a film are on the shelf with the bytes that they had.
func on(t *testing.T, s *diskCache, clips int) string {
	t.Helper()
	there := ""
	for n := range clips {
		body := s.open(clipKey(n))
		if body == nil {
			continue
		}
		got, err := io.ReadAll(body)
		if err != nil || !bytes.Equal(got, clipOfBytes(n)) || body.Size() != int64(len(got)) {
			t.Errorf("clip %d has %d bytes that are others, %v", n, len(got), err)
		}
		body.Close()
		there += fmt.Sprint(n)
	}
	return there
}

func clipKey(n int) string { return keyOf(blobs.RefOf([]byte("film")), fmt.Sprintf("v720/%d.m4s", n)) }

func clipOfBytes(n int) []byte { return bytes.Repeat([]byte{byte(n)}, 100) }

func put(t *testing.T, s *diskCache, clips ...int) {
	t.Helper()
	for _, n := range clips {
		if err := s.put(clipKey(n), clipOfBytes(n)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestCacheIsBounded(t *testing.T) {
	left, dir := int64(1e6), t.TempDir()
	s := aShelf(t, dir, 300, &left, 1)
	put(t, s, 0, 1, 2)
	s.open(clipKey(0)).Close()
	put(t, s, 3, 3)
	if got := on(t, s, 5); got != "023" || s.bytes() != 300 {
		t.Errorf("there are %q of %d bytes: want those that were used last", got, s.bytes())
	}
	if err := s.put(clipKey(4), make([]byte, 301)); err != nil || on(t, s, 4) != "023" {
		t.Errorf("what is larger than the shelf: %v", err)
	}
	open := s.open(clipKey(0))
	defer open.Close()
	left = -100 // others have filled the disk, into its reserve
	s.evict()
	if got := on(t, s, 4); len(got) != 1 {
		t.Errorf("on a full disk there are %q, want length 1", got)
	}
	if got, err := io.ReadAll(open); err != nil || len(got) != 100 {
		t.Errorf("what is being read has %d bytes, %v, want length 100", len(got), err)
	}
	files, err := os.ReadDir(filepath.Join(dir, "1"))
	if err != nil || len(files) != 1 {
		t.Errorf("%d files are left, %v, want length 1", len(files), err)
	}
}

func TestCacheFallsBackToMemory(t *testing.T) {
	left := int64(1e6)
	s := aShelf(t, t.TempDir(), -1, &left, 1)
	put(t, s, 0, 1, 1)
	if got := on(t, s, 3); got != "01" || !s.has(clipKey(1)) || s.bytes() != 0 {
		t.Errorf("there are %q, and %d bytes on the disk", got, s.bytes())
	}
	if err, want := s.put(clipKey(2), make([]byte, maxMemoryBytes-100)), "1"; err != nil || on(t, s, 2) != want {
		t.Errorf("beside one that fills the memory there are %q, %v, want %q", on(t, s, 2), err, want)
	}
}

func TestCacheAfterACrash(t *testing.T) {
	left, dir := int64(1e6), t.TempDir()
	s := aShelf(t, dir, 1000, &left, 1)
	put(t, s, 0, 1, 2, 3)
	files, err := filepath.Glob(filepath.Join(dir, "1", "*"))
	if err != nil || len(files) != 4 {
		t.Fatal(files, err)
	}
	if err := os.WriteFile(filepath.Join(dir, "1", "new-123"), []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	for i, file := range files { // after a power cut: one is empty, of another the end is missing
		if i < 2 {
			if err := os.Truncate(file, int64(50*i)); err != nil {
				t.Fatal(err)
			}
		}
	}
	s = aShelf(t, dir, 1000, &left, 1)
	if got := on(t, s, 4); len(got) != 2 || s.bytes() != 200 {
		t.Errorf("there are %q of %d bytes, want 2 of 200 bytes", got, s.bytes())
	}
	if files, err := os.ReadDir(filepath.Join(dir, "1")); err != nil || len(files) != 2 {
		t.Errorf("%d files are left, %v, want length 2", len(files), err)
	}
	if s = aShelf(t, dir, 1000, &left, 2); on(t, s, 4) != "" {
		t.Error("parts of another recipe are there")
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
		t.Errorf("of another recipe %d folders are left, %v, want length 1", len(files), err)
	}
}
