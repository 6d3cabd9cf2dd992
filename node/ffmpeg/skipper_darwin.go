package ffmpeg

import (
	"os"

	"golang.org/x/sys/unix"
)

type fileReadahead struct{ file *os.File }

// stop makes the system read only what is asked for. Only speed depends on it, so errors are ignored.
func (r fileReadahead) stop(_ int64) { _, _ = unix.FcntlInt(r.file.Fd(), unix.F_RDAHEAD, 0) }

func (r fileReadahead) allow() { _, _ = unix.FcntlInt(r.file.Fd(), unix.F_RDAHEAD, 1) }
