package worker

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
)

// wholeInputs holds one copy of a job's input for all its tasks on this node, however many slots there are.
type wholeInputs struct {
	mu    sync.Mutex // guards the field below, and users and keep of its values
	byJob map[state.JobID]*wholeInput
}

type wholeInput struct {
	dir   string
	users int
	keep  bool // segments read it, so it stays until the last one is finished

	growing atomic.Pointer[growingExtract] // see [Worker.followUpload]

	turn     chan struct{} // holds a value while a task uses the fields below
	paths    []string
	extract  []string // see [Worker.nonVideoInput]
	burnText []byte
}

// withInput is like withShared, but first fetches the whole input.
func (w *Worker) withInput(ctx context.Context, t *taskRun, use func(*wholeInput) error) error {
	if t.upload != nil {
		return errAwaitsUpload
	}
	return w.withShared(ctx, t, func(in *wholeInput) error {
		if err := w.fillInput(ctx, t); err != nil {
			return fmt.Errorf("read input %s: %w", t.job.Input.Content.Blob.Ref.Short(), err)
		}
		return use(in)
	})
}

// withShared calls use with the shared files of the task's job, when no other task does.
func (w *Worker) withShared(ctx context.Context, t *taskRun, use func(*wholeInput) error) error {
	if t.input == nil {
		t.input = w.inputs.acquire(t, w.cfg.Scratch)
	}
	w.updateStatus(t.attempt, func(r *running) { r.fetching++ }) // the other task is watched for progress
	select {
	case t.input.turn <- struct{}{}:
		defer func() { <-t.input.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	w.updateStatus(t.attempt, func(r *running) { r.fetching, r.shared = r.fetching-1, t.input.dir })
	return use(t.input)
}

// fillInput fetches the input, unless it is there.
func (w *Worker) fillInput(ctx context.Context, t *taskRun) (err error) {
	in := t.input
	if w.link(t) { // each task makes sure that the file is unchanged
		return nil
	}
	if in.paths == nil {
		in.paths, err = w.fill(ctx, t, t.job.Input.Content.Blob, filepath.Join(in.dir, "in"))
	}
	t.paths = in.paths
	return err
}

// fill creates files, starting with path, whose concatenation is the blob.
func (w *Worker) fill(ctx context.Context, t *taskRun, blob blobs.Blob, path string) (paths []string, err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	if w.cfg.Blobs.LinkServed(blob.Ref, path) {
		return []string{path}, nil
	}
	release, err := w.cfg.Blobs.Reserve(blob.Size)
	if err != nil {
		return nil, err
	}
	defer release()
	err = w.fetch(ctx, t.attempt, func() (err error) {
		paths, err = w.cfg.Blobs.FillFiles(ctx, blob.Ref, path, ffmpeg.MaxFiles)
		return err
	})
	if err != nil {
		return nil, err
	}
	return paths, nil
}

// input returns local files with the job's whole input.
func (w *Worker) input(ctx context.Context, t *taskRun) ([]string, error) {
	err := w.withInput(ctx, t, func(*wholeInput) error { return nil })
	return t.paths, err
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
	return w.withInput(ctx, t, func(in *wholeInput) (err error) {
		if in.burnText == nil {
			in.burnText, err = w.cfg.FFmpeg.ReadBurnText(ctx, w.params(t, "subtitles", t.paths...))
		}
		t.burnText = in.burnText
		return err
	})
}

func (all *wholeInputs) acquire(t *taskRun, scratch string) *wholeInput {
	all.mu.Lock()
	defer all.mu.Unlock()
	in := all.byJob[t.job.ID]
	if in == nil {
		in = &wholeInput{dir: filepath.Join(scratch, "input-"+rand.Text()), turn: make(chan struct{}, 1)}
		all.byJob[t.job.ID] = in
	}
	in.users++
	in.keep = in.keep || encodesPart(&t.task)
	return in
}

// kept reports whether other segments of a job use a whole input.
func (all *wholeInputs) kept(job state.JobID) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.byJob[job] != nil && all.byJob[job].keep
}

// releaseInput ends a task's use of its job's input.
func (w *Worker) releaseInput(t *taskRun) {
	if t.linked != nil {
		t.linked.Close()
	}
	if t.input == nil {
		return
	}
	w.inputs.mu.Lock()
	t.input.users--
	unused := t.input.users == 0
	w.inputs.mu.Unlock()
	if unused {
		t.input.growing.Load().abandon()
	}
	w.dropUnusedInputs(w.cfg.State.View())
}

// dropUnusedInputs deletes the inputs that no task uses or will need.
func (w *Worker) dropUnusedInputs(view *state.View) {
	var unused []string
	w.inputs.mu.Lock()
	for job, in := range w.inputs.byJob {
		if in.users == 0 && !hasUnfinished(view, job, in.serves) {
			unused = append(unused, in.dir)
			delete(w.inputs.byJob, job)
		}
	}
	w.inputs.mu.Unlock()
	for _, dir := range unused {
		if err := os.RemoveAll(dir); err != nil {
			w.log.Warn("cannot delete the copy of an input", "err", err)
		}
	}
}

func encodesPart(k *state.Task) bool {
	return k.Kind == state.Segment || k.Kind == state.FirstPass || k.Kind == state.Sample
}

// serves reports whether the files are worth keeping for a task. The lock of [wholeInputs] must be held.
func (in *wholeInput) serves(k *state.Task) bool {
	return in.keep && encodesPart(k) || k.Kind == state.AudioPiece || k.Kind == state.Audio && in.growing.Load().complete()
}

func hasUnfinished(view *state.View, job state.JobID, wanted func(*state.Task) bool) bool {
	for k := range view.TasksOf(job) {
		if wanted(k) && (k.State == state.Blocked || k.State == state.Waiting || k.State == state.Assigned) {
			return true
		}
	}
	return false
}
