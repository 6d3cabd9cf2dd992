package originals

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
)

// Recover cleans up after the changes in dir that were interrupted. It leaves those alone that somebody is still making.
func Recover(dir string) error { return disk{}.recover(dir) }

func (d disk) recover(dir string) error {
	ids, err := idsIn(dir)
	failures := []error{err}
	for _, id := range ids {
		k := Kept{Dir: dir, id: id}
		finish := d.rollBackAndFinish
		if isAbsent(k.claimFile()) {
			if k.hasOtherFiles() {
				continue
			}
			finish = d.finish // nothing was interrupted: somebody has taken the original
		}
		unlock, err := d.claim(k)
		if err == nil {
			_ = k.readRecord() // without one, no file is touched
			err = finish(k, unlock)
		}
		if !errors.Is(err, ErrBusy) && exists(k.folder()) {
			failures = append(failures, err)
		}
	}
	if len(ids) == 0 && err == nil {
		d.removeRoot(dir)
	}
	return errors.Join(failures...)
}

// rollBackAndFinish is like finish after replacing or undoing. If the film has both names, it first removes the result.
func (d disk) rollBackAndFinish(k Kept, unlock func()) error {
	if k.Original.Name != k.Result.Name && k.Original.IsAt(k.OriginalPath()) && k.hasPlacedResult() {
		if err := d.removeSpare(k, k.ResultPath()); err != nil {
			unlock()
			return err
		}
	}
	return d.finish(k, unlock)
}

// finish ends a claim. It removes what the files on the disk show to be spare, whatever was done and however far it got.
func (d disk) finish(k Kept, unlock func()) error {
	var err error
	if k.Original.Name != "" {
		err = d.removeSpares(k)
	}
	if err == nil && !k.hasOtherFiles() {
		err = d.remove(filepath.Join(k.folder(), recordName))
	}
	if err == nil {
		err = d.remove(k.claimFile())
	}
	unlock()
	if err != nil || k.hasOtherFiles() {
		return err
	}
	return d.removeFolders(k)
}

func (d disk) removeSpares(k Kept) error {
	spares := []string{filepath.Join(k.folder(), copyName), k.stagedCopy()}
	isRestored := k.Original.IsAt(k.OriginalPath())
	hasOriginal := isRestored || k.Original.IsAt(k.Path())

	// An exchange leaves the file that it has displaced.
	wasDropped := k.Until.Equal(k.Replaced) && k.Result.IsAt(k.ResultPath())
	if k.Result.IsAt(k.staged()) || ((hasOriginal || wasDropped) && k.Original.IsAt(k.staged())) {
		spares = append(spares, k.staged())
	}
	if k.Result.IsAt(k.Path()) || areEqual(k.Path(), k.OriginalPath()) {
		spares = append(spares, k.Path())
	}

	for _, path := range spares {
		if err := d.removeSpare(k, path); err != nil {
			return err
		}
	}
	if isAbsent(k.Path()) && !isRestored {
		return d.passOn(k)
	}
	return nil
}

func (d disk) removeSpare(k Kept, path string) error {
	if isAbsent(path) {
		return nil
	}
	if err := d.syncDirs(k.Dir); err != nil { // what makes it spare must outlast its removal
		return err
	}
	return d.remove(path)
}

// passOn is called before a replacement without an original is forgotten. If that original was the result of an earlier one, the
// earlier one gets the later result.
func (d disk) passOn(later Kept) error {
	all, _, _ := List(later.Dir)
	for _, k := range all {
		if k.id == later.id || !k.Result.isSameFile(later.Original) || k.FindResult() != "" || later.FindFilm(all) == "" {
			continue
		}
		unlock, err := d.claim(k)
		if err != nil {
			return err
		}
		next, temp := k.Record, filepath.Join(k.folder(), copyName)
		next.Result = later.Result
		next.Result.Name = Name(withExtensionOf(string(k.Result.Name), string(later.Result.Name))) // so that a rename still shows
		if err = cmp.Or(d.remove(temp), d.createShared(temp, next.text())); err == nil {
			err = d.rename(temp, filepath.Join(k.folder(), recordName))
		}
		if err := errors.Join(err, d.finish(k, unlock)); err != nil {
			return err
		}
	}
	return nil
}

// hasPlacedResult reports whether the result has its name. Another command may have given that to an equal result.
func (k Kept) hasPlacedResult() bool {
	staged, err := os.Lstat(k.staged())
	placed, _ := os.Lstat(k.ResultPath())
	hasLeft := err != nil || staged.Size() != k.Result.Size || os.SameFile(staged, placed)
	return hasLeft && k.Result.IsAt(k.ResultPath())
}

// areEqual reports whether two files are known to have the same bytes.
func areEqual(one, other string) bool {
	a, errA := os.Lstat(one)
	b, errB := os.Lstat(other)
	if errA != nil || errB != nil || a.Size() != b.Size() {
		return false
	}
	if os.SameFile(a, b) && linksOf(one, a) > 1 {
		return true
	}

	first, err := openRegular(one)
	if err != nil {
		return false
	}
	defer first.Close()
	second, err := openRegular(other)
	if err != nil {
		return false
	}
	defer second.Close()
	step := min(a.Size(), 1<<20)
	x, y := make([]byte, step), make([]byte, step)
	for left := a.Size(); left > 0; left -= step {
		n := min(left, step)
		_, errA = io.ReadFull(first, x[:n])
		_, errB = io.ReadFull(second, y[:n])
		if errA != nil || errB != nil || !bytes.Equal(x[:n], y[:n]) {
			return false
		}
	}
	return true
}

// removeFolders removes the folder of a replacement if it is empty, and [Folder] if that was the last.
func (d disk) removeFolders(k Kept) error {
	err := d.remove(k.folder())
	d.removeRoot(k.Dir)
	return err
}

func (d disk) removeRoot(dir string) {
	root := filepath.Join(dir, Folder)
	if info, err := os.Lstat(root); err != nil || !info.IsDir() {
		return
	}
	entries, err := os.ReadDir(root)
	if err != nil {
		return
	}
	for _, e := range entries {
		if _, isMarker := markers[e.Name()]; !isMarker {
			return
		}
	}

	for _, e := range entries {
		_ = d.remove(filepath.Join(root, e.Name())) // then the folder stays too
	}
	if d.remove(root) != nil { // another replacement has begun
		_ = d.writeMarkers(root)
	}
}
