package transcode

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// A Replacer makes results that are proved able to replace their sources. Its caller chooses the files, replaces them, and
// reports on them. Films may be in progress at the same time.
type Replacer struct {
	t    *Transcoder
	last chan struct{} // closed when all films that have entered are queued in the mesh, or have left
}

// A Turn is the place of a film in the order of the work.
type Turn struct {
	r      *Replacer
	before <-chan struct{}
	pass   func() // lets the next film begin; may be called again
	leave  func()
}

// A Film is a source for a [Replacer].
type Film struct {
	Path, NewPath string
	Size          int64
	Format        string

	// Commit gets the complete result, under a hidden name beside the source. What it leaves there is removed.
	Commit func(result string) error

	queued func()
}

// An Objection says why the mesh has made no result that could replace a film, as a clause for users.
type Objection string

func (o Objection) Error() string { return string(o) }

func objectionIn(text string) Objection {
	return Objection(strings.TrimSuffix(strings.TrimPrefix(text, api.OriginalKept), "."))
}

// NewReplacer connects to a mesh. opts.Request must have Replace. It shows the progress of each film on the display, where the
// caller removes it by its path.
func NewReplacer(ctx context.Context, mesh Mesh, opts Options, display *screen.Display) (*Replacer, error) {
	if !slices.ContainsFunc(opts.Conversions.Options, func(o api.OptionText) bool { return o.Name == "drop_tracks" }) { // both came with one release
		return nil, fmt.Errorf("%s is too old for malla shrink: upgrade it, or log out to use only this machine", mesh.Client.Answered())
	}
	t := newTranscoder(&Plan{}, opts)
	t.report.display, t.report.files = display, mostFiles
	if err := t.Connect(ctx, mesh); err != nil {
		return nil, err
	}
	t.sizeWindow(ctx)
	display.Update(func(b *screen.Board) { b.Transfers = t.inPlace == nil })
	r := &Replacer{t, make(chan struct{})}
	close(r.last)
	return r, nil
}

// Enter waits until the mesh has room for another film of that size. The mesh gets the films in the order of these calls, which
// must not overlap. Call [Turn.Leave] when the film has ended.
func (r *Replacer) Enter(ctx context.Context, size int64) (Turn, error) {
	leave, err := r.t.window.enter(ctx, size)
	if err != nil {
		return Turn{}, err
	}
	before, own := r.last, make(chan struct{})
	r.last = own
	return Turn{r, before, sync.OnceFunc(func() { close(own) }), leave}, nil
}

// Leave makes room for the next film. It waits until those before are queued.
func (t Turn) Leave() {
	<-t.before
	t.pass()
	t.leave()
}

// Replace converts a film, and calls its Commit. The error may be an [Objection], or wrap that of Commit or [ErrSourceChanged].
func (t Turn) Replace(ctx context.Context, film Film) (api.Job, error) {
	<-t.before // it ends with ctx too
	film.queued = t.pass
	f := &conversion{Transcoder: t.r.t, filePair: filePair{from: film.Path, to: film.NewPath, size: film.Size}, film: &film}
	known, err := f.findInputs(ctx, []*conversion{f})
	if err != nil {
		return api.Job{}, err
	}
	f.candidates = known[f.size]

	job, err := f.convert(ctx)
	if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Field == "replace" && strings.Contains(problem.Detail, api.OriginalKept) {
		_, text, _ := strings.Cut(problem.Detail, api.OriginalKept)
		err = objectionIn(text)
	}
	return job, err
}

// Resumable is like [Transcoder.Resumable].
func (r *Replacer) Resumable() bool { return r.t.Resumable() }

// ResumeHint tells users how to resume.
func (r *Replacer) ResumeHint() string { return r.t.resumeHint() }

// checkProof returns an error unless a completed job may replace the source, if that is its purpose.
func (f *conversion) checkProof(job api.Job) error {
	switch {
	case f.film == nil || job.Proved:
		return nil
	case job.Objection != "":
		return objectionIn(job.Objection)
	}
	return errors.New("the mesh has not compared the result with it: upgrade all nodes")
}

// A commitError is an error of [Film].Commit. Another attempt could not use the result.
type commitError struct{ error }

func (e commitError) Unwrap() error { return e.error }

// handOver gives a complete result to [Film].Commit, under a name that no other command takes for a leftover.
func (f *conversion) handOver(ctx context.Context, result api.TempFile, part *os.File) error {
	if err := f.checkSource(ctx); err != nil {
		return err
	}
	path := strings.TrimSuffix(part.Name(), "part") + strings.ToLower(rand.Text()[:8]) + ".part"
	if err := files.Rename(part.Name(), path); err != nil {
		return err
	}
	defer os.Remove(path)

	written, err := part.Stat()
	if err != nil {
		return err
	}
	if named, _ := os.Lstat(path); !os.SameFile(named, written) || written.Size() != result.Size {
		return errPartRemoved
	}
	if err := part.Close(); err != nil { // a share may report only now that it could not write
		return err
	}
	if err := f.film.Commit(path); err != nil {
		return commitError{err}
	}

	dir, prefix := filepath.Split(strings.TrimSuffix(part.Name(), "part"))
	entries, _ := os.ReadDir(dir + ".")
	for _, e := range entries { // of a command that was killed just here
		if strings.HasPrefix(e.Name(), prefix) && strings.HasSuffix(e.Name(), ".part") {
			os.Remove(dir + e.Name())
		}
	}
	return nil
}
