// Package originals replaces a file where it lies, keeps its original for a while, and puts that back.
//
// Each replacement has a folder in [Folder], beside the file. That folder has the original under its own name, and a record.
// So it moves with the file's folder, and any computer can use it.
//
// # Invariants
//
//   - A whole file is at the path at every instant. If the name changes, both names have one for a moment.
//   - The original is durable in its new place before it leaves the old one.
//   - Only files that a record describes are deleted, and an original only while its result is in the folder, unchanged.
//   - After an error or a crash, the files on the disk decide what is cleaned up. A share may do what it reports as failed.
//
// # Concurrency
//
// Any number of processes and computers may work in one folder. Whoever changes a replacement has claimed it (claim.go).
package originals

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Folder is the name of the hidden folders with originals.
const Folder = ".malla-originals"

// DefaultKeep is how long an original usually stays.
const DefaultKeep = 7 * 24 * time.Hour

// Reasons why nothing was changed. Each is a clause for users, about the file.
var (
	ErrChanged      = errors.New("another program has changed it meanwhile")
	ErrBeingWritten = errors.New("it is still being written")
	ErrHardLinks    = errors.New("it has several hard links, so replacing it would need more space")
	ErrNotRegular   = errors.New("it is a link, or not a regular file")
	ErrNameTaken    = errors.New("another file has the name that it would get")
	ErrBusy         = errors.New("another malla command is working on it, or was less than ten minutes ago")
	ErrNoResult     = errors.New("its smaller version has been changed, moved or deleted")
	ErrOtherFile    = errors.New("the kept file has changed or is corrupt")
)

// A Kept is the original of a file that was replaced.
type Kept struct {
	Record
	Dir string // the folder of the file
	id  string
}

func (k Kept) folder() string { return filepath.Join(k.Dir, Folder, k.id) }

// Path returns where the original is.
func (k Kept) Path() string { return filepath.Join(k.folder(), string(k.Original.Name)) }

// OriginalPath returns where the original was.
func (k Kept) OriginalPath() string { return filepath.Join(k.Dir, string(k.Original.Name)) }

// ResultPath returns where the result was put.
func (k Kept) ResultPath() string { return filepath.Join(k.Dir, string(k.Result.Name)) }

// staged returns the name of a file that is about to take the path. It is in the same folder, because mergerfs refuses other renames.
func (k Kept) staged() string { return filepath.Join(k.Dir, ".malla-"+k.id+".new") }

// stagedCopy returns the name of an incomplete copy that will be staged.
func (k Kept) stagedCopy() string { return k.staged() + ".part" }

// List returns the originals of the files in dir, the newest first. It changes nothing, and reads no original. A replacement
// that is in progress is listed from before its result has a name. unknown has the paths of originals without a readable record.
func List(dir string) (all []Kept, unknown []string, err error) {
	ids, err := idsIn(dir)
	for _, id := range ids {
		k := Kept{Dir: dir, id: id}
		switch failed := k.readRecord(); {
		case failed == nil && (exists(k.Path()) || exists(k.claimFile())):
			all = append(all, k)
		case failed != nil && k.hasOtherFiles():
			unknown = append(unknown, k.folder())
		}
	}
	slices.SortStableFunc(all, func(a, b Kept) int { return b.Replaced.Compare(a.Replaced) })
	return all, unknown, err
}

// idsIn returns the names of the replacements' folders for dir. Links are not followed.
func idsIn(dir string) (ids []string, err error) {
	root := filepath.Join(dir, Folder)
	info, err := os.Lstat(root)
	if errors.Is(err, fs.ErrNotExist) || (err == nil && !info.IsDir()) {
		return nil, nil
	}
	entries, err := os.ReadDir(root)
	for _, e := range entries {
		if e.IsDir() && idPattern.MatchString(e.Name()) {
			ids = append(ids, e.Name())
		}
	}
	if errors.Is(err, fs.ErrNotExist) { // its last original has just gone
		err = nil
	}
	return ids, err
}

// hasOtherFiles reports whether the folder of a replacement has more than its record and its claim.
func (k Kept) hasOtherFiles() bool {
	entries, err := os.ReadDir(k.folder())
	isOther := func(e fs.DirEntry) bool { return e.Name() != recordName && e.Name() != claimName }
	return slices.ContainsFunc(entries, isOther) || (err != nil && !errors.Is(err, fs.ErrNotExist))
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// isAbsent reports whether it is certain that nothing has a name.
func isAbsent(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}
