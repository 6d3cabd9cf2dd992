package files

import (
	"os"

	"golang.org/x/sys/unix"
)

// PunchHole gives n bytes of a writable file back to the disk, which then read as zeros. Both numbers must be multiples of 64 KiB.
func PunchHole(f *os.File, at, n int64) error {
	// fpunchhole_t has the layout of the start of fstore_t: two unused words, the offset and the length.
	return unix.FcntlFstore(f.Fd(), unix.F_PUNCHHOLE, &unix.Fstore_t{Offset: at, Length: n})
}
