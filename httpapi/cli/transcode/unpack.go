package transcode

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/local"
	"malla/node/media"
)

// errBadLadder means that saving the same result again would not help.
var errBadLadder = errors.New("the result is not a valid ladder")

// writeLadder unpacks a result beside the destination, and then gives it that name. The lock of the temporary file also
// covers the hidden folders, so those that exist are left from a crash.
func (f *conversion) writeLadder(ctx context.Context, result api.TempFile) error {
	part, err := createPart(f.to)
	if err != nil {
		return err
	}
	hidden := strings.TrimSuffix(part.Name(), "part")
	fresh, aside := hidden+"new", hidden+"old"
	removeFolders := func() error { return errors.Join(os.RemoveAll(fresh), os.RemoveAll(aside)) }
	defer func() {
		_ = removeFolders() // otherwise the next run does
		os.Remove(part.Name())
		part.Close()
	}()
	if err := removeFolders(); err != nil {
		return err
	}

	if free, total, err := files.Disk(filepath.Dir(f.to)); err == nil && total > 0 && free < uint64(f.spaceToSave(result)) {
		return syscall.ENOSPC
	}
	packed := part
	if f.inPlace == nil {
		err = f.download(ctx, result, part)
	} else if packed, err = files.Open(f.inPlace.Path(result.ID)); err == nil { // it stays, in case unpacking is interrupted
		defer packed.Close()
	} else {
		err = errResultGone
	}
	if err != nil {
		return err
	}

	if err := f.makeFolder(fresh); err != nil {
		return err
	}
	if err := unpack(ctx, packed, result.Size, fresh); err != nil {
		return err
	}
	return f.commitLadder(ctx, fresh, aside)
}

// spaceToSave returns the free bytes that saving a result takes at the destination.
func (f *conversion) spaceToSave(result api.TempFile) int64 {
	if f.plan.unpacks && f.inPlace == nil {
		return 2 * result.Size // the download, and its files
	}
	return result.Size
}

// makeFolder creates the folder that will become the destination, with the permissions of the one that it replaces.
func (f *conversion) makeFolder(dir string) error {
	if err := os.Mkdir(dir, 0o777); err != nil {
		return err
	}
	if f.replaces != nil {
		_ = os.Chmod(dir, f.replaces.Mode()|0o700) // where the disk has permissions
	}
	return nil
}

// unpack writes the files of a ladder into an empty folder, and syncs them. The umask decides who can read them.
func unpack(ctx context.Context, packed io.ReaderAt, size int64, dir string) error {
	archive, err := zip.NewReader(packed, size)
	if errors.Is(err, zip.ErrFormat) {
		return fmt.Errorf("%w: %w", errBadLadder, err)
	} else if err != nil {
		return err
	}
	left := uint64(size)
	for _, entry := range archive.File {
		if !ladderName.MatchString(entry.Name) || !filepath.IsLocal(entry.Name) {
			return fmt.Errorf("%w: it has the file %q: if the mesh is newer than this command, upgrade it", errBadLadder, entry.Name)
		}
		if entry.UncompressedSize64 > left { // files are stored, so the space check holds
			return fmt.Errorf("%w: its files are larger than it", errBadLadder)
		}
		left -= entry.UncompressedSize64

		err := unpackFile(ctx, entry, filepath.Join(dir, filepath.FromSlash(entry.Name)))
		if errors.Is(err, zip.ErrChecksum) || errors.Is(err, zip.ErrFormat) || errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("%w: %s: %w", errBadLadder, entry.Name, local.WithoutPath(err))
		} else if err != nil {
			return err
		}
	}
	if !isLadder(dir) {
		return fmt.Errorf("%w: it lacks %s or %s", errBadLadder, media.LadderMaster, media.LadderManifest)
	}
	return files.SyncTree(dir)
}

func unpackFile(ctx context.Context, entry *zip.File, path string) error {
	from, err := entry.Open() // compares the CRC at the end
	if err != nil {
		return err
	}
	defer from.Close()
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, local.ReaderUntil(ctx, from))
	return errors.Join(err, to.Close())
}

// commitLadder gives a complete folder its name, unless the source or the destination has changed. What was there is
// then at fresh or at aside.
func (f *conversion) commitLadder(ctx context.Context, fresh, aside string) error {
	if err := f.checkSource(ctx); err != nil {
		return err
	}
	made, err := readLadderFolder(fresh)
	if err != nil {
		return err
	}
	f.completeSourceDigest(ctx)

	there, err := os.Lstat(f.to)
	exists := err == nil
	if exists {
		now, err := readLadderFolder(f.to)
		isKnown := now == ladderFolder{} || now == ladderFolder{digest: f.replacedLadder}
		if err != nil || !there.IsDir() || !isKnown {
			return errWrittenMeanwhile
		}
	}

	f.recordResult(made.digest)
	if exists {
		err = replaceFolder(f.to, fresh, aside)
	} else {
		err = files.Rename(fresh, f.to)
	}
	_ = files.SyncDir(filepath.Dir(f.to)) // not every disk can; the source still exists
	return err
}

// replaceFolder gives fresh the name of dir. Where the two cannot be exchanged, that name is absent for a moment.
func replaceFolder(dir, fresh, aside string) error {
	if files.Exchange(fresh, dir) == nil {
		return nil
	}
	if err := files.Rename(dir, aside); err != nil {
		return err
	}
	if err := files.Rename(fresh, dir); err != nil {
		return errors.Join(err, files.Rename(aside, dir))
	}
	return nil
}
