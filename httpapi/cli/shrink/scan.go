package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"malla/httpapi/cli/checked"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node/convert/survey"
	"malla/node/filefilter"
	"malla/node/originals"
)

// A film is a file that may be shrunk.
type film struct {
	path, newPath, format string
	size                  int64
	source                originals.Source
	subtitled             bool // its folder has subtitle files

	survey.Facts
	known  bool   // an earlier run has found the facts and the reason
	reason reason // zero if it is to be shrunk
	err    error
}

func (f *film) isOpen() bool { return f.reason == reason{} && f.err == nil }

// settle sets the reason, or the failure, that an error stands for. It may be nil.
func (f *film) settle(err error) {
	if why, ok := reasonFor(err); ok {
		f.reason = why
	} else {
		f.err = local.WithoutPath(err)
	}
}

// choose reports the films that stay, and returns the others, the largest expected saving first.
func (s *Shrinker) choose(ctx context.Context, l listing) ([]*film, error) {
	var all, unknown []*film
	for _, path := range slices.Sorted(maps.Keys(l.unread)) {
		f := &film{path: path, err: l.unread[path]}
		if errors.Is(f.err, filefilter.ErrEmpty) {
			f.reason, f.err = reason{damaged, "it is empty"}, nil
		}
		all = append(all, f)
	}
	for _, path := range l.films {
		f := s.consider(path, &l)
		if errors.Is(f.err, fs.ErrNotExist) { // it was spare, or has been moved
			continue
		}
		all = append(all, f)
		if f.isOpen() && !f.known {
			unknown = append(unknown, f)
		}
	}
	if err := cmp.Or(s.surveyAll(ctx, unknown), s.checkRoot()); err != nil {
		return nil, err
	}

	slices.SortStableFunc(all, func(a, b *film) int { return cmp.Compare(b.size-b.Guess, a.size-a.Guess) })
	taken := map[string]bool{} // in any case, as a share for Windows sees them
	for _, path := range l.films {
		taken[strings.ToLower(path)] = true
	}
	var open []*film
	for _, f := range all {
		if unmet := s.opts.If.unmet(f.Facts); unmet != "" && f.Codec != "" {
			f.reason = reason{unselected, unmet}
		}
		if name := strings.ToLower(f.newPath); f.isOpen() && f.newPath != f.path {
			if taken[name] {
				f.settle(originals.ErrNameTaken)
			}
			taken[name] = true
		}
		s.report.found(f)
		if f.isOpen() {
			open = append(open, f)
		}
	}
	return open, nil
}

// consider decides all that needs no reading.
func (s *Shrinker) consider(path string, l *listing) *film {
	f := &film{path: path, subtitled: l.subtitled[filepath.Dir(path)]}
	f.newPath, f.format = target(path)
	source, err := originals.Look(path)
	if err != nil {
		if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
			f.size = info.Size()
		}
		f.settle(err)
		return f
	}
	f.source, f.size = source, source.Info.Size()
	earlier, known := s.memory.find(path, source.Info, s.recipe.id)
	if known && !(s.opts.Again && s.report.isFirstPass()) {
		f.Facts, f.reason, f.known = earlier.Facts, earlier.Reason, true
	}

	_, fits := s.recipe.requests[f.format]
	_, unnamed := os.Lstat(f.newPath)
	age, tooYoung := time.Since(source.Info.ModTime()), s.opts.If.unmetByAge(source.Info.ModTime())
	switch {
	case !f.isOpen():
		return f
	case l.isPart(path):
		f.reason = reason{partOfDisc, "it is part of a disc or a stream, whose index needs it as it is"}
	case tooYoung != "":
		f.reason = reason{unselected, tooYoung}
	case age >= 0 && age < s.watches:
		f.settle(originals.ErrBeingWritten)
	case !fits:
		f.reason = reason{wouldDiffer, strings.ToUpper(f.format) + " cannot hold the chosen codec, and it would need another name"}
	case f.newPath != path && unnamed == nil:
		f.settle(originals.ErrNameTaken)
	case f.newPath != path && !errors.Is(unnamed, fs.ErrNotExist):
		f.err = fmt.Errorf("it cannot get the extension .mkv: %w", local.WithoutPath(unnamed))
	case s.isKnownDamaged(path):
		f.reason = reason{damaged, "malla check has found damage"}
	default:
		return f
	}
	f.known = false
	return f
}

// surveyAll reads the headers of films. Without FFmpeg, the mesh finds out all when it gets them.
func (s *Shrinker) surveyAll(ctx context.Context, films []*film) error {
	if len(films) == 0 {
		return nil
	}
	if err := s.openSurveyor(ctx); err != nil || s.noFFmpeg {
		return err
	}

	step, done := s.report.counting("Reading the headers", len(films))
	defer done()
	var all errgroup.Group
	all.SetLimit(survey.Lanes())
	for _, f := range films {
		if ctx.Err() != nil {
			break
		}
		all.Go(func() error {
			defer step()
			facts, err := s.surveyor.Look(ctx, f.path, s.recipe.requests[f.format])
			f.Facts = facts
			f.settle(err)
			s.remember(ctx, f)
			return nil
		})
	}
	return cmp.Or(all.Wait(), ctx.Err())
}

func (s *Shrinker) openSurveyor(ctx context.Context) (err error) {
	if s.surveyor == nil && !s.noFFmpeg {
		s.surveyor, err = survey.Open(ctx)
		s.noFFmpeg = errors.Is(err, survey.ErrNoFFmpeg)
	}
	switch {
	case s.noFFmpeg && s.opts.If.needFacts():
		return exit.Usage("conditions other than --min-age need FFmpeg on this machine: install it, or leave them out")
	case s.noFFmpeg:
		return nil
	}
	return err
}

// remember stores what is known about a film, unless it may be about another version of it, or about a bad moment.
func (s *Shrinker) remember(ctx context.Context, f *film) {
	if err := f.source.Check(); err != nil {
		f.reason, f.err = reason{}, nil
		f.settle(err)
	}
	if ctx.Err() == nil && (f.isOpen() || f.reason.lasts()) {
		s.memory.add(f.path, f.source.Info, finding{Recipe: s.recipe.id, Facts: f.Facts, Reason: f.reason})
	}
}

func (s *Shrinker) isKnownDamaged(path string) bool {
	result, _ := checked.Find(s.opts.StateDir, path)
	return result.IsDamaged()
}
