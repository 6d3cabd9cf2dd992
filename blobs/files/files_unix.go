//go:build !windows

package files

import (
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

var (
	noRoom = []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT}
	fails  = []syscall.Errno{syscall.EROFS, syscall.EIO, syscall.ENXIO, syscall.ENODEV, syscall.ESTALE}
	short  = []syscall.Errno{syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM}
)

// Open is [os.Open].
func Open(path string) (*os.File, error) { return os.Open(path) }

// OpenFile is [os.OpenFile].
func OpenFile(path string, flag int, mode fs.FileMode) (*os.File, error) {
	return os.OpenFile(path, flag, mode)
}

// OpenWritten opens a previously written file in order to [Sync] and [Rename] it.
func OpenWritten(path string) (*os.File, error) { return os.Open(path) }

// CreateTemp is [os.CreateTemp].
func CreateTemp(dir, pattern string) (*os.File, error) { return os.CreateTemp(dir, pattern) }

// Rename is [os.Rename].
func Rename(from, to string) error { return os.Rename(from, to) }

// Sync is [os.File.Sync].
func Sync(f *os.File) error { return f.Sync() }

// Lock takes the same exclusive file lock as bbolt, without waiting. Call [Unlock] before closing the file.
func Lock(f *os.File) error { return unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) }

// Unlock releases the lock on a file that is about to be closed. Closing alone is not enough: a child
// process that is just starting has a copy of the file, and would keep the lock for a moment.
func Unlock(f *os.File) error { return unix.Flock(int(f.Fd()), unix.LOCK_UN) }

// Writable returns an error if dir is not writable. It does not write anything.
func Writable(dir string) error { return unix.Access(dir, unix.W_OK) }

// Seal makes the file read-only.
func Seal(f *os.File) error { return f.Chmod(0o400) }
