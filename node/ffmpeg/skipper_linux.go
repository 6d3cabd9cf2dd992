package ffmpeg

import (
	"os"

	"golang.org/x/sys/unix"
)

type fileReadahead struct{ file *os.File }

// stop makes the system read only what is asked for, from about an offset on. Only speed depends on it, so errors are ignored.
//
// The advice alone does not stop a readahead that has begun: each of its windows has a marked page, and reading that starts the
// next window. Pages that are requested in advance have no mark, so a stretch of them ends the chain.
func (r fileReadahead) stop(at int64) {
	const stretch, step = 8 << 20, 128 << 10 // one call requests at most one window
	_ = unix.Fadvise(int(r.file.Fd()), 0, 0, unix.FADV_RANDOM)
	for from := at; from < at+stretch; from += step {
		_ = unix.Fadvise(int(r.file.Fd()), from, step, unix.FADV_WILLNEED)
	}
}

func (r fileReadahead) allow() { _ = unix.Fadvise(int(r.file.Fd()), 0, 0, unix.FADV_NORMAL) }
