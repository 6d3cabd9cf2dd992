package spill

import (
	"bytes"
	"io"
	"os"
	"runtime"
	"testing"
)

func full(b byte) []byte { return bytes.Repeat([]byte{b}, BlockSize) }

func keep(t *testing.T, a *File, text []byte) io.ReaderAt {
	t.Helper()
	b, err := a.Keep(text)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestRoomIsUsedAgain once nobody can read what was there, and not before.
func TestRoomIsUsedAgain(t *testing.T) {
	dir := t.TempDir()
	a, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("a killed process would leave %v, want none", left)
	}
	stays := keep(t, a, full('a'))
	for range 3 {
		keep(t, a, full('b'))
	}
	for free := 0; free < 3; {
		runtime.GC()
		a.mu.Lock()
		free = len(a.free)
		a.mu.Unlock()
	}
	for range 3 {
		keep(t, a, full('c'))
	}
	if a.end != 4*BlockSize {
		t.Errorf("the file has %d bytes, want room for 4 blocks", a.end)
	}
	text := make([]byte, 10)
	if _, err := stays.ReadAt(text, BlockSize-10); err != nil || !bytes.Equal(text, full('a')[:10]) {
		t.Errorf("%q came back (%v)", text, err)
	}
}

func TestTooLongABlockIsRefused(t *testing.T) {
	a, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	if _, err := a.Keep(make([]byte, BlockSize+1)); err == nil || a.end != 0 {
		t.Errorf("it was taken: the file has %d bytes", a.end)
	}
}
