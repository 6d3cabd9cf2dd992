package files

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// Exchange swaps the names of two files or folders in one step. Not every file system can.
func Exchange(one, other string) error {
	return unix.Renameat2(unix.AT_FDCWD, one, unix.AT_FDCWD, other, unix.RENAME_EXCHANGE)
}

// syncFileSystem writes all that is cached for the file system of dir.
func syncFileSystem(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(unix.Syncfs(int(d.Fd())), d.Close())
}
