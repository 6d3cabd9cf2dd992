package worker

import (
	"context"
	"crypto/rand"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"malla/cluster/state"
	"malla/node/input"
)

// sharedInputs holds one copy of a job's input for all its tasks on this node, however many slots there are.
type sharedInputs struct {
	state   state.Views
	scratch string
	log     *slog.Logger

	mu    sync.Mutex // guards the field below, and users and keep of its values
	byJob map[state.JobID]*sharedInput
}

type sharedInput struct {
	dir   string
	users int
	keep  bool // segments read it, so it stays until the last one is finished

	growing atomic.Pointer[growingExtract] // see [arrivingSource.follow]
	held    atomic.Bool                    // see [source.holdExtract]

	turn           chan struct{} // holds a value while a task uses the fields below
	whole          *input.File
	extract        []string    // see [source.nonVideo]
	fetchedExtract *input.File // nil unless it has those paths
	burnText       []byte
}

// path returns a path for a file that a task adds.
func (in *sharedInput) path(name string, t *taskRun) string {
	return filepath.Join(in.dir, name+"-"+t.id)
}

// withShared calls use with the shared files of the task's job, when no other task does.
func (w *Worker) withShared(ctx context.Context, t *taskRun, use func(*sharedInput) error) error {
	if t.shared == nil {
		t.shared = w.inputs.acquire(t)
	}
	w.updateStatus(t.attempt, func(r *running) { r.fetching++ }) // the other task is watched for progress
	select {
	case t.shared.turn <- struct{}{}:
		defer func() { <-t.shared.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	w.updateStatus(t.attempt, func(r *running) { r.fetching, r.shared = r.fetching-1, t.shared.dir })

	if err := os.MkdirAll(t.shared.dir, 0o700); err != nil {
		return err
	}
	return use(t.shared)
}

// loadBurnText sets t.burnText if the job burns in text subtitles. Finding embedded ones means reading the whole input.
func (w *Worker) loadBurnText(ctx context.Context, t *taskRun) (err error) {
	if t.burnText != nil || !t.plan.Video.BurnsText() {
		return nil
	}
	if t.plan.Video.Burned.IsFile() {
		t.burnText, err = w.cfg.FFmpeg.ReadBurnText(ctx, w.params(t, "subtitles"))
		return err
	}
	paths, err := t.source.whole(ctx)
	if err != nil {
		return err
	}
	return w.withShared(ctx, t, func(in *sharedInput) error {
		if in.burnText == nil {
			text, err := w.cfg.FFmpeg.ReadBurnText(ctx, w.params(t, "subtitles", paths...))
			if err := t.source.check(err); err != nil {
				return err
			}
			in.burnText = text
		}
		t.burnText = in.burnText
		return nil
	})
}

func (all *sharedInputs) acquire(t *taskRun) *sharedInput {
	all.mu.Lock()
	defer all.mu.Unlock()
	in := all.byJob[t.job.ID]
	if in == nil {
		in = &sharedInput{dir: filepath.Join(all.scratch, "input-"+rand.Text()), turn: make(chan struct{}, 1)}
		all.byJob[t.job.ID] = in
	}
	in.users++
	in.keep = in.keep || encodesPart(&t.task)
	return in
}

// kept reports whether other segments of a job use a whole input.
func (all *sharedInputs) kept(job state.JobID) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.byJob[job] != nil && all.byJob[job].keep
}

// release ends a task's use of its job's input.
func (all *sharedInputs) release(t *taskRun) {
	if t.shared == nil {
		return
	}
	all.mu.Lock()
	t.shared.users--
	unused := t.shared.users == 0
	all.mu.Unlock()
	if unused {
		t.shared.growing.Load().abandon()
	}
	all.dropUnused(all.state.View())
}

// dropUnused deletes the inputs that no task uses or will need.
func (all *sharedInputs) dropUnused(view *state.View) {
	var unused []*sharedInput
	all.mu.Lock()
	for job, in := range all.byJob {
		if in.users == 0 && !hasUnfinished(view, job, in.serves) {
			unused = append(unused, in)
			delete(all.byJob, job)
		}
	}
	all.mu.Unlock()

	for _, in := range unused {
		closeAll([]*input.File{in.whole, in.fetchedExtract})
		if err := os.RemoveAll(in.dir); err != nil {
			all.log.Warn("cannot delete the copy of an input", "err", err)
		}
	}
}

// closeAll closes the files that are not nil.
func closeAll(files []*input.File) {
	for _, f := range files {
		if f != nil {
			f.Close()
		}
	}
}

func encodesPart(k *state.Task) bool {
	return k.Kind == state.Segment || k.Kind == state.FirstPass || k.Kind == state.Sample
}

// serves reports whether the files are worth keeping for a task. The lock of [sharedInputs] must be held.
func (in *sharedInput) serves(k *state.Task) bool {
	readsWhole := in.keep && encodesPart(k)
	hasOwnExtract := in.held.Load() || in.growing.Load().complete()
	readsExtract := k.Kind == state.AudioPiece || (k.Kind == state.Audio && hasOwnExtract)
	return readsWhole || readsExtract
}

func hasUnfinished(view *state.View, job state.JobID, wanted func(*state.Task) bool) bool {
	for k := range view.TasksOf(job) {
		if wanted(k) && (k.State == state.Blocked || k.State == state.Waiting || k.State == state.Assigned) {
			return true
		}
	}
	return false
}
