package worker

import (
	"context"
	"errors"
	"slices"
	"time"

	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Helper is a convert-only node that is connected to this one. This node runs its attempts, and makes every
// decision and every report. The helper only runs the encoder.
type Helper struct {
	Node    state.NodeID
	Slots   int
	Threads int
	Memory  func() (used, total uint64)
	Scratch string // on this node
	Encoder Remote
}

// Remote encodes on a helper, and checks the outputs. The methods are otherwise those of a [Converter].
type Remote interface {
	Segment(ctx context.Context, l Loan, p encode.Task, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (encode.Report, error)
	Convert(ctx context.Context, l Loan, p encode.Task, progress func(ffmpeg.Progress)) (encode.Report, error)
}

// A Loan is an attempt that a helper works on.
type Loan struct {
	Job     state.JobID
	Task    state.TaskID
	Attempt int
	Spans   []media.Span // of the input, which has no other bytes; nil: all. If others are read, the error is [ErrHole]
	Moved   func()       // tells that the helper is active, although FFmpeg shows no progress
	Done    func()       // tells that it has delivered its output, so its next task may start during the check
}

// For returns a Worker for the tasks that are assigned to a helper.
func (w *Worker) For(h Helper) *Worker {
	cfg := w.cfg
	cfg.Node, cfg.Slots, cfg.Memory, cfg.Scratch, cfg.Metrics = h.Node, h.Slots, h.Memory, h.Scratch, noMetrics{w.cfg.Metrics}
	cfg.Logger = cfg.Logger.With("for", h.Node)
	lender := New(cfg)
	lender.helper, lender.host = &h, w
	return lender
}

// noMetrics leaves the counting of attempts to the helper.
type noMetrics struct{ Metrics }

func (noMetrics) Ended(bool, time.Duration, int64, int64) {}

func (w *Worker) loan(t *taskRun) Loan {
	moved := func() { w.updateStatus(t.attempt, func(r *running) { r.moved.Add(1) }) }
	return Loan{Job: t.job.ID, Task: t.task.ID, Attempt: t.number, Spans: t.spans, Moved: moved, Done: t.freeSlot}
}

// lentSegments returns the finished segments of a job that did not come from members.
func (w *Worker) lentSegments(t *taskRun) (all []state.TaskID) {
	view := w.cfg.State.View()
	for _, k := range w.finished(t, state.Segment) {
		if _, member := view.Node(k.Node); !member && !slices.ContainsFunc(k.Tries, func(a state.Attempt) bool { return a.Reason == schedule.ReasonNotLent }) {
			all = append(all, k.ID)
		}
	}
	return all
}

// cannotJoin reports whether err of an assembly may be the fault of its segments.
func cannotJoin(err error) bool {
	return errors.Is(err, ffmpeg.ErrMismatch) || errors.Is(err, ffmpeg.ErrBadOutput)
}
