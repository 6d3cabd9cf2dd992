package originals

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"malla/blobs/files"
)

// copyName is the name of an incomplete copy, in the folder of a replacement.
const copyName = "incomplete-copy"

// A Replacement asks to put a result in the place of its source.
type Replacement struct {
	Source Source
	Result string        // path of a complete file under a hidden name in the source's folder, which nobody has open
	Name   string        // that it gets: that of the source, or a free one
	Keep   time.Duration // of the original; 0: it is deleted at once
}

// Replace gives the result the attributes and the place of the source. After an error, the caller removes the result if it
// still exists. Either file is then whole at its path: usually the source.
func Replace(r Replacement) (Kept, error) { return disk{}.replace(r) }

func (d disk) replace(r Replacement) (k Kept, err error) {
	if k, err = newKept(r); err != nil {
		return k, err
	}
	if err := d.do("attributes", func() error { return r.Source.prepare(r.Result) }, r.Result); err != nil {
		return k, err
	}
	unlock, err := d.begin(k)
	if err != nil {
		return k, err
	}

	err = d.writeRecord(k)
	if err == nil {
		err = d.rename(r.Result, k.staged())
	}
	switch {
	case err != nil && isAbsent(k.staged()):
		k.Record = Record{} // no file is ours to clean up
	case err != nil:
	case !k.Result.IsAt(k.staged()):
		err = errors.New("another program has changed the result")
	case k.Original.Name == k.Result.Name:
		err = d.overwrite(k, r)
	default:
		err = d.putBeside(k, r.Source)
	}
	if err == nil {
		err = d.syncDirs(k.folder(), k.Dir)
	}
	if err == nil && r.Keep == 0 && k.Original.IsAt(k.Path()) && k.Result.IsAt(k.ResultPath()) {
		_ = d.remove(k.Path()) // otherwise it has expired for the next run
	}
	_ = d.rollBackAndFinish(k, unlock) // likewise
	return k, err
}

// newKept checks a replacement, and describes it.
func newKept(r Replacement) (k Kept, err error) {
	now := time.Now().UTC()
	k = Kept{Dir: filepath.Dir(r.Source.Path), id: newID(now), Record: Record{Replaced: now, Until: now.Add(r.Keep)}}
	if err := r.Source.Check(); err != nil {
		return k, err
	}
	if k.Original, err = versionOf(r.Source.Path); err != nil {
		return k, err
	}
	if k.Result, err = versionOf(r.Result); err != nil {
		return k, err
	}
	k.Result.Name = Name(r.Name)
	if k.Result.Checksum, err = checksumOf(r.Result); err != nil {
		return k, err
	}
	if earlier, _, _ := List(k.Dir); r.Keep != 0 || len(earlier) > 0 {
		if k.Original.Checksum, err = checksumOf(r.Source.Path); err != nil {
			return k, err
		}
	}

	switch {
	case !k.Original.Name.isPlain() || !k.Result.Name.isPlain():
		return k, fmt.Errorf("%q cannot be replaced by %q", k.Original.Name, k.Result.Name)
	case k.Result.Size == 0 || k.Result.hasContentOf(k.Original):
		return k, errors.New("the result is empty, or the same as the original")
	case k.Original.Name != k.Result.Name && !isAbsent(k.ResultPath()):
		return k, ErrNameTaken
	}
	return k, nil
}

// markers make media servers skip a folder: Jellyfin and Emby, Plex, and Kodi. Sonarr and Radarr skip all hidden folders.
var markers = map[string]string{".ignore": "", ".plexignore": "*\n*/*\n", ".nomedia": ""}

// begin makes and claims the folder of a replacement.
func (d disk) begin(k Kept) (unlock func(), err error) {
	root := filepath.Dir(k.folder())
	for range 3 { // another command may clean up in between
		if err = d.mkdir(root); errors.Is(err, fs.ErrExist) {
			err = nil
		}
		if info, failed := os.Lstat(root); failed == nil && !info.IsDir() {
			return nil, fmt.Errorf("%s is not a folder: remove it", root)
		}
		if err == nil {
			err = d.mkdir(k.folder())
		}
		if err == nil {
			unlock, err = d.claim(k)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	if err != nil {
		_ = d.removeFolders(k)
	}
	return unlock, err
}

func (d disk) writeMarkers(root string) error {
	for name, text := range markers {
		path := filepath.Join(root, name)
		if exists(path) {
			continue
		}
		if err := d.createShared(path, strings.NewReader(text)); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

func (d disk) writeRecord(k Kept) error {
	root := filepath.Dir(k.folder())
	if err := d.writeMarkers(root); err != nil {
		return err
	}
	if err := d.createShared(filepath.Join(k.folder(), recordName), k.text()); err != nil {
		return err
	}
	return d.syncDirs(k.folder(), root, k.Dir)
}

// overwrite keeps the source, and renames the staged result over it.
func (d disk) overwrite(k Kept, r Replacement) error {
	if err := r.Source.Check(); err != nil {
		return err
	}
	source := r.Source
	if d.link(source.Path, k.Path()) == nil {
		linked, err := os.Lstat(source.Path) // it has another change time now
		if err != nil || !source.isSame(linked) {
			return ErrChanged
		}
		source.Info = linked
	} else if r.Keep == 0 {
		return d.swap(k.staged(), source)
	} else if err := d.keepCopy(k); err != nil {
		return err
	}

	if err := d.syncDirs(k.folder()); err != nil {
		return err
	}
	if !k.Original.IsAt(k.Path()) {
		return ErrChanged
	}
	return d.swap(k.staged(), source)
}

// keepCopy keeps the source on a file system without hard links.
func (d disk) keepCopy(k Kept) error {
	if exists(k.Path()) { // the link was made after all
		return ErrChanged
	}
	err := d.copyFile(k.OriginalPath(), filepath.Join(k.folder(), copyName), k.Path())
	if files.IsDiskFull(err) {
		return fmt.Errorf("copy the original, because this disk cannot link it: %w", err)
	}
	return err
}

// putBeside gives the staged result its new name, and then moves the source away.
func (d disk) putBeside(k Kept, source Source) error {
	if err := source.Check(); err != nil {
		return err
	}
	if err := d.renameNew(k.staged(), k.ResultPath()); err != nil {
		return err
	}
	if err := d.syncDirs(k.Dir); err != nil {
		return err
	}
	if err := source.Check(); err != nil {
		return errors.Join(err, d.withdraw(k))
	}
	if !k.Result.IsAt(k.ResultPath()) {
		return ErrChanged
	}

	if d.rename(source.Path, k.Path()) != nil && isAbsent(k.Path()) {
		return d.moveByCopying(k, source)
	}
	moved, err := os.Lstat(k.Path())
	if err != nil || source.LooksLike(moved) {
		return err
	}
	if err := d.renameNew(k.Path(), source.Path); err != nil { // it has arrived in the last instant
		return err
	}
	return errors.Join(ErrChanged, d.withdraw(k))
}

func (d disk) moveByCopying(k Kept, source Source) error {
	if err := d.keepCopy(k); err != nil {
		return err
	}
	if err := d.syncDirs(k.folder()); err != nil {
		return err
	}
	if err := source.Check(); err != nil {
		return errors.Join(err, d.withdraw(k))
	}
	return d.remove(source.Path)
}

// withdraw removes a result from beside a file that has taken the place of its original.
func (d disk) withdraw(k Kept) error {
	if !exists(k.OriginalPath()) || !k.Result.IsAt(k.ResultPath()) {
		return nil
	}
	return d.remove(k.ResultPath())
}
