package originals

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"malla/blobs/files"
)

// A replacement has a claim file while somebody changes it. That file is locked, and has the name of their computer. If it is
// left behind, the change was interrupted.

const claimName = "in-progress"

// claimLifetime is for how long the claim of another computer counts. Its lock may not show here.
const claimLifetime = 10 * time.Minute

func (k Kept) claimFile() string { return filepath.Join(k.folder(), claimName) }

// IsClaimed reports whether somebody is changing the replacement, or was interrupted in that.
func (k Kept) IsClaimed() bool { return exists(k.claimFile()) }

// claim returns [ErrBusy] if somebody else works on a replacement. Otherwise, call unlock.
func (d disk) claim(k Kept) (unlock func(), err error) {
	path := k.claimFile()
	var f *os.File
	unlock = func() {
		if f != nil {
			_ = files.Unlock(f) // closing does it too, a moment later
			f.Close()
		}
	}
	err = d.do("claim", func() error {
		if f, err = openClaim(path); err != nil {
			return err
		}
		return takeClaim(f, path)
	}, path)
	if err != nil {
		unlock()
	}
	return unlock, err
}

func openClaim(path string) (*os.File, error) {
	f, err := files.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return files.OpenFile(path, os.O_RDWR, 0)
	}
	if folder, failed := os.Stat(filepath.Dir(path)); err == nil && failed == nil {
		shareLike(f, folder, 0o666)
	}
	return f, err
}

func takeClaim(f *os.File, path string) error {
	unlocked := files.Lock(f)
	if errors.Is(unlocked, syscall.EWOULDBLOCK) || files.IsResourceShortage(unlocked) {
		return ErrBusy
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if named, err := os.Lstat(path); err != nil || !os.SameFile(info, named) || linksOf(path, named) > 1 { // its owner has just finished
		return ErrBusy
	}

	owner, err := io.ReadAll(io.LimitReader(f, 1024))
	if err != nil {
		return err
	}
	host, _ := os.Hostname()
	isOver := len(owner) == 0 || time.Since(info.ModTime()) > claimLifetime
	lockShowsOwner := unlocked == nil && string(owner) == host+"\n"
	if !isOver && !lockShowsOwner {
		return ErrBusy
	}
	if err := f.Truncate(0); err != nil {
		return err
	}
	_, _ = f.WriteAt([]byte(host+"\n"), 0) // undoing and deleting must work on a full disk
	return nil
}
