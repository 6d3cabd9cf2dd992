package disk

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
)

// What cannot be read on a disk that works is a bad sector: the chunk is moved
// away. On one that does not, all chunks may come back with it. What is wrong only
// once was no fault of the chunk.
func TestQuarantineNeedsTwoBadReads(t *testing.T) {
	fails := func(err error) func(int, []byte) error { return func(int, []byte) error { return err } }
	for _, row := range []struct {
		name   string
		broken bool // nothing can be written
		read   func(call int, data []byte) error
		want   error
		leaves bool // the chunk at its place
	}{
		{"a bad sector", false, fails(syscall.EIO), blobs.ErrCorrupt, false},
		{"wrong bytes", false, func(_ int, data []byte) error { data[0] ^= 1; return nil }, blobs.ErrCorrupt, false},
		{"a disk that is gone", true, fails(syscall.EIO), blobs.ErrBroken, true},
		{"a process without memory", false, fails(syscall.ENOMEM), syscall.ENOMEM, true},
		{"one read that fails", false, func(call int, _ []byte) error {
			if call == 1 {
				return syscall.EIO
			}
			return nil
		}, nil, true},
		{"a bit that flips in memory once", false, func(call int, data []byte) error {
			if call == 1 {
				data[0] ^= 1
			}
			return nil
		}, nil, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			s, disk := openMoody(t)
			ref := put(t, s, blobstest.Bytes(1000, 1))
			s.verified.forget(ref)
			if row.broken {
				disk.set(syscall.EIO)
			}
			calls := 0
			s.read = func(f *os.File, p []byte, off int64) (int, error) {
				n, err := f.ReadAt(p, off)
				if n == 0 {
					return n, err
				}
				calls++
				if fault := row.read(calls, p); fault != nil {
					return 0, &os.PathError{Op: "read", Path: f.Name(), Err: fault}
				}
				return n, err
			}
			c, err := s.Open(t.Context(), ref)
			if !errors.Is(err, row.want) || row.want != blobs.ErrCorrupt && errors.Is(err, blobs.ErrCorrupt) {
				t.Errorf("open = %v, want %v", err, row.want)
			}
			if err == nil {
				c.Close()
			}
			if _, err := os.Stat(s.path(ref)); (err == nil) != row.leaves {
				t.Errorf("the chunk at its place: %v", err)
			}
			if n := len(filesIn(t, s.quarantineDir())); (n == 0) != row.leaves {
				t.Errorf("%d files in quarantine", n)
			}
			// One bad sector must not take the whole disk out of use: only
			// a disk that takes nothing is broken.
			if _, cause := s.Broken(); (cause != nil) != row.broken {
				t.Errorf("the disk is broken by %v", cause)
			}
		})
	}
}

func TestQuarantineReturnsAnIntactChunk(t *testing.T) {
	data := blobstest.Bytes(300_000, 1)
	ref := blobs.RefOf(data)
	for _, row := range []struct {
		name string
		then func(t *testing.T, s *Store) *Store // after it was moved there
		want bool                                // whether it comes back
	}{
		{"not at once", func(_ *testing.T, s *Store) *Store { return s }, false},
		{"an hour later", func(_ *testing.T, s *Store) *Store {
			for ref, one := range s.quarantined.all {
				s.quarantined.all[ref] = quarantinedFile{one.name, time.Now().Add(-recheckAfter)}
			}
			return s
		}, true},
		{"after a restart", func(t *testing.T, s *Store) *Store { return openStore(t, Config{Dir: s.dir}) }, true},
		{"not when it is damaged", func(t *testing.T, s *Store) *Store {
			path := filesIn(t, s.quarantineDir())[0]
			if err := errors.Join(os.Chmod(path, 0o600), os.Truncate(path, 1000)); err != nil {
				t.Fatal(err)
			}
			return openStore(t, Config{Dir: s.dir})
		}, false},
		{"not after it was deleted", func(t *testing.T, s *Store) *Store {
			s = openStore(t, Config{Dir: s.dir})
			if err := s.Delete(t.Context(), ref); err != nil {
				t.Fatal(err)
			}
			return s
		}, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := openStore(t, Config{})
			put(t, s, data)
			s.verified.forget(ref)
			s.read = func(*os.File, []byte, int64) (int, error) { return 0, syscall.EIO }
			if _, err := s.Open(t.Context(), ref); !errors.Is(err, blobs.ErrCorrupt) {
				t.Fatalf("open = %v, want ErrCorrupt", err)
			}
			s.read = (*os.File).ReadAt
			s = row.then(t, s)
			var all sync.WaitGroup
			for range 4 { // who asks meanwhile waits for it
				all.Go(func() {
					c, err := s.Open(t.Context(), ref)
					if !row.want {
						if !errors.Is(err, blobs.ErrNotFound) {
							t.Errorf("open = %v, want ErrNotFound", err)
						}
						return
					}
					if err != nil {
						t.Error(err)
						return
					}
					defer c.Close()
					if got, err := io.ReadAll(c); err != nil || !bytes.Equal(got, data) {
						t.Errorf("read %d bytes, %v", len(got), err)
					}
				})
			}
			all.Wait()
			if left := filesIn(t, filepath.Join(s.dir, "quarantine")); (len(left) == 0) != row.want {
				t.Errorf("in quarantine: %v", left)
			}
		})
	}
}
