package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/djherbis/times"

	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node/originals"
)

// keptIn returns the originals in a folder, the newest first. For a single film, those are only its own.
func (s *Shrinker) keptIn(dir string) []originals.Kept {
	all, unknown, err := originals.List(dir)
	if err != nil {
		s.report.failed(filepath.Join(dir, originals.Folder), local.WithoutPath(err))
	}
	for _, path := range unknown {
		s.report.noticeOnce(path + " has no readable record. Move its film back, or delete it, by hand.")
	}
	if s.isFolder {
		return all
	}

	paths := []string{s.root} // that the film has had
	var own []originals.Kept
	for _, k := range all {
		isEarlier := slices.Contains(paths, k.ResultPath()) || slices.Contains(paths, k.OriginalPath())
		if isEarlier || (!exists(k.ResultPath()) && k.FindFilm(all) == s.root) {
			own, paths = append(own, k), append(paths, k.OriginalPath())
		}
	}
	return own
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// A deletion deletes an original, or returns errNotDue.
type deletion func(originals.Kept) error

var errNotDue = errors.New("it is not due")

func expired(k originals.Kept) error {
	if time.Now().Before(k.Until) {
		return errNotDue
	}
	return k.Delete()
}

// tidy cleans up after interrupted runs, deletes originals, and counts those that stay.
func (s *Shrinker) tidy(ctx context.Context, l listing, del deletion) {
	for _, path := range l.leftovers {
		if isAbandoned(path) {
			os.RemoveAll(path)
		}
	}
	for _, dir := range l.withKept {
		if ctx.Err() != nil {
			return
		}
		s.recover(dir)
		for _, k := range slices.Backward(s.keptIn(dir)) { // a later original may be the result of an earlier one
			err := s.held[k.Path()] // checking it again might read a whole film in each pass
			if err == nil {
				err = del(k)
			}
			switch {
			case err == nil:
				s.report.deleted(k)
			case errors.Is(err, originals.ErrGone):
			case errors.Is(err, errNotDue), errors.Is(err, originals.ErrBusy):
				s.report.keeps(k)
			case errors.Is(err, originals.ErrNoResult), errors.Is(err, originals.ErrOtherFile):
				s.held[k.Path()] = err
				s.report.holds(k, err)
			default:
				s.report.failed(k.Path(), local.WithoutPath(err))
			}
		}
	}
}

func (s *Shrinker) recover(dir string) {
	if err := originals.Recover(dir); err != nil {
		s.report.failed(filepath.Join(dir, originals.Folder), fmt.Errorf("cannot clean up after an interrupted run: %w", local.WithoutPath(err)))
	}
}

// leftoverName matches the temporary files that are never the only copy of a film.
var leftoverName = regexp.MustCompile(`^\.malla-[0-9a-f]+(\.[a-z2-7]{8})?\.(part|work|try|try2)$`)

// isAbandoned reports whether a temporary file or folder is too old to be resumed.
func isAbandoned(path string) bool {
	const resumable = 25 * time.Hour
	old := true
	_ = filepath.Walk(path, func(_ string, info fs.FileInfo, err error) error {
		old = old && err == nil && time.Since(info.ModTime()) > resumable
		if old && times.Get(info).HasChangeTime() { // a result gets the date of its film
			old = time.Since(times.Get(info).ChangeTime()) > resumable
		}
		return nil
	})
	return old
}

// Purge deletes the originals now. With [originals.Kept.Delete], it spares those that may be the only copy.
func (s *Shrinker) Purge(ctx context.Context, del func(originals.Kept) error) error {
	s.report.begin()
	s.tidy(ctx, s.list(ctx), del)
	if t := s.report.total; t.Deleted+t.Kept+t.Held == 0 && !s.opts.Output.JSON {
		s.report.notice("No originals are kept there.")
	}
	return cmp.Or(ctx.Err(), s.report.summary(0))
}

// Undo puts the originals back. It needs no mesh and no FFmpeg.
func (s *Shrinker) Undo(ctx context.Context) error {
	s.report.begin()
	for _, dir := range s.list(ctx).withKept {
		s.recover(dir)
		for _, k := range s.keptIn(dir) {
			if ctx.Err() == nil {
				s.undo(k)
			}
		}
	}
	s.hook.wait()

	err := cmp.Or(ctx.Err(), s.report.summary(0))
	if err == nil && s.report.total.Restored == 0 {
		return exit.WithCode(exit.NotFound, fmt.Errorf("no originals are kept for %s: they were deleted, or nothing was shrunk", s.opts.Path))
	}
	return err
}

func (s *Shrinker) undo(k originals.Kept) {
	result := cmp.Or(k.FindResult(), k.ResultPath())
	path, err := k.Undo()
	switch {
	case errors.Is(err, originals.ErrGone):
		return
	case errors.Is(err, originals.ErrNameTaken), errors.Is(err, originals.ErrChanged):
		s.report.failed(k.OriginalPath(), fmt.Errorf("another program has written that file since. Move it away and try again, or take the original from %s", k.Path()))
		return
	case errors.Is(err, originals.ErrOtherFile):
		s.report.failed(k.OriginalPath(), fmt.Errorf("its original has changed or is corrupt, so the smaller film stays. Compare it with %s", k.Path()))
		return
	case err != nil:
		s.report.failed(k.OriginalPath(), local.WithoutPath(err))
		return
	}

	if info, err := os.Lstat(path); err == nil {
		s.memory.add(path, info, finding{Reason: reason{restored, "you have restored it; --again shrinks it anyway"}})
	}
	s.report.restored(k, result, path)
	s.hook.restored(k, result, path)
}
