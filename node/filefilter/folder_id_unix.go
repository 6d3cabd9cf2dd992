//go:build !windows

package filefilter

import (
	"os"
	"syscall"
)

// FolderID returns a number that a folder keeps when it is renamed, or 0 if it does not exist. A later folder may get the number
// of a deleted one, and some disks make up new ones when they are connected.
func FolderID(dir string) uint64 {
	info, err := os.Stat(dir)
	if err != nil {
		return 0
	}
	return info.Sys().(*syscall.Stat_t).Ino
}
