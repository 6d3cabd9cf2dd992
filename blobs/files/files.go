// Package files provides file operations that behave the same on Unix and Windows, for files that
// must survive a power cut or that are renamed and removed while open. On Unix, most of them just
// call package [os].
package files

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// SyncDir makes the entries of a directory survive a power cut.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(Sync(d), d.Close())
}

// Replace atomically and durably replaces a small file. Only its owner can read the new one.
func Replace(path string, content []byte) error {
	dir := filepath.Dir(path)
	tmp, err := os.CreateTemp(dir, ".tmp-*")
	if err != nil {
		return err
	}
	defer os.Remove(tmp.Name()) // no effect after the rename
	_, err = tmp.Write(content)
	if err = errors.Join(err, tmp.Sync(), tmp.Close()); err != nil {
		return err
	}
	if err := Rename(tmp.Name(), path); err != nil {
		return err
	}
	return SyncDir(dir)
}

// IsDiskFull reports whether err means that the disk is full or a disk quota is exceeded.
func IsDiskFull(err error) bool { return isOneOf(noRoom, err) }

// IsDiskFailure reports whether err means that the disk is read-only, broken or disconnected.
func IsDiskFailure(err error) bool { return isOneOf(fails, err) }

// IsResourceShortage reports whether err means that file descriptors or memory have run out, or that another
// program has locked the file. Such errors say nothing about the disk.
func IsResourceShortage(err error) bool { return isOneOf(short, err) }

func isOneOf(all []syscall.Errno, err error) bool {
	var sys syscall.Errno
	return errors.As(err, &sys) && slices.Contains(all, sys)
}
