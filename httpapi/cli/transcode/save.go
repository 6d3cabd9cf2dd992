package transcode

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/local"
)

// checkDestination reports whether the file is finished already, or why it must not be written.
func (f *conversion) checkDestination(ctx context.Context) (finished bool, err error) {
	if f.err != nil || f.opts.Request.Estimate {
		return false, f.err
	}
	if err := f.checkRefusal(ctx); err != nil {
		return false, err
	}
	f.replaces, err = os.Lstat(f.to)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot write %s: %w", f.to, local.WithoutPath(err))
	}
	_, recipe, err := f.readSubtitles()
	if err != nil {
		return false, err
	}
	if f.plan.unpacks {
		return f.checkFolder(ctx, recipe)
	}
	record := f.records.find(f.to)
	ours := record.Output.Describes(ctx, f.to)
	switch protected := f.plan.isSource(f.to); {
	case f.replaces.Mode().Type()&^fs.ModeSymlink != 0:
		return false, fmt.Errorf("%s exists and is not a file: choose another destination", f.to)
	case ours && record.Recipe == recipe && record.Source.Describes(ctx, f.from):
		f.outdated = f.isOutdated(record)
		if f.outdated && protected {
			return false, fmt.Errorf("%s has surround sound at too low a bit rate, but is among the sources: move or delete it to convert again", f.to)
		} else if f.outdated {
			f.report.noticeOnce("An older malla gave surround sound too low a bit rate. Those files are converted again.")
			return false, nil
		}
		if !record.Checked && record.Refused.appliesTo(ctx, recipe, f.from) {
			record.FlawReport = record.Refused.FlawReport // the old result has them too
		}
		unchecked := !record.Checked && !record.IsIncomplete()
		if f.opts.Strict && f.findsDamage && unchecked {
			return false, f.redoUnchecked()
		}
		if f.reviews && record.Reviewed != markFinal {
			f.unreviewed = &record
			return false, nil
		}
		return true, f.acceptFinished(record)
	case protected && !ours:
		return false, fmt.Errorf("%s is among the sources, which malla never changes: choose another destination", f.to)
	case protected:
		return false, fmt.Errorf("%s is an earlier result among the sources, and may be the only copy: move or delete it to convert again", f.to)
	case f.opts.Overwrite:
		return false, nil
	case ours:
		return false, fmt.Errorf("%s was made from another source or with other options: add --overwrite to replace it", f.to)
	}
	return false, fmt.Errorf("%s exists: add --overwrite to replace it", f.to)
}

// ErrPartInUse means that another command has the same destination.
var ErrPartInUse = errors.New("another malla transcode is writing it")

var (
	errWrittenMeanwhile = errors.New("another program has written it meanwhile")
	errPartRemoved      = errors.New("another program has removed its temporary file")
)

// A saveError is a failure to write a result that the mesh still has.
type saveError struct{ error }

func (e *saveError) Unwrap() error { return e.error }

// save downloads a result under a temporary name, verifies it, and renames it.
func (f *conversion) save(ctx context.Context, result api.TempFile) error {
	write := f.writeResult
	if f.plan.unpacks {
		write = f.writeLadder
	}
	err := write(ctx, result)
	fromMesh := errors.Is(err, errResultGone) || errors.Is(err, errResultAway) || errors.Is(err, errBadLadder) || api.StatusOf(err) != 0
	_, refused := errors.AsType[commitError](err)
	switch {
	case err == nil, fromMesh, refused, errors.Is(err, ErrSourceChanged):
		return err
	case errors.Is(err, errWrittenMeanwhile) && f.inPlace != nil: // its work would stay beside that file
		return fmt.Errorf("cannot write %s: %w", f.to, err)
	case files.IsDiskFull(err):
		return &saveError{fmt.Errorf("cannot write %s: %w: free %s there", f.to, local.WithoutPath(err), console.Size(f.spaceToSave(result)))}
	}
	return &saveError{fmt.Errorf("cannot write %s: %w", f.to, local.WithoutPath(err))}
}

func (f *conversion) writeResult(ctx context.Context, result api.TempFile) error {
	part, err := createPart(f.to)
	if err != nil {
		return err
	}
	defer func() { part.Close() }()
	if f.replaces != nil && f.replaces.Mode().IsRegular() {
		_ = part.Chmod(f.replaces.Mode().Perm() | 0o600) // a private file stays private, where the disk has permissions
	}
	if f.inPlace != nil {
		part, err = f.takeLocalResult(ctx, result, part)
	} else {
		err = f.download(ctx, result, part)
	}
	if err == nil && f.film != nil {
		err = f.handOver(ctx, result, part)
	} else if err == nil {
		err = f.commit(ctx, result, part)
	}
	if _, handedOver := errors.AsType[commitError](err); err != nil && !handedOver { // another command may have the name by now
		os.Remove(part.Name())
	}
	return err
}

// createPart creates and locks the temporary file for a destination. Its name is always the same, so
// that the next run replaces one that a crash has left.
func createPart(destination string) (*os.File, error) {
	dir, name := filepath.Split(destination)
	if err := os.MkdirAll(dir+".", 0o777); err != nil {
		return nil, err
	}
	path := dir + ".malla-" + local.ShortHash(name) + ".part"
	if old, err := files.OpenFile(path, os.O_RDWR, 0); err == nil {
		err := files.Lock(old)
		busy := errors.Is(err, syscall.EWOULDBLOCK) || files.IsResourceShortage(err)
		if !busy {
			os.Remove(path)
		}
		old.Close()
		if busy {
			return nil, ErrPartInUse
		}
	}
	part, err := files.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o666)
	if err == nil {
		_ = files.Lock(part) // phones and some network drives have no locks
	}
	return part, err
}

func (f *conversion) download(ctx context.Context, result api.TempFile, part *os.File) error {
	h, at := sha256.New(), int64(0)
	progress := func(at, size int64) { f.report.downloading(f.filePair, at, size) }
	_, err := api.Persist(ctx, func() (_ any, err error) {
		at, err = f.client.DownloadTempFile(ctx, result.ID, io.MultiWriter(part, h), at, progress) // it has tried all nodes for a while
		unread := api.Transient(err) || api.StatusOf(err) >= http.StatusInternalServerError || api.StatusOf(err) == http.StatusGone
		if unread && f.rejoins > 0 && f.inPlace == nil {
			err = errResultAway
		}
		return nil, err
	})
	if err != nil {
		return err
	}
	if err := files.Sync(part); err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	if f.inPlace != nil { // its node has compared the file's times
		return nil
	}
	return local.Verify(h, result.SHA256)
}

// errResultAway means that the only copy of a result is gone with its node. Its segments can be joined again.
var errResultAway = errors.New("the node with the result is offline")

// commit gives a complete download its name, unless the source or the destination has changed.
func (f *conversion) commit(ctx context.Context, result api.TempFile, part *os.File) error {
	if err := f.checkSource(ctx); err != nil {
		return err
	}
	_ = os.Chtimes(part.Name(), time.Time{}, time.Unix(0, f.source.Written)) // for old clips it is the only date; not every disk can
	info, err := part.Stat()
	if err != nil {
		return err
	}
	if now, _ := os.Lstat(part.Name()); !os.SameFile(now, info) {
		return errPartRemoved
	}
	if now, err := os.Lstat(f.to); err == nil && !f.isReplaceable(now) {
		return errWrittenMeanwhile
	}

	output := local.Digest{Size: info.Size(), Written: info.ModTime().UnixNano(), SHA256: result.SHA256}
	if f.inPlace != nil {
		if output, err = output.WithSum(ctx, part.Name()); err != nil {
			return err
		}
	}
	f.completeSourceDigest(ctx)
	f.recordResult(output)
	if err := files.Rename(part.Name(), f.to); err != nil {
		return err
	}
	_ = files.SyncDir(filepath.Dir(f.to)) // not every disk can; the source still exists
	return nil
}

// isReplaceable reports whether the file at the destination is still the one that was there at the start.
func (f *conversion) isReplaceable(now fs.FileInfo) bool {
	return f.replaces != nil && now.Size() == f.replaces.Size() && now.ModTime().Equal(f.replaces.ModTime())
}

// recordResult remembers what is about to become the destination.
func (f *conversion) recordResult(output local.Digest) {
	record := resultRecord{Recipe: f.ownRecipe, Made: time.Now().UnixNano(), Source: f.source, Output: output, FullAudio: f.fullAudio}
	record.FlawReport, record.Checked, record.Reviewed = f.flaws, f.findsDamage, f.mark
	if f.plan.sourceInfo.IsDir() {
		record.From = []byte(recordedPath(f.from))
	}
	f.addRecord(record)
}

func (f *conversion) addRecord(record resultRecord) {
	if err := f.records.add(f.to, record); err != nil {
		f.report.noticeOnce("The next run will not recognise finished files: " + local.WithoutPath(err).Error())
	}
}
