package ffmpeg

import (
	"os"

	"golang.org/x/sys/unix"
)

// stopReadahead makes the system read only what is asked for. Only speed depends on it, so errors are ignored.
func stopReadahead(f *os.File, _ int64) { _, _ = unix.FcntlInt(f.Fd(), unix.F_RDAHEAD, 0) }

func allowReadahead(f *os.File) { _, _ = unix.FcntlInt(f.Fd(), unix.F_RDAHEAD, 1) }
