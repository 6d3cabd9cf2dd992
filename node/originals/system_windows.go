package originals

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

func linksOf(path string, _ fs.FileInfo) int {
	f, err := os.Open(path)
	if err != nil {
		return 1
	}
	defer f.Close()
	var info syscall.ByHandleFileInformation
	if syscall.GetFileInformationByHandle(syscall.Handle(f.Fd()), &info) != nil {
		return 1
	}
	return int(info.NumberOfLinks)
}

func deviceOf(path string, _ fs.FileInfo) string { return filepath.VolumeName(path) }

// New files inherit their permissions from their folder.

func ownerOf(fs.FileInfo) (uid, gid int)  { return 0, 0 }
func copyOwner(*os.File, fs.FileInfo)     {}
func openFolder(string) (*os.File, error) { return nil, errors.ErrUnsupported }
