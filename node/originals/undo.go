package originals

import (
	"cmp"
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
		if filepath.Ext(path) != filepath.Ext(k.ResultPath()) || !k.Result.IsAt(path) {
			continue
		}
		all, _, _ := List(k.Dir)
		hasOwnOriginal := slices.ContainsFunc(all, func(other Kept) bool { return other.ResultPath() == path && other.Result.hasContentOf(k.Result) })
		if info, err := e.Info(); err == nil && idOf(path, info) == k.Result.FileID && !hasOwnOriginal {
			return path
		}
	}
	return ""
}

// FindFilm is like [Kept.FindResult], and follows later replacements of the result. all is from [List].
func (k Kept) FindFilm(all []Kept) string {
	_, result := k.follow(all)
	return result
}

func withExtensionOf(path, other string) string {
	return strings.TrimSuffix(path, filepath.Ext(path)) + filepath.Ext(other)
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
	finish := d.finish
	defer func() { _ = finish(k, unlock) }() // otherwise the next run cleans up
	if result != "" {                        // it may be the only whole film
		if intact, err := k.Original.isIntactAt(k.Path()); !intact {
			return "", cmp.Or(err, ErrOtherFile)
		}
	}

	if result != "" && result != k.ResultPath() {
		path = withExtensionOf(result, path)
	}
	put := func(from string) error { return d.renameNew(from, path) }
	if result == path {
		info, err := os.Lstat(result)
		if err != nil || !k.Result.IsAt(result) {
			return "", ErrChanged
		}
		put = func(from string) error { return d.swap(from, Source{result, info}) }
	}

	isBack := areEqual(k.Path(), path) // the user has copied it
	if isBack || isAbsent(path) {
		finish = d.rollBackAndFinish
	}
	if !isBack {
		err = put(k.Path())
	}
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
func (k Kept) Discard() error {
	return disk{}.delete(k, func(Kept) (Source, error) { return Source{}, nil })
}

// checkSpare returns the film that has come of the original, or an error unless it is intact. It reads all of that film.
func (k Kept) checkSpare() (film Source, err error) {
	if !k.Original.IsAt(k.Path()) {
		return film, ErrOtherFile
	}
	all, _, _ := List(k.Dir)
	last, result := k.follow(all)
	if film.Info, err = os.Lstat(result); err != nil {
		return film, ErrNoResult
	}
	film.Path = result
	if intact, err := last.Result.isIntactAt(result); !intact {
		return film, cmp.Or(err, ErrNoResult)
	}
	return film, nil
}

// follow returns the last of the replacements that began with k, and the path of its result, or "" if that is not in the folder.
func (k Kept) follow(all []Kept) (last Kept, result string) {
	for range len(all) + 1 {
		if result = k.FindResult(); result != "" {
			break
		}
		i := slices.IndexFunc(all, func(later Kept) bool { return later.Original.isSameFile(k.Result) })
		if i < 0 {
			break
		}
		k = all[i]
	}
	return k, result
}

// delete deletes the original if check allows it, and the film that check returns is still there. That film may be zero.
func (d disk) delete(k Kept, check func(Kept) (Source, error)) error {
	_ = k.readRecord() // it may have a later result by now
	if !exists(k.Path()) {
		return cmp.Or(d.recover(k.Dir), ErrGone)
	}
	film, err := check(k) // before the claim, which would change the folder in every run
	if err != nil {
		return err
	}
	unlock, err := d.claimKept(k)
	if err != nil {
		return err
	}
	if now, gone := os.Lstat(film.Path); film.Path != "" && (gone != nil || !film.isSame(now)) {
		return errors.Join(ErrNoResult, d.finish(k, unlock))
	}
	return errors.Join(d.remove(k.Path()), d.finish(k, unlock))
}
