package worker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
)

// An output takes what an attempt has made: a [storedOutput] or a [localOutput].
type output interface {
	// scratchBytes returns how much of the space that the attempt needs must be reserved in its scratch folder.
	scratchBytes(needed int64) int64
	// folder returns where the encoder writes, or "" for the scratch folder.
	folder() (dir string, remove func())
	// watch is called while the encoder writes the file at path. stop returns an error of the disk.
	watch(ctx context.Context, path string) (stop func() error)

	// keep takes over the file at path, and write the extract that r reads.
	keep(ctx context.Context, path string) (blobs.Blob, error)
	write(ctx context.Context, r io.Reader) (blobs.Blob, error)
	// release is called once a record references what was kept, and discard if none will.
	release(ctx context.Context)
	discard(ctx context.Context)

	// explain adapts the report of a failure.
	explain(report *state.FailTask, err error)
}

// outputOf returns the output of an attempt.
func (w *Worker) outputOf(t *taskRun) output {
	if w.cfg.Local != nil {
		return localOutput{w, t}
	}
	return storedOutput{w, t}
}

// A storedOutput is stored on enough nodes, under the id of its attempt.
type storedOutput struct {
	w *Worker
	t *taskRun
}

// errStoreOutput marks the errors of storing an output.
var errStoreOutput = errors.New("store output")

func (storedOutput) scratchBytes(needed int64) int64 { return needed }
func (storedOutput) folder() (string, func())        { return "", func() {} }
func (storedOutput) explain(*state.FailTask, error)  {}

func (storedOutput) watch(context.Context, string) func() error { return func() error { return nil } }

func (o storedOutput) keep(ctx context.Context, path string) (blobs.Blob, error) {
	o.t.space.release() // each chunk reserves its own
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return blobs.Blob{}, fmt.Errorf("store output: %w", err)
	}
	defer f.Close()
	blob, err := o.store(ctx, f)
	if err != nil {
		return blobs.Blob{}, fmt.Errorf("%w: %w", errStoreOutput, err)
	}
	return blob, nil
}

func (o storedOutput) write(ctx context.Context, r io.Reader) (blobs.Blob, error) {
	return o.w.cfg.Intake.Write(ctx, o.t.id, r, blobs.MaxBlobSize)
}

func (o storedOutput) release(ctx context.Context) {
	if err := o.w.cfg.Intake.Forget(o.t.id); err != nil {
		o.w.log.WarnContext(ctx, "cannot release the upload of a task's output", "err", err)
	}
}

// discard works even if ctx has ended.
func (o storedOutput) discard(ctx context.Context) {
	if err := o.w.cfg.Intake.Discard(context.WithoutCancel(ctx), o.t.id); err != nil {
		o.w.log.WarnContext(ctx, "cannot discard a task's output; garbage collection will delete it", "err", err)
	}
}

// A localOutput becomes one of the [LocalFiles].
type localOutput struct {
	w *Worker
	t *taskRun
}

func (localOutput) discard(context.Context) {} // it is removed with its source

// release removes what only the audio task needed, once that is finished.
func (o localOutput) release(context.Context) {
	for _, ref := range o.t.consumed {
		o.w.cfg.Local.Drop(ref)
	}
}

func (o localOutput) scratchBytes(needed int64) int64 {
	if o.t.task.Kind.Completes() { // the planner has checked the destination
		return 0
	}
	return needed
}

func (o localOutput) folder() (string, func()) {
	if !o.t.task.Kind.Completes() || o.t.job.Estimate {
		return "", func() {}
	}
	dir, remove := o.w.cfg.Local.ResultFolder(o.t.job.Input.Content.Blob.Ref)
	if ffmpeg.CheckPath(dir) != nil { // the result is copied there
		return "", remove
	}
	return dir, remove
}

func (o localOutput) watch(ctx context.Context, path string) func() error {
	if !o.t.plan.Tracks.Copied().Film || runtime.GOOS == "windows" { // where an open file cannot be replaced
		return func() error { return nil }
	}
	return writeBehind(ctx, path)
}

func (o localOutput) keep(_ context.Context, path string) (blobs.Blob, error) {
	return o.w.cfg.Local.Keep(o.t.job.Input.Content.Blob.Ref, path)
}

func (o localOutput) write(ctx context.Context, r io.Reader) (blobs.Blob, error) {
	path := filepath.Join(o.t.dir, "extract")
	if err := writeFile(o.w.cfg.Blobs, path, r); err != nil {
		return blobs.Blob{}, err
	}
	return o.keep(ctx, path)
}

// explain names the user's folders, and makes failures final that no other node could avoid.
func (o localOutput) explain(report *state.FailTask, err error) {
	code := failureCode(err)
	ownDisk := o.t.encoder.isMember() || errors.Is(err, blobs.ErrFull)
	switch {
	case code == state.FailedDiskFull && ownDisk && o.t.outDir != "":
		report.Reason, report.Final = "there is no free space left at the destination: free some", true
	case code == state.FailedDiskFull && ownDisk:
		report.Reason, report.Final = "there is no free space left in your cache directory: free some, or set XDG_CACHE_HOME", true
	case code == state.FailedInputChanged:
		report.Final = true
	case code == state.FailedNodeProblem && errors.Is(err, fs.ErrPermission):
		report.Reason = "malla may not write to the destination or to your cache directory: check the permissions"
	}
}
