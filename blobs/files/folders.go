package files

import (
	"errors"
	"io/fs"
	"path/filepath"
	"syscall"
)

// SyncTree makes a new folder with all its files survive a power cut. For many files, it flushes the whole file system
// where it can: a hard disk takes minutes to flush thousands one by one.
func SyncTree(dir string) error {
	const many = 200
	var paths []string
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		paths = append(paths, path)
		return err
	})
	if err != nil {
		return err
	}
	if len(paths) >= many {
		if err := syncFileSystem(dir); !errors.Is(err, errors.ErrUnsupported) {
			return err
		}
	}

	for _, path := range paths {
		f, err := OpenWritten(path)
		if err != nil { // Windows cannot open a folder for writing
			f, err = Open(path)
		}
		if err != nil {
			return err
		}
		err = Sync(f)
		f.Close()
		if err != nil && !errors.Is(err, errors.ErrUnsupported) && !errors.Is(err, syscall.EINVAL) { // some shares cannot flush folders
			return err
		}
	}
	return nil
}
