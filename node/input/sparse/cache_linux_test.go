package sparse

import (
	"bytes"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"malla/node/media"
)

// What was filled may be on the disk alone when it is read. The kernel then reads
// ahead, far into the hole behind it.
func TestReadingAheadIsNotGoingThere(t *testing.T) {
	const size, filled = 64 << 20, 8 << 20
	src := bytes.NewReader(make([]byte, size))
	f, err := Create(filepath.Join(t.TempDir(), "part"), size)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := f.Fill(rangesOf(src), media.Span{To: filled}); err != nil {
		t.Fatal(err)
	}
	if err := f.file.Sync(); err != nil {
		t.Fatal(err)
	}
	if err := unix.Fadvise(int(f.file.Fd()), 0, 0, unix.FADV_DONTNEED); err != nil {
		t.Fatal(err)
	}
	read(t, f.Name(), 0, filled+32<<10)
	t.Logf("the device reads %d bytes ahead, here %v", readahead(f.file), f.Missed())
	if f.Sought() {
		t.Errorf("reading on counts as reading %v", f.Missed())
	}
}
