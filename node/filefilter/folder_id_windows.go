package filefilter

import (
	"os"
	"syscall"
)

// FolderID returns a number that a folder keeps when it is renamed, or 0 if it does not exist. It is the time of its creation.
func FolderID(dir string) uint64 {
	info, err := os.Stat(dir)
	if err != nil {
		return 0
	}
	return uint64(info.Sys().(*syscall.Win32FileAttributeData).CreationTime.Nanoseconds())
}
