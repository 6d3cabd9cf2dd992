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
	for _, part := range join.Parts { // storing the result needs their space
		os.Remove(part)
	}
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

// fetchParts writes the outputs that the assembly joins to local files.
func (w *Worker) fetchParts(ctx context.Context, t *taskRun) (encode.Join, error) {
	var join encode.Join
	parts := w.finished(t, state.Segment, state.Audio)
	paths, err := w.fetchOutputs(ctx, t, parts)
	for i, k := range parts {
		for _, spot := range k.Damage {
			join.Damage = append(join.Damage, damage.Spot(spot))
		}
		if k.Kind == state.Segment {
			join.Segments = append(join.Segments, media.Segment{From: k.From, To: k.To})
			join.Parts = append(join.Parts, paths[i])
		} else {
			join.Rest = paths[i]
		}
	}
	return join, err
}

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

// fetchOutputs writes the outputs of tasks to local files. If the error is a [*partsError], their paths are "".
func (w *Worker) fetchOutputs(ctx context.Context, t *taskRun, tasks []*state.Task) ([]string, error) {
	patience, cancel := context.WithCancel(ctx) // after one failure, each other part is tried only once
	defer cancel()
	paths, places := make([]string, len(tasks)), make(chan struct{}, parallelFetches)
	var wg sync.WaitGroup
	var mu sync.Mutex // guards the field below
	var failed partsError
	for i, k := range tasks {
		wg.Go(func() {
			places <- struct{}{}
			defer func() { <-places }()
			path := filepath.Join(t.dir, fmt.Sprintf("part-%d", k.Seq))
			err := w.fetch(patience, t.attempt, func() error { return input.Stored(w.cfg.Blobs, k.Output.Blob).Place(ctx, path) })
			if err == nil {
				paths[i] = path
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
		return paths, &failed
	}
	return paths, nil
}
