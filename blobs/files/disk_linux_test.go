package files

import (
	"testing"

	"golang.org/x/sys/unix"
)

// TestRoomIsCountedInFragments, of which a block may have many.
func TestRoomIsCountedInFragments(t *testing.T) {
	st := unix.Statfs_t{Bsize: 1 << 20, Frsize: 4096, Blocks: 1000, Bavail: 100}
	if free, total := room(&st); free != 409600 || total != 4096000 {
		t.Errorf("%d of %d bytes, want free 409600 and total 4096000", free, total)
	}
	st.Frsize = 0
	if free, _ := room(&st); free != 100<<20 {
		t.Errorf("where it is not told: %d bytes, want %v", free, 100<<20)
	}
	if free, total, err := Disk(t.TempDir()); err != nil || free == 0 || total < free {
		t.Errorf("%d of %d bytes, %v", free, total, err)
	}
}
