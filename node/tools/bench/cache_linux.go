package main

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropFromCache makes the next read of a file go to the disk.
func dropFromCache(path string) {
	if f, err := os.Open(path); err == nil {
		_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // the bytes from the disk show if that fails
		f.Close()
	}
}
