// Package worker runs the conversion tasks that the replicated state assigns to this node.
//
// A worker gets no start or stop messages. It watches the state, runs the tasks assigned to it, and
// stops those that no longer are. Every report names its attempt, so a report from a worker that
// was given up on has no effect.
//
// # Concurrency
//
// Run is called once. The other methods are safe for concurrent use.
package worker

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/proof"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/input/arriving"
	"malla/node/media"
)

// Config configures a [Worker].
type Config struct {
	Node     state.NodeID
	State    state.Views
	Proposer state.Proposer
	Blobs    input.Blobs
	Intake   BlobWriter
	Arriving arriving.Uploads
	Local    LocalFiles // nil unless the node runs for one command
	FFmpeg   Converter  // nil if this node has no FFmpeg; its tasks are then handed back
	Packer   Packer
	Judge    Judge // of results that may replace their input
	Changer  EncoderChanger
	Describe func(blobs.Blob, media.Info) state.Content // converts a probe result to the form stored in the state
	Recall   func(state.Content) media.Info             // the inverse of Describe
	Scratch  string                                     // directory for temporary files; emptied at start
	Threads  int                                        // threads for an unsegmented conversion
	Slots    int                                        // concurrent tasks per queue
	Workers  func(needs uint64) []state.NodeID          // that can now run tasks with these needs; nil: only this node
	Memory   func() (used, total uint64)                // of this machine; nil: unlimited
	Metrics  Metrics
	Now      func() time.Time // the mesh's clock
	Logger   *slog.Logger
}

// BlobWriter stores the output of tasks.
type BlobWriter interface {
	blobs.Writer
	// Discard deletes what was written under the id and will never be referenced.
	Discard(ctx context.Context, id string) error
}

// LocalFiles keeps outputs as files of this machine, instead of storing them. The jobs' inputs are such files too.
type LocalFiles interface {
	// ResultFolder returns a folder for the result that is made from an input, or "" if any will do.
	ResultFolder(input blobs.Ref) (dir string, remove func())
	// Keep takes over an output.
	Keep(input blobs.Ref, path string) (blobs.Blob, error)
	// Drop removes one.
	Drop(output blobs.Ref)
}

// Converter runs FFmpeg.
type Converter interface {
	Convert(ctx context.Context, p encode.Task, progress func(ffmpeg.Progress)) (encode.Report, error)
	Prove(ctx context.Context, p ffmpeg.Params, claim proof.Claim, progress func(ffmpeg.Progress)) (proof.Evidence, error)
	ProveSegment(ctx context.Context, p encode.Task, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (proof.Segment, ffmpeg.Result, error)
	ReadBurnText(ctx context.Context, p encode.Task) ([]byte, error)
	Segment(ctx context.Context, p encode.Task, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (encode.Report, error)
	Audio(ctx context.Context, p encode.Task, progress func(ffmpeg.Progress)) (encode.Report, error)
	Sound(ctx context.Context, p encode.Task, piece plan.SoundPiece, progress func(ffmpeg.Progress)) (encode.Report, error)
	Assemble(ctx context.Context, p encode.Task, x media.Index, j encode.Join, progress func(ffmpeg.Progress)) (encode.Report, error)
	Sample(ctx context.Context, p encode.Task, at plan.Sample, progress func(ffmpeg.Progress)) (encode.Report, error)
	SampleAudio(ctx context.Context, p encode.Task, progress func(ffmpeg.Progress)) (encode.Report, error)
}

// Metrics records how attempts ended.
type Metrics interface {
	Ended(ok bool, took time.Duration, in, out int64) // in is 0 if the output is only a part of the result
	Redone()                                          // the parts did not fit, so a job is redone in one piece
}

// attempt identifies one attempt at a task.
type attempt struct {
	task   state.TaskID
	number int
}

// running is the status of an attempt in progress on this node.
type running struct {
	stop     context.CancelFunc
	waiting  bool // for a slot in its queue
	fetching int  // number of reads that wait for unreachable nodes
	hasInput bool
	progress ffmpeg.Progress
	outlook  Outlook
	phase    phase
	dir      string       // scratch folder; "" until it is created
	partsDir string       // see [taskRun.partsDir]
	outDir   string       // of its output; "" if that is dir
	shared   string       // folder of its [sharedInput], if it uses one
	moved    atomic.Int64 // bytes read, written and stored so far
	size     int64        // of the files in its folders
	written  time.Time    // latest change of a file in its folders
}

// Worker runs tasks. The zero value is not usable; see New.
type Worker struct {
	cfg     Config
	log     *slog.Logger
	slots   *slots
	budgets cpuBudgets
	inputs  *sharedInputs

	// These are nil unless the worker runs the tasks of a helper.
	helper *Helper
	host   *Worker // of this node's own tasks

	storeRate atomic.Int64 // see [Worker.StoreRate]

	mu      sync.Mutex           // guards the field below
	running map[attempt]*running // attempts in progress
	loops   sync.WaitGroup
}

// New returns a Worker that does nothing until Run is called.
func New(cfg Config) *Worker {
	inputs := &sharedInputs{state: cfg.State, scratch: cfg.Scratch, log: cfg.Logger, byJob: map[state.JobID]*sharedInput{}}
	return &Worker{cfg: cfg, log: cfg.Logger, slots: newSlots(cfg.Slots), inputs: inputs, running: map[attempt]*running{}}
}

// Run runs the tasks assigned to this node until ctx ends, and returns once every attempt has
// stopped.
func (w *Worker) Run(ctx context.Context) error {
	if err := w.emptyScratch(); err != nil {
		return err
	}
	defer w.loops.Wait()
	done := map[attempt]bool{} // ended here, but still assigned in the state
	ended := make(chan attempt)
	for {
		view := w.cfg.State.View()
		mine := map[attempt]bool{}
		for t := range view.TasksOn(w.cfg.Node) {
			mine[attempt{t.ID, t.Attempt}] = true
		}
		w.stopOthers(mine)
		w.inputs.dropUnused(view)
		for a := range done {
			if !mine[a] {
				delete(done, a)
			}
		}
		for a := range mine {
			if !done[a] {
				w.start(ctx, a, ended)
			}
		}
		select {
		case <-view.Changed():
		case a := <-ended:
			done[a] = true
			w.forget(a)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// stopOthers stops the attempts that the state no longer assigns to this node.
func (w *Worker) stopOthers(mine map[attempt]bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for a, r := range w.running {
		if !mine[a] {
			r.stop()
		}
	}
}

// start starts an attempt unless it is already running.
func (w *Worker) start(ctx context.Context, a attempt, ended chan<- attempt) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.running[a] != nil {
		return
	}
	run, stop := context.WithCancel(ctx)
	w.running[a] = &running{stop: stop}
	run = ffmpeg.WithActivity(run, &w.running[a].moved)
	run = ffmpeg.WithPhases(run, func(p ffmpeg.Phase, bytes int64) {
		w.updateStatus(a, func(r *running) { r.beginPhase(p, bytes) })
	})
	w.loops.Go(func() {
		defer stop()
		w.attempt(ctx, run, a)
		select {
		case ended <- a:
		case <-ctx.Done():
		}
	})
}

func (w *Worker) forget(a attempt) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.running, a)
}

// updateStatus updates the status of a running attempt.
func (w *Worker) updateStatus(a attempt, change func(*running)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r := w.running[a]; r != nil {
		change(r)
	}
}

// A Progress is the progress of a running task.
type Progress struct {
	ffmpeg.Progress
	Waiting bool  // for a slot in its queue, or for nodes that have its input
	Moved   int64 // changes whenever bytes are fetched, read, written or stored

	Outlook
	Fetching bool // it does not have its input yet
	PhaseProgress
}

// Progress returns the progress of the tasks running on this node.
func (w *Worker) Progress() map[state.TaskID]Progress {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := make(map[state.TaskID]Progress, len(w.running))
	for a, r := range w.running {
		size, written := filesIn(r.dir, r.partsDir, r.outDir, r.shared)
		if !written.Equal(r.written) && size == r.size { // holes were filled, or bytes moved within a file
			r.moved.Add(1)
		}
		r.size, r.written = size, written
		moved := r.moved.Load()
		all[a.task] = Progress{
			Progress: r.progress, Waiting: r.waiting || r.fetching > 0, Moved: size + moved, Outlook: r.outlook, Fetching: !r.hasInput,
			PhaseProgress: r.phase.progress(moved, r.progress.Fraction, time.Now()),
		}
	}
	return all
}

// filesIn returns the total size of the files in the folders, and when one last changed.
func filesIn(dirs ...string) (size int64, written time.Time) {
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // it may be gone by now, or not made yet
		for _, e := range entries {
			info, err := os.Lstat(filepath.Join(dir, e.Name())) // on Windows, a listing lags behind open files
			if err != nil {
				continue
			}
			size += info.Size()
			if info.ModTime().After(written) {
				written = info.ModTime()
			}
		}
	}
	return size, written
}

// Busy returns the number of running attempts.
func (w *Worker) Busy() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.running)
}
