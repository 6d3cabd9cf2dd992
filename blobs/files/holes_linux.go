package files

import (
	"os"

	"golang.org/x/sys/unix"
)

// PunchHole gives n bytes of a writable file back to the disk, which then read as zeros. Both numbers must be multiples of 64 KiB.
func PunchHole(f *os.File, at, n int64) error {
	return unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, at, n)
}
