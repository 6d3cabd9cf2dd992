package originals

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

func linksOf(path string, _ fs.FileInfo) int { return int(detailsOf(path).NumberOfLinks) }

func idOf(path string, _ fs.FileInfo) uint64 {
	details := detailsOf(path)
	return uint64(details.FileIndexHigh)<<32 | uint64(details.FileIndexLow)
}

// detailsOf returns zeros if the file cannot be opened.
func detailsOf(path string) (details syscall.ByHandleFileInformation) {
	if f, err := os.Open(path); err == nil {
		_ = syscall.GetFileInformationByHandle(syscall.Handle(f.Fd()), &details)
		f.Close()
	}
	return details
}

func deviceOf(path string, _ fs.FileInfo) string { return filepath.VolumeName(path) }

// New files inherit their permissions from their folder.

func ownerOf(fs.FileInfo) (uid, gid int)  { return 0, 0 }
func copyOwner(*os.File, fs.FileInfo)     {}
func openFolder(string) (*os.File, error) { return nil, errors.ErrUnsupported }
