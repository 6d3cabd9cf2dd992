package originals

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"malla/blobs/files"
)

// A disk makes all changes to files, so that tests can stop or fail each of them.
type disk struct {
	around func(op string, paths []string, do func() error) error // may be nil
}

func (d disk) do(op string, do func() error, paths ...string) error {
	if d.around == nil {
		return do()
	}
	return d.around(op, paths, do)
}

func (d disk) link(from, to string) error {
	return d.do("link", func() error { return os.Link(from, to) }, from, to)
}

func (d disk) rename(from, to string) error {
	return d.do("rename", func() error { return files.Rename(from, to) }, from, to)
}

// remove removes a file or an empty folder, if it exists.
func (d disk) remove(path string) error {
	err := d.do("remove", func() error { return os.Remove(path) }, path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// isUnsupported reports whether a file system lacks an operation.
func isUnsupported(err error) bool {
	return errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL)
}

// syncDirs makes the names in folders durable, where the file system can.
func (d disk) syncDirs(dirs ...string) error {
	for _, dir := range dirs {
		if err := d.do("sync", func() error { return files.SyncDir(dir) }, dir); err != nil && !isUnsupported(err) {
			return err
		}
	}
	return nil
}

// mkdir makes a folder with the owner and the permissions of its parent, so that the same people can undo and clean up.
func (d disk) mkdir(dir string) error {
	parent, err := os.Stat(filepath.Dir(dir))
	if err != nil {
		return err
	}
	return d.do("mkdir", func() error {
		if err := os.Mkdir(dir, parent.Mode().Perm()|0o700); err != nil {
			return err
		}
		if f, err := openFolder(dir); err == nil {
			shareLike(f, parent, fs.ModePerm|fs.ModeSetgid|fs.ModeSticky)
			f.Close()
		}
		return nil
	}, dir)
}

// shareLike gives a new file the owner and some permissions of a folder, as far as that is allowed.
func shareLike(f *os.File, folder fs.FileInfo, bits fs.FileMode) {
	copyOwner(f, folder)
	_ = f.Chmod((folder.Mode() | 0o700) & bits)
}

// create writes a new file, and makes its content durable. It calls finish before that.
func (d disk) create(path string, content io.Reader, finish func(*os.File)) error {
	return d.do("create", func() error {
		f, err := files.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(f, content)
		finish(f)
		return errors.Join(err, syncFile(f), f.Close())
	}, path)
}

// createShared is like create, for a small file that belongs to its folder.
func (d disk) createShared(path string, content io.Reader) error {
	folder, err := os.Stat(filepath.Dir(path))
	if err != nil {
		return err
	}
	return d.create(path, content, func(f *os.File) { shareLike(f, folder, 0o666) })
}

func syncFile(f *os.File) error {
	if err := files.Sync(f); err != nil && !isUnsupported(err) {
		return err
	}
	return nil
}

// copyFile copies a file with its attributes. The copy has the name temp until it is complete.
func (d disk) copyFile(from, temp, to string) error {
	f, err := openRegular(from)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}

	source := Source{from, info}
	if err := d.create(temp, f, source.giveAttributes); err != nil {
		return err
	}
	if err := d.do("attributes", func() error { return source.giveDate(temp) }, temp); err != nil {
		return err
	}
	if copied, err := os.Lstat(temp); err != nil || copied.Size() != info.Size() {
		return errors.Join(ErrChanged, err)
	}
	return d.rename(temp, to)
}

// renameNew renames a file, unless the new name exists. After a crash, the file may have both names.
func (d disk) renameNew(from, to string) error {
	err := d.do("rename new", func() error { return renameExclusive(from, to) }, from, to)
	if isUnsupported(err) {
		if err = d.link(from, to); err == nil {
			return d.remove(from)
		}
		if isAbsent(to) {
			return d.rename(from, to)
		}
	}
	if errors.Is(err, fs.ErrExist) || (err != nil && exists(to) && exists(from)) {
		return ErrNameTaken
	}
	return err
}

// swap renames a file over the one at a path, which must still be old. Where the system can exchange two files, that is checked
// afterwards, so that even a file that arrives in the last instant survives.
func (d disk) swap(from string, old Source) error {
	check := func() error {
		now, err := os.Lstat(old.Path)
		if errors.Is(err, fs.ErrNotExist) || (err == nil && !old.isUntouched(now)) {
			return ErrChanged
		}
		return err
	}
	exchange := func() error {
		return d.do("exchange", func() error { return files.Exchange(from, old.Path) }, from, old.Path)
	}
	if err := check(); err != nil {
		return err
	}

	err := exchange()
	if isUnsupported(err) {
		if err := check(); err != nil {
			return err
		}
		return d.rename(from, old.Path)
	}
	if err != nil {
		return err
	}
	displaced, err := os.Lstat(from)
	if err != nil {
		return err
	}
	if !old.LooksLike(displaced) {
		return errors.Join(ErrChanged, exchange())
	}
	return nil
}
