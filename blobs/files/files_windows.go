package files

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/windows"

	"malla/blobs/retry"
)

var (
	noRoom = []syscall.Errno{windows.ERROR_DISK_FULL, windows.ERROR_HANDLE_DISK_FULL, windows.ERROR_DISK_QUOTA_EXCEEDED}
	fails  = []syscall.Errno{
		windows.ERROR_WRITE_PROTECT, windows.ERROR_NOT_READY, windows.ERROR_CRC, windows.ERROR_SECTOR_NOT_FOUND,
		windows.ERROR_WRITE_FAULT, windows.ERROR_READ_FAULT, windows.ERROR_GEN_FAILURE, windows.ERROR_IO_DEVICE,
		windows.ERROR_NO_SUCH_DEVICE, windows.ERROR_DEVICE_NOT_CONNECTED, windows.ERROR_FILE_CORRUPT, windows.ERROR_DISK_CORRUPT,
	}
	short = []syscall.Errno{
		windows.ERROR_TOO_MANY_OPEN_FILES, windows.ERROR_NOT_ENOUGH_MEMORY, windows.ERROR_OUTOFMEMORY, windows.ERROR_NO_SYSTEM_RESOURCES,
		windows.ERROR_SHARING_VIOLATION, windows.ERROR_LOCK_VIOLATION,
	}
)

// Open opens a file for reading and allows others to rename and remove it meanwhile. [os.Open] does
// not allow that, but opening through an [os.Root] does.
func Open(path string) (*os.File, error) { return OpenFile(path, os.O_RDONLY, 0) }

// OpenFile is [os.OpenFile] for a file that others may move and remove meanwhile.
func OpenFile(path string, flag int, mode fs.FileMode) (*os.File, error) {
	root, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return root.OpenFile(filepath.Base(path), flag, mode)
}

// OpenWritten opens a previously written file in order to [Sync] and [Rename] it. Windows flushes
// only files that are open for writing.
func OpenWritten(path string) (*os.File, error) { return OpenFile(path, os.O_RDWR, 0) }

// CreateTemp is [os.CreateTemp] for a file that may be moved while it is open.
func CreateTemp(dir, pattern string) (*os.File, error) {
	before, after, _ := strings.Cut(pattern, "*")
	return OpenFile(filepath.Join(dir, before+rand.Text()+after), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
}

// Rename is like [os.Rename], but works while one of the files is open, and the new name survives a
// power cut. It retries briefly, because virus scanners lock each new file for a moment.
func Rename(from, to string) error {
	err := rename(from, to)
	for failures := 1; failures <= 10 && (errors.Is(err, windows.ERROR_ACCESS_DENIED) || errors.Is(err, windows.ERROR_SHARING_VIOLATION)); failures++ {
		time.Sleep(retry.Backoff{First: time.Millisecond, Max: time.Second}.After(failures))
		err = rename(from, to)
	}
	if errors.Is(err, windows.ERROR_NOT_SAME_DEVICE) {
		return fmt.Errorf("%w: %w", syscall.EXDEV, err)
	}
	if err != nil {
		return err
	}
	// Windows flushes the name with the file, not with its directory.
	if f, err := OpenWritten(to); err == nil { // otherwise it is a directory
		return errors.Join(f.Sync(), f.Close())
	}
	return nil
}

// rename replaces even an open file, if the file system supports that.
func rename(from, to string) error {
	dir := filepath.Dir(from)
	inside, err := filepath.Rel(dir, to)
	for err == nil && !filepath.IsLocal(inside) {
		dir = filepath.Dir(dir)
		inside, err = filepath.Rel(dir, to)
	}
	if err != nil {
		return os.Rename(from, to)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	old, err := filepath.Rel(dir, from)
	if err != nil {
		return err
	}
	if err := root.Rename(old, inside); err == nil || errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Rename(from, to) // a parent directory may be a link to another disk
}

// Sync is [os.File.Sync], but does nothing for directories and files opened read-only, which
// Windows cannot flush. See [Rename] for making names durable.
func Sync(f *os.File) error {
	if err := f.Sync(); !errors.Is(err, windows.ERROR_ACCESS_DENIED) {
		return err
	}
	return nil
}

// Lock takes the same exclusive file lock as bbolt, without waiting. Closing the file releases it.
// Windows locks byte ranges, and bbolt locks the last possible byte.
func Lock(f *os.File) error {
	last := &windows.Overlapped{Offset: math.MaxUint32, OffsetHigh: math.MaxUint32}
	return windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, last)
}

// Unlock prepares a locked file for closing. It does nothing: on Windows, child processes do not get the file.
func Unlock(*os.File) error { return nil }

// Writable always returns nil: on Windows only a write can find out.
func Writable(string) error { return nil }

// Seal does nothing, because Windows cannot replace a read-only file.
func Seal(*os.File) error { return nil }
