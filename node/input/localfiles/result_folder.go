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

// Space is what a conversion takes on the disks, in bytes.
type Space struct {
	Result int64 // at the destination
	Cache  int64
	Both   int64 // if they are on one disk
}

// CheckSpace returns an error if the disks lack that much space.
func (f *Files) CheckSpace(source blobs.Ref, least Space) error {
	r, _ := f.record(source)
	dir := filepath.Dir(string(r.Destination))
	to, cache, size := diskOf(dir), diskOf(f.cfg.Dir), func(n int64) string { return humanize.Bytes(uint64(n)) }
	switch {
	case to.lacks(least.Result):
		return state.Errorf(state.Full, "the result needs at least %s of free space in %s, which has %s: free some, or choose another destination",
			size(least.Result), files.ReadableName(dir), size(to.free))
	case to.isSame(cache) && to.lacks(least.Both):
		return state.Errorf(state.Full, "the result and its parts need at least %s of free space on the disk of %s, which has %s: "+
			"free some, or set XDG_CACHE_HOME to another disk", size(least.Both), files.ReadableName(dir), size(to.free))
	case cache.lacks(least.Cache):
		return state.Errorf(state.Full, "the conversion needs at least %s of free space in your cache directory, which has %s: free some, or set XDG_CACHE_HOME",
			size(least.Cache), size(cache.free))
	}
	return nil
}

// A disk has the bytes of a file system. Some network drives report none.
type disk struct{ free, total int64 }

// diskOf returns the disk of a folder that need not exist yet.
func diskOf(dir string) disk {
	for ; ; dir = filepath.Dir(dir) {
		if free, total, err := files.Disk(dir); err == nil || dir == filepath.Dir(dir) {
			return disk{int64(free), int64(total)}
		}
	}
}

func (d disk) lacks(bytes int64) bool { return d.total > 0 && d.free < bytes }

// isSame compares sizes instead of devices, because the volumes of one pool share their free space too.
func (d disk) isSame(other disk) bool {
	const meanwhile = 1 << 20 // bytes that others may write
	return d.total == other.total && max(d.free-other.free, other.free-d.free) < meanwhile
}
