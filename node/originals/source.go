package originals

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/djherbis/times"

	"malla/blobs/files"
)

// A Source is a file as it was at one moment. Take it before anything reads the file for its result.
type Source struct {
	Path string
	Info fs.FileInfo
}

// Look returns the file at a path, or why it must not be replaced.
func Look(path string) (Source, error) {
	info, err := os.Lstat(path)
	switch {
	case err != nil:
		return Source{}, err
	case !info.Mode().IsRegular():
		return Source{}, ErrNotRegular
	case linksOf(path, info) > 1:
		return Source{}, ErrHardLinks
	}
	os.SameFile(info, info) // Windows reads the file's identity only now
	return Source{path, info}, nil
}

// Check returns an error unless the file is as it was, and no program of this machine is known to write it.
func (s Source) Check() error {
	now, err := Look(s.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, ErrNotRegular):
		return ErrChanged
	case err != nil:
		return err
	case !s.isUntouched(now.Info):
		return ErrChanged
	case isOpenForWriting(s.Path):
		return ErrBeingWritten
	}
	return nil
}

// isSame reports whether a file is the source, and has its size and its date. Links and renames change neither.
func (s Source) isSame(now fs.FileInfo) bool { return os.SameFile(s.Info, now) && s.LooksLike(now) }

// LooksLike reports whether a file has the size and the date of the source.
func (s Source) LooksLike(now fs.FileInfo) bool {
	return now.Size() == s.Info.Size() && now.ModTime().Equal(s.Info.ModTime())
}

// isUntouched is like isSame, and also notices a program that has put the date back.
func (s Source) isUntouched(now fs.FileInfo) bool {
	before, after := times.Get(s.Info), times.Get(now)
	return s.isSame(now) && (!before.HasChangeTime() || before.ChangeTime().Equal(after.ChangeTime()))
}

// IsOnSameDisk reports whether two looks at a path have found it on one file system.
func IsOnSameDisk(path string, before, now fs.FileInfo) bool {
	return deviceOf(path, before) == deviceOf(path, now)
}

// FreeSpace returns the bytes that a replacement may take on the disk of a file. It leaves some for other programs.
func FreeSpace(path string) (bytes int64, known bool) {
	const reserve = 1 << 30
	free, total, err := files.Disk(filepath.Dir(path))
	return max(0, int64(free)-min(reserve, int64(total)/100)), err == nil && total > 0
}
