package files

import (
	"errors"

	"golang.org/x/sys/unix"
)

// Exchange swaps the names of two files or folders in one step. Not every file system can.
func Exchange(one, other string) error { return unix.RenamexNp(one, other, unix.RENAME_SWAP) }

// syncFileSystem hands all cached data to the drives, and then empties the cache of the one that has dir.
func syncFileSystem(dir string) error { return errors.Join(unix.Sync(), SyncDir(dir)) }
