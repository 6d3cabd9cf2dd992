package ffmpeg_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"malla/node/ffmpeg"
	"malla/node/nodetest/suite"
)

// cachedShare returns how much of a file is in the page cache.
func cachedShare(t *testing.T, f *os.File, size int) float64 {
	t.Helper()
	mapped, err := unix.Mmap(int(f.Fd()), 0, size, unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Munmap(mapped)
	pages := make([]byte, size/os.Getpagesize())
	if _, _, errno := unix.Syscall(unix.SYS_MINCORE, uintptr(unsafe.Pointer(&mapped[0])), uintptr(size), uintptr(unsafe.Pointer(&pages[0]))); errno != 0 {
		t.Fatal(errno)
	}
	return float64(bytes.Count(pages, []byte{1})) / float64(len(pages))
}

func TestSkipperFetchesLittleOfARemuxFromTheDisk(t *testing.T) {
	suite.Slow(t)
	const size = 1 << 30 // of a file with holes, which costs no writes
	f, err := os.Create(filepath.Join(t.TempDir(), "film"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := f.Truncate(size); err != nil {
		t.Fatal(err)
	}
	_, err = io.CopyN(io.Discard, f, 10<<20) // like FFmpeg's probe, this starts the system's readahead
	if cachedShare(t, f, size) == 0 {
		t.Skip("this file system does not cache holes")
	}
	opened, unopened := ffmpeg.OpenMultiFile(t.Context(), []string{f.Name()})
	if err := errors.Join(err, unopened); err != nil {
		t.Fatal(err)
	}
	defer opened.Close()

	walkRemux(t, opened.Skipper(t.Context()), size)
	if share := cachedShare(t, f, size); share > 0.5 {
		t.Errorf("got %.2f of the file fetched, want little more than its audio", share)
	}
}
