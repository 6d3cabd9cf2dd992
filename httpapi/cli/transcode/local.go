package transcode

import (
	"cmp"
	"context"
	"errors"
	"os"
	"sync"
	"syscall"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/local"
)

// LocalFiles lets a temporary node read sources where they are, and write results on the disks of their destinations.
type LocalFiles interface {
	// Add returns the ID of a temporary file for a source, and whether an earlier command has added it.
	Add(ctx context.Context, source, destination string) (id string, known bool, err error)
	// Unchanged reports whether the source for a destination is as it was added, except for its hard links.
	Unchanged(ctx context.Context, destination string) bool
	// Path returns where a result is, or "". The caller may move it.
	Path(result string) string
	// Remove removes all that was made for a destination.
	Remove(destination string)
}

// A diskFullError is the reason of a job that has filled a disk of this machine.
type diskFullError string

func (e diskFullError) Error() string { return string(e) }
func (diskFullError) Unwrap() error   { return syscall.ENOSPC }

// provideLocally lets the temporary node read the source.
func (f *conversion) provideLocally(ctx context.Context) (err error) {
	f.report.reading(f.filePair)
	file, err := os.Open(f.from)
	if err != nil {
		return local.WithoutPath(err)
	}
	file.Close()
	f.source, _ = local.Stat(f.from)
	if f.source.Size == 0 {
		return errors.New("is empty")
	}
	was := f.source
	f.sourceSum = sync.OnceValues(func() (local.Digest, error) { return was.WithSum(ctx, f.from) })
	go f.sourceSum() // while it is converted
	f.localTo = recordedPath(f.to)
	f.input.ID, f.reused, err = f.inPlace.Add(ctx, recordedPath(f.from), f.localTo)
	f.input.Temporary = err == nil
	if err != nil {
		return cmp.Or(f.checkSource(ctx), local.WithoutPath(err))
	}
	return nil
}

// completeSourceDigest adds the hash that a record needs to a source that is read in place.
func (f *conversion) completeSourceDigest(ctx context.Context) {
	if f.inPlace == nil {
		return
	}
	if summed, err := f.sourceSum(); err == nil && f.checkSource(ctx) == nil {
		f.source = summed
	}
}

// hasOnlyNewLinks reports whether hard links explain why the source now has other times, and then accepts these.
func (f *conversion) hasOnlyNewLinks(ctx context.Context, now local.Digest) bool {
	summed, err := f.sourceSum()
	if err != nil || !f.inPlace.Unchanged(ctx, f.localTo) || !summed.Describes(ctx, f.from) {
		return false
	}
	f.source.Changed = now.Changed
	return true
}

// takeLocalResult puts a result of the temporary node in the place of part, and returns it. It moves the file if it can.
func (f *conversion) takeLocalResult(ctx context.Context, result api.TempFile, part *os.File) (*os.File, error) {
	path := f.inPlace.Path(result.ID)
	if made, err := os.Stat(path); err != nil || made.Size() != result.Size {
		return part, errResultGone
	}
	was, err := part.Stat()
	if err != nil {
		return part, err
	}
	if files.Rename(path, part.Name()) != nil {
		return part, f.download(ctx, result, part)
	}
	moved, err := files.OpenFile(part.Name(), os.O_RDWR, 0)
	if err != nil {
		return part, err
	}
	_, _ = files.Lock(moved), moved.Chmod(was.Mode().Perm()) // where the disk has locks and permissions
	part.Close()
	return moved, nil
}
