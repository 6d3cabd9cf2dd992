package worker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/damage"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
)

// parallelFetches is how many parts are fetched at once.
const parallelFetches = 4

// assemble joins the outputs of the job's other tasks, and verifies the result against the index of
// the input.
func (w *Worker) assemble(ctx context.Context, t *taskRun) (taskOutput, error) {
	if len(cardFailures{w, t}.doubtfulParts()) > 0 {
		return taskOutput{}, errDoubtfulParts
	}
	index, err := w.index(ctx, t)
	if err != nil {
		return taskOutput{}, err
	}
	join, err := w.fetchParts(ctx, t)
	if err != nil {
		return taskOutput{}, err
	}
	p := w.params(t, "out")
	report, err := w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
		return w.cfg.FFmpeg.Assemble(ctx, p, index, join, progress)
	})
	if err == nil {
		err = t.packLadder(ctx, w.cfg.Packer, p, &report, join.PartFiles()...)
	}
	os.RemoveAll(t.partsDir()) // storing the result may need their space
	if err == nil {
		err = w.checkSize(t, report.Bytes)
	}
	if err != nil {
		return taskOutput{}, err
	}
	verdict, err := t.prover.verdict(ctx, p, &report)
	if err != nil {
		return taskOutput{}, err
	}
	made, err := w.storeOutput(ctx, t, p, report, verdict)
	made.units = 0
	return made, err
}

// checkOlderNodes returns [ffmpeg.ErrMismatch] if a node from below format level 9 may make segments
// of the job, and would give them other colours.
func (t *taskRun) checkOlderNodes() error {
	if t.task.Kind == state.Convert || t.task.Kind.Measures() || t.job.Input.Content.Detailed || !t.plan.Video.CorrectsColors() {
		return nil
	}
	return &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "Until the upgrade is finished, segments of this video could differ in colour."}
}

// A partsError lists finished tasks whose outputs cannot be read.
type partsError struct {
	error
	parts []state.TaskID
}

func (e *partsError) Unwrap() error { return e.error }

// partTries is the number of earlier attempts after which a part counts as lost, even though every
// node has said each time that it has no copy.
const partTries = 2

// partsLost reports whether assembly is impossible because all copies of a finished part are gone.
// Unreachable nodes may still have a copy, so they are only given up on in the last attempt, after
// which the job would fail.
func (t *taskRun) partsLost(err error) bool {
	if _, ok := errors.AsType[*partsError](err); !ok {
		return false
	}
	failures := len(t.task.Failures(t.job.RetriedAt))
	return errors.Is(err, blobs.ErrNotFound) && failures >= partTries || isUnreachable(err) && failures >= state.MaxAttempts-1
}

// fetchParts makes local files of the outputs that the assembly joins.
func (w *Worker) fetchParts(ctx context.Context, t *taskRun) (encode.Join, error) {
	join := encode.Join{Chunks: map[string]ffmpeg.OwnFile{}}
	parts := w.finished(t, state.Segment, state.Audio)
	files, err := w.fetchOutputs(ctx, t, parts)
	if err != nil {
		return join, err
	}
	for i, k := range parts {
		for _, spot := range k.Damage {
			join.Damage = append(join.Damage, damage.Spot(spot))
		}
		path := files[i][0]
		join.Chunks[path] = files[i]
		if k.Kind == state.Segment {
			join.Segments = append(join.Segments, media.Segment{From: k.From, To: k.To})
			join.Parts = append(join.Parts, path)
		} else {
			join.Rest = path
		}
	}
	return join, nil
}

// partsDir returns the folder for the outputs of other tasks. FFmpeg may only read it, because it has links to chunks.
func (t *taskRun) partsDir() string { return filepath.Join(t.dir, "parts") }

// linkedChunks says for the outputs of each kind of task up to how many chunks are linked instead of copied.
var linkedChunks = map[state.TaskKind]int{state.Segment: ffmpeg.MaxFiles, state.Audio: ffmpeg.MaxOwnFiles}

// passOnDamage returns the damage that a part has found, for the assembly. If the state cannot store that yet, it becomes notes.
func (w *Worker) passOnDamage(t *taskRun, report *encode.Report) (spots []state.DamagedSpot) {
	if t.task.Kind.Completes() || t.task.Kind.Measures() {
		return nil
	}
	if w.cfg.State.View().Level() < state.PreserveLevel {
		report.Notes = append(report.Notes, damage.Notes(report.Damage)...)
		return nil
	}
	for _, spot := range report.Damage {
		spots = append(spots, state.DamagedSpot(spot))
	}
	return spots
}

// finished returns the job's tasks of these kinds that have an output.
func (w *Worker) finished(t *taskRun, kinds ...state.TaskKind) (all []*state.Task) {
	for k := range w.cfg.State.View().TasksOf(t.job.ID) {
		if k.State == state.Finished && k.Output != nil && slices.Contains(kinds, k.Kind) {
			all = append(all, k)
		}
	}
	return all
}

func outputBytes(tasks []*state.Task) (sum int64) {
	for _, k := range tasks {
		sum += k.Output.Blob.Size
	}
	return sum
}

// fetchOutputs makes local files of the outputs of tasks. If the error is a [*partsError], those that it lists are nil.
func (w *Worker) fetchOutputs(ctx context.Context, t *taskRun, tasks []*state.Task) ([]ffmpeg.OwnFile, error) {
	if err := os.MkdirAll(t.partsDir(), 0o700); err != nil {
		return nil, err
	}
	ffmpeg.BeginPhase(ctx, ffmpeg.Reading, outputBytes(tasks))
	patience, cancel := context.WithCancel(ctx) // after one failure, each other part is tried only once
	defer cancel()
	files, places := make([]ffmpeg.OwnFile, len(tasks)), make(chan struct{}, parallelFetches)
	var wg sync.WaitGroup
	var mu sync.Mutex // guards the field below
	var failed partsError
	for i, k := range tasks {
		wg.Go(func() {
			places <- struct{}{}
			defer func() { <-places }()
			path, from := filepath.Join(t.partsDir(), fmt.Sprint(k.Seq)), input.Stored(w.cfg.Blobs, k.Output.Blob)
			err := w.fetch(patience, t.attempt, func() (err error) {
				files[i], err = from.PlaceChunks(ctx, path, linkedChunks[k.Kind])
				return err
			})
			if err == nil {
				ffmpeg.AddActivity(ctx, int(k.Output.Blob.Size))
				return
			}
			mu.Lock()
			defer mu.Unlock()
			failed.error, failed.parts = cmp.Or(failed.error, fmt.Errorf("read the output of task %s: %w", k.ID, err)), append(failed.parts, k.ID)
			cancel()
		})
	}
	wg.Wait()
	if failed.error != nil {
		return files, &failed
	}
	return files, nil
}
