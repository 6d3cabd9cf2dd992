package localfiles

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/dustin/go-humanize"

	"malla/blobs"
	"malla/blobs/files"
	"malla/cluster/state"
)

// Has reports whether ref is a source.
func (f *Files) Has(source blobs.Ref) bool {
	_, ok := f.record(source)
	return ok
}

// ResultFolder returns a new folder on the disk of a source's destination, and a function that removes it. The folder is
// "" if FFmpeg could not work there, as on a phone, where files can only be written from start to end.
func (f *Files) ResultFolder(source blobs.Ref) (dir string, remove func()) {
	r, ok := f.record(source)
	if !ok || os.MkdirAll(filepath.Dir(r.beside()), 0o777) != nil || os.MkdirAll(r.beside(), 0o700) != nil {
		return "", func() {}
	}
	made, err := os.MkdirTemp(r.beside(), "task-")
	remove = func() {
		os.RemoveAll(made)
		os.Remove(r.beside()) // if it is empty
	}
	if err != nil || !canRewrite(filepath.Join(made, "trial")) {
		remove()
		return "", func() {}
	}
	return made, remove
}

// canRewrite reports whether a new file can be opened again, read, and changed in the middle.
func canRewrite(path string) bool {
	defer os.Remove(path)
	if os.WriteFile(path, []byte("abc"), 0o600) != nil {
		return false
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return false
	}
	_, unwritten := file.WriteAt([]byte("-"), 1)
	_, unread := file.ReadAt(make([]byte, 3), 0)
	return errors.Join(unwritten, unread, file.Close()) == nil
}

// CheckSpace returns an error if the disks lack space for a result of at least that many bytes, and for its parts.
func (f *Files) CheckSpace(source blobs.Ref, result, parts int64) error {
	r, _ := f.record(source)
	to := filepath.Dir(string(r.Destination))
	if free, known := freeSpace(to); known && free < result {
		return state.Errorf(state.Full, "the result needs at least %s of free space in %s, which has %s: free some, or choose another destination",
			humanize.Bytes(uint64(result)), files.ReadableName(to), humanize.Bytes(uint64(free)))
	}
	if free, known := freeSpace(f.cfg.Dir); known && free < parts {
		return state.Errorf(state.Full, "the segments need at least %s of free space in your cache directory, which has %s: free some, or set XDG_CACHE_HOME",
			humanize.Bytes(uint64(parts)), humanize.Bytes(uint64(free)))
	}
	return nil
}

// freeSpace returns the free bytes for a folder that need not exist yet. Some network drives report no size.
func freeSpace(dir string) (bytes int64, known bool) {
	for ; ; dir = filepath.Dir(dir) {
		if free, total, err := files.Disk(dir); err == nil || dir == filepath.Dir(dir) {
			return int64(free), err == nil && total > 0
		}
	}
}
