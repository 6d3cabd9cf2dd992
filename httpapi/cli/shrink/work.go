package shrink

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs/files"
	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/outcome"
	"malla/httpapi/cli/transcode"
	"malla/node/convert/replace"
	"malla/node/originals"
)

// quietTime is for how long a film must not have been written before it is read.
const quietTime = 5 * time.Second

var errNoMesh = errors.New("nothing can encode")

// connect finds the mesh, once.
func (s *Shrinker) connect(ctx context.Context) error {
	if s.replacer != nil {
		return nil
	}
	mesh, err := s.opts.Mesh()
	if err != nil {
		return fmt.Errorf("%w: %w", errNoMesh, err)
	}
	opts := transcode.Options{Request: s.opts.Request, Conversions: s.opts.Conversions, StateDir: s.opts.StateDir, Output: s.opts.Output}
	s.replacer, err = transcode.NewReplacer(ctx, mesh, opts, s.report.display)
	s.nodes = mesh.Client.Nodes
	return err
}

// A batch is the work of one pass.
type batch struct {
	*Shrinker
	stop     context.CancelCauseFunc
	running  sync.WaitGroup
	promised atomic.Int64 // bytes that the films in progress may still take
	freed    atomic.Bool  // an original was deleted
}

// shrinkAll works on the films in their order. It returns an error only if the rest would fail in the same way.
func (s *Shrinker) shrinkAll(ctx context.Context, films []*film) error {
	films = slices.DeleteFunc(films, s.report.hasJustFailed)
	if len(films) == 0 {
		return nil
	}
	if err := s.connect(ctx); err != nil {
		return err
	}
	s.resting.Store(false)
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	defer s.report.show(ctx, films, s.nodes)()

	b := &batch{Shrinker: s, stop: stop}
	for more := true; more; more = b.freed.Swap(false) && len(films) > 0 {
		films = slices.DeleteFunc(films, func(f *film) bool { return b.start(ctx, f) })
		b.running.Wait()
	}
	for _, f := range films {
		s.report.ended(f)
	}
	return context.Cause(ctx)
}

// start starts a film when the mesh has room for it, or reports why it stays. It returns false if it must wait for free space.
func (b *batch) start(ctx context.Context, f *film) bool {
	turn, err := b.replacer.Enter(ctx, f.size)
	if err != nil {
		return true
	}
	f.reason = reason{}
	need, err := b.admit(f)
	if f.reason.Code == noSpace {
		turn.Leave()
		return false
	}
	if err != nil {
		turn.Leave()
		b.end(ctx, f, err)
		return true
	}

	b.promised.Add(need)
	b.running.Go(func() {
		defer turn.Leave()
		defer b.promised.Add(-need)
		b.shrink(ctx, f, turn)
	})
	return true
}

// admit looks at a film again, which may have waited for days. It returns the bytes that it needs, or sets the reason noSpace.
func (b *batch) admit(f *film) (need int64, err error) {
	now, err := originals.Look(f.path)
	if errors.Is(err, os.ErrNotExist) || (err == nil && !f.source.LooksLike(now.Info)) {
		return 0, originals.ErrChanged
	}
	if err != nil {
		return 0, err
	}
	f.source = now
	if err := files.Writable(filepath.Dir(f.path)); err != nil {
		return 0, fmt.Errorf("cannot write to its folder: %w", err)
	}
	trial, err := b.try(f, originals.Source.Try)
	if err != nil && !files.IsDiskFull(err) {
		return 0, fmt.Errorf("cannot write to its folder: %w", local.WithoutPath(err))
	}

	need = b.spaceFor(f, trial)
	if free, known := originals.FreeSpace(f.path); known && free < need+b.promised.Load() {
		b.running.Wait() // what they need is only a guess
	}
	if free, known := originals.FreeSpace(f.path); known && free < need {
		f.reason = reason{noSpace, fmt.Sprintf("it needs about %s of free space, and its disk has %s to spare", console.Size(need), console.Size(free))}
	}
	return need, nil
}

// try returns what replacing a film would be like. It warns of each loss before the first film that has it.
func (s *Shrinker) try(f *film, try func(originals.Source) (originals.Trial, error)) (originals.Trial, error) {
	if f.newPath != f.path && f.subtitled {
		s.report.noticeOnce("Some films get the extension .mkv. Sonarr and Radarr then delete their subtitle and NFO files, unless " +
			"you use --after with malla's example for them. If you use neither program, nothing is lost.")
	}
	kind := f.source.Kind()
	if trial, known := s.trials[kind]; known {
		return trial, nil
	}
	trial, err := try(f.source)
	if err != nil {
		return trial, err
	}

	s.trials[kind] = trial
	if len(trial.Lost) > 0 {
		s.report.notice(fmt.Sprintf("%s and files like it cannot keep their %s. To avoid that, stop now and run the command as their owner or as root.",
			f.path, console.JoinWords(trial.Lost, "and")))
	}
	if trial.Copies && s.opts.Keep > 0 {
		s.report.noticeOnce("Some originals cannot be linked here, so they are copied to be kept. That needs time and space; --keep 0 avoids it.")
	}
	return trial, nil
}

// spaceFor returns how many bytes replacing a film may take.
func (s *Shrinker) spaceFor(f *film, trial originals.Trial) int64 {
	need := f.size
	if percent := s.recipe.maxPercent(f.Facts); percent != 0 {
		need = f.size * percent / 100
	}
	if f.Guess > 0 {
		need = min(need, 2*f.Guess)
	}
	if trial.Copies && s.opts.Keep > 0 && f.newPath == f.path {
		need += f.size
	}
	return need
}

func (b *batch) shrink(ctx context.Context, f *film, turn transcode.Turn) {
	if wait := quietTime - time.Since(f.source.Info.ModTime()); wait > 0 {
		retry.Sleep(ctx, min(wait, quietTime))
	}
	err := errors.Join(ctx.Err(), f.source.Check())
	var kept originals.Kept
	var job api.Job
	if err == nil {
		job, err = turn.Replace(ctx, transcode.Film{Path: f.path, NewPath: f.newPath, Size: f.size, Format: f.format,
			Commit: func(result string) (err error) {
				kept, err = originals.Replace(originals.Replacement{Source: f.source, Result: result, Name: filepath.Base(f.newPath), Keep: b.opts.Keep})
				return err
			}})
	}
	isReplaced := kept.Result.Size > 0 && kept.Result.IsAt(f.newPath) && kept.Original.IsAt(kept.Path()) // a share may do what it reports as failed
	if err != nil && !isReplaced {
		b.end(ctx, f, err)
		return
	}

	b.rememberResult(f)
	original := kept.Path()
	if b.opts.Keep == 0 {
		original = ""
		b.freed.Store(true)
	}
	b.report.shrunk(f, kept, original, job)
	b.hook.shrunk(kept, original)
}

func (s *Shrinker) rememberResult(f *film) {
	why, _ := reasonFor(replace.ErrOwnResult)
	if f.Copies {
		why, _ = reasonFor(replace.ErrNothingToChange)
	}
	if info, err := os.Lstat(f.newPath); err == nil {
		s.memory.add(f.newPath, info, finding{Recipe: s.recipe.id, Reason: why})
	}
}

// end reports a film that was not shrunk, or stops the batch.
func (b *batch) end(ctx context.Context, f *film, err error) {
	switch gone := b.checkRoot(); {
	case ctx.Err() != nil:
		return
	case gone != nil:
		b.stop(gone)
		return
	case outcome.StopsAll(err) && !files.IsDiskFull(err):
		b.stop(err)
		return
	}
	f.settle(err)
	if entries, _ := os.ReadDir(filepath.Dir(f.path)); len(entries) == 0 {
		f.reason, f.err = reason{}, errors.New("its folder is gone or empty: it was moved, or its disk is disconnected")
	} else if f.reason.Code != noSpace {
		b.remember(ctx, f)
	}
	b.report.ended(f)
}
