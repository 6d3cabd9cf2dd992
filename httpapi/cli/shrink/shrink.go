// Package shrink replaces the films in a folder of this machine with smaller ones, and undoes that.
//
// A pass has four steps: it cleans up after earlier runs (kept.go), decides which films to try (scan.go), has the mesh make and
// prove their results (work.go), and reports (report.go). Package originals does all that changes a film.
package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/transcode"
	"malla/node/convert/survey"
	"malla/node/originals"
)

// Options say what to shrink, and how.
type Options struct {
	Path string // of a folder or a film

	Request     api.ConvertRequest // with Replace, and without an input or a format
	Preset      *api.Preset        // that Request names, unless it is built in
	Conversions api.Conversions    // that the mesh supports
	If          Conditions

	Keep  time.Duration // of originals
	Again bool          // try the films that an earlier run has left, or that were restored
	After string        // program; may be empty

	// Mesh is called once, when the first film needs it.
	Mesh func() (transcode.Mesh, error)

	StateDir string // for what is remembered; empty if there is none
	Output   console.Output
}

// A Shrinker works on one folder or film. Close it afterwards.
type Shrinker struct {
	opts     Options
	root     string      // absolute
	rootInfo fs.FileInfo // of its folder if it is a film
	isFolder bool

	recipe  recipe
	memory  *memory
	report  *reporter
	hook    *hook
	watches time.Duration // between passes; 0: there is only one
	resting atomic.Bool   // it watches, and has no film to shrink

	surveyor *survey.Surveyor // nil until it is needed
	noFFmpeg bool
	replacer *transcode.Replacer // likewise
	nodes    func(context.Context) ([]api.NodeStatus, error)

	trials map[string]originals.Trial // by [originals.Source.Kind]
	held   map[string]error           // path of an original -> why it was not deleted
}

// New checks the path and the program. The path may be a film that is missing, for [Shrinker.Undo].
func New(opts Options) (*Shrinker, error) {
	root, err := filepath.Abs(opts.Path)
	if err != nil || opts.Path == "" {
		return nil, exit.Usage("name a folder or a file of this machine")
	}
	s := &Shrinker{opts: opts, root: root, report: newReporter(opts.Output), trials: map[string]originals.Trial{}, held: map[string]error{}}
	info, err := os.Stat(root)
	s.isFolder = err == nil && info.IsDir()
	if !s.isFolder {
		info, err = os.Stat(filepath.Dir(root))
	}
	if err != nil {
		return nil, s.missing(err)
	}
	real, err := filepath.EvalSymlinks(s.dir())
	if err != nil {
		return nil, s.missing(err)
	}
	if slices.Contains(strings.Split(real, string(filepath.Separator)), originals.Folder) {
		return nil, exit.Usage("%s is among the kept originals: name the film or its folder", opts.Path)
	}

	s.rootInfo, s.memory = info, newMemory(opts.StateDir, s.dir(), real, s.report)
	s.hook, err = newHook(opts.After, s.report)
	return s, err
}

func (s *Shrinker) missing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return exit.WithCode(exit.NotFound, fmt.Errorf("%s: no such file or folder on this machine", s.opts.Path))
	}
	return fmt.Errorf("%s: %w", s.opts.Path, local.WithoutPath(err))
}

// dir returns the root, or its folder if it is a film.
func (s *Shrinker) dir() string {
	if s.isFolder {
		return s.root
	}
	return filepath.Dir(s.root)
}

// checkRoot returns an error if the folder is not there any more, as when its share is disconnected.
func (s *Shrinker) checkRoot() error {
	now, err := os.Stat(s.dir())
	if err == nil && originals.IsOnSameDisk(s.dir(), s.rootInfo, now) {
		return nil
	}
	return exit.WithCode(exit.Unavailable, fmt.Errorf("%s is gone, or its disk was disconnected: run the command again when it is back", s.dir()))
}

// Close removes the temporary files.
func (s *Shrinker) Close() error {
	if s.surveyor == nil {
		return nil
	}
	return s.surveyor.Close()
}

// Resumable reports whether the mesh has kept work that the same command would use.
func (s *Shrinker) Resumable() bool { return s.replacer != nil && s.replacer.Resumable() }

// Busy reports whether it does more than watch for new films. It may be called from any goroutine.
func (s *Shrinker) Busy() bool { return !s.resting.Load() }

// prepare checks what only shrinking needs.
func (s *Shrinker) prepare() (err error) {
	if _, err := os.Lstat(s.root); err != nil {
		return s.missing(err)
	}
	s.recipe, err = newRecipe(s.opts)
	if err == nil && s.isFolder && s.recipe.numbersTracks {
		return exit.Usage("--drop-tracks takes numbers only for a single film, because each film and each result has other ones: use languages or commentary")
	}
	return err
}

// Run shrinks the films, and prints the progress and the results. It continues after a film has failed.
func (s *Shrinker) Run(ctx context.Context) error {
	if err := s.prepare(); err != nil {
		return err
	}
	return s.pass(ctx)
}

func (s *Shrinker) pass(ctx context.Context) error {
	s.report.begin()
	found := s.list(ctx)
	s.tidy(ctx, found, expired)
	films, err := s.choose(ctx, found)
	if err == nil {
		err = s.shrinkAll(ctx, films)
	}
	s.hook.wait()

	stopped := cmp.Or(ctx.Err(), err)
	failed := s.report.summary(s.opts.Keep)
	if s.Resumable() {
		s.report.noticeOnce(s.replacer.ResumeHint())
	}
	if stopped == nil && failed == nil && len(found.films)+len(found.unread) == 0 && s.watches == 0 {
		return exit.WithCode(exit.NotFound, fmt.Errorf("%s has no films", s.opts.Path))
	}
	return cmp.Or(stopped, failed)
}

// Watch is like [Shrinker.Run], and then looks for new films now and then, until ctx ends. It outlasts a missing disk or mesh.
func (s *Shrinker) Watch(ctx context.Context, every time.Duration) error {
	if !s.isFolder {
		return exit.Usage("--watch needs a folder")
	}
	if err := s.prepare(); err != nil {
		return err
	}
	for s.watches = every; ; s.report.repeat() {
		if info, err := os.Stat(s.root); err == nil { // a share has another number each time that it is mounted
			s.rootInfo = info
		}
		err := s.pass(ctx)
		s.resting.Store(true)
		switch code, text := exit.Explain(cmp.Or(err, context.Canceled)); {
		case ctx.Err() != nil:
			return ctx.Err()
		case code == exit.BadUsage || code == exit.Denied || errors.Is(err, errNoMesh):
			return err
		case code == exit.Unavailable:
			s.report.noticeOnce(text)
		}
		s.report.noticeOnce("Watching " + s.root + " for new films.")
		if !retry.Sleep(ctx, every) {
			return ctx.Err()
		}
	}
}
