package originals

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// ErrGone means that an original is not kept any more, or that its replacement did not take place.
var ErrGone = errors.New("its original is no longer kept")

// FindResult returns the path of the result, also if it was renamed within its folder, or "" if it is not there unchanged.
func (k Kept) FindResult() string {
	if k.Result.IsAt(k.ResultPath()) {
		return k.ResultPath()
	}
	entries, _ := os.ReadDir(k.Dir)
	for _, e := range entries {
		path := filepath.Join(k.Dir, e.Name())
		if filepath.Ext(path) == filepath.Ext(k.ResultPath()) && k.Result.IsAt(path) {
			return path
		}
	}
	return ""
}

// Undo puts the original back, deletes the result, and returns the original's path. It follows a result that was renamed.
// It overwrites no other file.
func (k Kept) Undo() (path string, err error) { return disk{}.undo(k) }

func (d disk) undo(k Kept) (path string, err error) {
	_ = k.readRecord() // it may have a later result by now
	unlock, err := d.claimKept(k)
	if err != nil {
		return "", err
	}
	result, path := k.FindResult(), k.OriginalPath()
	if result != "" && !k.Original.IsAt(k.Path()) { // the result may be the only whole film
		_ = d.finish(k, unlock)
		return "", ErrOtherFile
	}
	defer func() { _ = d.rollBackAndFinish(k, unlock) }() // otherwise the next run cleans up

	if result != "" && result != k.ResultPath() {
		path = strings.TrimSuffix(result, filepath.Ext(result)) + filepath.Ext(path)
	}
	put := func(from string) error { return d.renameNew(from, path) }
	if result == path {
		info, err := os.Lstat(result)
		if err != nil || !k.Result.IsAt(result) {
			return "", ErrChanged
		}
		put = func(from string) error { return d.swap(from, Source{result, info}) }
	}

	err = put(k.Path())
	if errors.Is(err, syscall.EXDEV) {
		if err = d.copyFile(k.Path(), k.stagedCopy(), k.staged()); err == nil {
			err = put(k.staged())
		}
	}
	if err != nil {
		return "", err
	}
	return path, d.removeAfterUndo(k, result, path)
}

// removeAfterUndo removes the result, and the kept file if the restored one is a copy.
func (d disk) removeAfterUndo(k Kept, result, restored string) error {
	if err := d.syncDirs(k.Dir); err != nil {
		return err
	}
	if result != "" && k.Result.IsAt(result) {
		if err := d.remove(result); err != nil {
			return err
		}
	}
	if areEqual(k.Path(), restored) {
		return d.remove(k.Path())
	}
	return nil
}

// claimKept claims a replacement that has its original.
func (d disk) claimKept(k Kept) (unlock func(), err error) {
	unlock, err = d.claim(k)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrGone
	}
	if err != nil {
		return nil, err
	}
	if info, failed := os.Lstat(k.Path()); failed != nil || !info.Mode().IsRegular() || k.Result.IsAt(k.Path()) {
		_ = d.finish(k, unlock) // otherwise the next run cleans up
		return nil, ErrGone
	}
	return unlock, nil
}

// Delete deletes the original, whatever [Record.Until] says. It fails with [ErrNoResult] or [ErrOtherFile] if that might lose a file.
func (k Kept) Delete() error { return disk{}.delete(k, Kept.checkSpare) }

// Discard is like [Kept.Delete], also if the original is the last copy.
func (k Kept) Discard() error { return disk{}.delete(k, func(Kept) error { return nil }) }

// checkSpare returns an error unless the kept file is the original, and the film that has come of it is intact. It reads all of that.
func (k Kept) checkSpare() error {
	if !k.Original.IsAt(k.Path()) {
		return ErrOtherFile
	}
	all, _, _ := List(k.Dir)
	last, result := k.follow(all)
	if result == "" {
		return ErrNoResult
	}
	sum, err := checksumOf(result)
	if err == nil && sum != last.Checksum {
		return ErrNoResult
	}
	return err
}

// follow returns the last of the replacements that began with k, and the path of its result, or "" if that is not in the folder.
func (k Kept) follow(all []Kept) (last Kept, result string) {
	for range len(all) + 1 {
		if result = k.FindResult(); result != "" {
			break
		}
		i := slices.IndexFunc(all, func(later Kept) bool { return later.Original.hasContentOf(k.Result) })
		if i < 0 {
			break
		}
		k = all[i]
	}
	return k, result
}

func (k Kept) hasSuccessor(all []Kept) bool {
	_, result := k.follow(all)
	return result != ""
}

func (d disk) delete(k Kept, check func(Kept) error) error {
	_ = k.readRecord() // it may have a later result by now
	if exists(k.Path()) {
		if err := check(k); err != nil { // before the claim, which would change the folder in every run
			return err
		}
	}
	unlock, err := d.claimKept(k)
	if err != nil {
		return err
	}
	return errors.Join(d.remove(k.Path()), d.finish(k, unlock))
}
