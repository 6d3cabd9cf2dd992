package inplace

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
)

// made writes a file of so many bytes, of which each chunk is another one.
func made(t *testing.T, name string, size int) (path string, data []byte) {
	t.Helper()
	data = make([]byte, size)
	for i := range data {
		data[i] = byte(i/blobs.ChunkSize + i%251)
	}
	path = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path, data
}

type version struct {
	stamp       Stamp
	provisional blobs.Ref
	manifest    *blobs.Manifest
}

func (v version) Timestamps() Stamp      { return v.stamp }
func (v version) Provisional() blobs.Ref { return v.provisional }
func (v version) Manifest() (blobs.Manifest, error) {
	if v.manifest == nil {
		return blobs.Manifest{}, blobs.ErrProvisional
	}
	return *v.manifest, nil
}

func keep(t *testing.T, s *Store, path string) blobs.Manifest {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	m, as, err := Read(t.Context(), f, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	s.Keep(path, version{stamp: as, manifest: &m}, &m, time.Time{})
	return m
}

func read(t *testing.T, s *Store, ref blobs.Ref) ([]byte, error) {
	t.Helper()
	c, err := s.Open(t.Context(), ref)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return io.ReadAll(c)
}

func TestChunksLieInFiles(t *testing.T) {
	s := New(none)
	path, data := made(t, "film", 2*blobs.ChunkSize+5)
	m := keep(t, s, path)
	if whole := blobs.RefOf(data); m.SHA256 != whole || len(m.Chunks) != 3 {
		t.Fatalf("it is %s in %d chunks, want m.SHA256 %v and 3 Chunks", m.SHA256, len(m.Chunks), whole)
	}
	for i, ref := range m.Chunks {
		got, err := read(t, s, ref)
		if from := i * blobs.ChunkSize; err != nil || !bytes.Equal(got, data[from:from+int(m.ChunkLen(i))]) {
			t.Errorf("chunk %d: %d bytes, %v", i, len(got), err)
		}
	}
	if list, err := read(t, s, m.Blob().Ref); err != nil || !bytes.Equal(list, m.Encode()) {
		t.Errorf("the manifest: %v", err)
	}
	again := filepath.Join(t.TempDir(), "copy")
	if err := os.WriteFile(again, data, 0o600); err != nil {
		t.Fatal(err)
	}
	keep(t, s, again)
	s.Drop(path)
	if _, err := read(t, s, m.Chunks[1]); err != nil {
		t.Errorf("the copy has it, too: %v", err)
	}
	s.Drop(again)
	if _, err := read(t, s, m.Chunks[1]); !errors.Is(err, blobs.ErrNotFound) || s.index.len > 0 {
		t.Errorf("of no file there is %v, and %d chunks, want %v and s.index.len 0", err, s.index.len, blobs.ErrNotFound)
	}
}

// No byte is given of a file that is not the one that was read.
func TestFilesThatChange(t *testing.T) {
	told := make(chan string, 10)
	s := New(none)
	s.Changed = func(path string) { told <- path }
	path, data := made(t, "song", 1000)
	m := keep(t, s, path)
	c, err := s.Open(t.Context(), m.Chunks[0])
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	data[500]++
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	if n, err := c.Read(make([]byte, 10)); n > 0 || err == nil {
		t.Errorf("an open chunk gives %d bytes of a file that changed, %v, want n 0 and an error", n, err)
	}
	if _, err := read(t, s, m.Chunks[0]); !errors.Is(err, blobs.ErrNotFound) || <-told != path {
		t.Errorf("of a file that changed there is %v", err)
	}
	// Some programs keep the time, and the size.
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	s.Keep(path, version{stamp: StampOf(info), manifest: &m}, &m, time.Time{})
	if _, err := read(t, s, m.Chunks[0]); !errors.Is(err, blobs.ErrNotFound) {
		t.Errorf("of one that changed behind its time there is %v, want %v", err, blobs.ErrNotFound)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if _, err := read(t, s, m.Chunks[0]); !errors.Is(err, blobs.ErrUnavailable) {
		t.Errorf("of one that is gone there is %v, want %v", err, blobs.ErrUnavailable)
	}
}

func TestCacheIsReadAfterTheFiles(t *testing.T) {
	s, cache := New(none), new(blobstest.Memory)
	path, data := made(t, "song", 1000)
	m := keep(t, s, path)
	both := s.Overlay(cache)
	if _, err := both.Open(t.Context(), m.Chunks[0]); err != nil {
		t.Error(err)
	}
	if err := both.Put(t.Context(), m.Chunks[0], bytes.NewReader(data)); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Remove(path), os.WriteFile(path, []byte("other"), 0o600), os.Chtimes(path, time.Time{}, time.Now())); err != nil {
		t.Fatal(err)
	}
	if _, err := both.Open(t.Context(), m.Chunks[0]); err != nil {
		t.Errorf("the cache has it: %v", err)
	}
	if _, err := both.Open(t.Context(), blobs.RefOf([]byte("nothing"))); !errors.Is(err, blobs.ErrNotFound) {
		t.Errorf("of what nobody has there is %v, want %v", err, blobs.ErrNotFound)
	}
}

func none(string) bool { return false }

// Who may write to a folder can put a link to any file into it, also after the node has read it.
func TestPrivateFilesAreNotServed(t *testing.T) {
	told := make(chan string, 10)
	own, data := made(t, "secret", 1000)
	dir := t.TempDir()
	s := New(func(at string) bool { return at == own })
	s.Changed = func(path string) { told <- path }
	folder, file := filepath.Join(dir, "folder"), filepath.Join(dir, "song")
	info, err := os.Stat(own)
	if err := errors.Join(err, os.Symlink(filepath.Dir(own), folder), os.Symlink(own, file)); err != nil {
		t.Skip("no links here: ", err)
	}
	m := blobs.Manifest{Size: 1000, SHA256: blobs.RefOf(data), Chunks: []blobs.Ref{blobs.RefOf(data)}}
	for _, path := range []string{file, filepath.Join(folder, "secret"), own} {
		s.Keep(path, version{stamp: StampOf(info), manifest: &m}, &m, time.Time{})
		if _, err := read(t, s, m.Chunks[0]); !errors.Is(err, ErrPrivate) || <-told != path {
			t.Errorf("%s is read: %v", path, err)
		}
		if at, ok := s.ServedPath(m.Blob().Ref); ok {
			t.Errorf("a program may read %s at %s, want no path", path, at)
		}
		s.Drop(path)
	}

	// Links to other files work, and lead programs to the file itself: a link may change.
	plain, data := made(t, "plain", 500)
	if err := errors.Join(os.Remove(file), os.Symlink(plain, file)); err != nil {
		t.Fatal(err)
	}
	m = keep(t, s, file)
	if got, err := read(t, s, m.Chunks[0]); err != nil || !bytes.Equal(got, data) {
		t.Errorf("a link reads %d bytes, %v", len(got), err)
	}
	if to, ok := s.ServedPath(m.Blob().Ref); !ok || to == file {
		t.Errorf("a program reads %s, %t, want to other than %q", to, ok, file)
	}
}

func TestUnhashedFileSurvivesAHardLinkButNoEdit(t *testing.T) {
	path, data := made(t, "a", 10)
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	s, v := New(none), version{stamp: StampOf(info), provisional: blobs.Provisional([]byte("a"), 10).Ref}
	v.stamp.Changed = v.stamp.Changed.Add(-time.Second) // the clock of files is coarse
	s.Keep(path, v, nil, time.Time{})
	if _, err := read(t, s, v.provisional); err == nil {
		t.Error("a file with another change time is served")
	}
	if err := os.Link(path, path+"-seeded"); err != nil {
		t.Fatal(err)
	}
	if got, err := read(t, s, v.provisional); err != nil || !bytes.Equal(got, data) {
		t.Errorf("got %v and %v, want %v", got, err, data)
	}
}

func TestUnhashedFileSurvivesAHardLinkDuringARead(t *testing.T) {
	var all sync.WaitGroup
	for i := range 64 {
		path, _ := made(t, "a", 10)
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		s, v := New(none), version{stamp: StampOf(info), provisional: blobs.Provisional([]byte("a"), 10).Ref}
		s.Keep(path, v, nil, time.Time{})
		c, err := s.Open(t.Context(), v.provisional)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		var linked atomic.Bool
		reading := make(chan struct{})
		all.Go(func() {
			for n := 0; !linked.Load(); n++ {
				if n == 100 {
					close(reading)
				}
				if _, err := c.ReadAt(make([]byte, 1), 0); err != nil {
					t.Errorf("file %d: %v", i, err)
				}
			}
		})
		<-reading
		err = os.Link(path, path+"-seeded")
		if linked.Store(true); err != nil {
			t.Fatal(err)
		}
	}
	all.Wait()
}
