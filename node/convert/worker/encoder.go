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

// An encoder runs the encodes of an attempt that a helper could run too: an [ownEncoder] or a [helperEncoder].
type encoder interface {
	segment(ctx context.Context, p encode.Task, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (encode.Report, error)
	convert(ctx context.Context, p encode.Task, progress func(ffmpeg.Progress)) (encode.Report, error)
	// slots and threads are those of the machine that encodes.
	slots() *slots
	threads() int
	// isMember reports whether that machine is a member of the mesh. Only members are believed about costs, and
	// about what is wrong with a file.
	isMember() bool
}

// encoderOf returns the encoder of an attempt.
func (w *Worker) encoderOf(view *state.View, t *taskRun) encoder {
	switch {
	case w.helper == nil:
		return ownEncoder{w}
	case schedule.MayLend(&t.job, &t.task, view):
		return helperEncoder{w, t}
	}
	return ownEncoder{w.host}
}

// An ownEncoder is the FFmpeg of this node.
type ownEncoder struct{ w *Worker }

func (e ownEncoder) slots() *slots { return e.w.slots }
func (e ownEncoder) threads() int  { return e.w.cfg.Threads }
func (ownEncoder) isMember() bool  { return true }

func (e ownEncoder) segment(ctx context.Context, p encode.Task, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (encode.Report, error) {
	return e.w.cfg.FFmpeg.Segment(ctx, p, x, s, progress)
}

func (e ownEncoder) convert(ctx context.Context, p encode.Task, progress func(ffmpeg.Progress)) (encode.Report, error) {
	return e.w.cfg.FFmpeg.Convert(ctx, p, progress)
}

// A helperEncoder lends an attempt to a [Helper].
type helperEncoder struct {
	w *Worker
	t *taskRun
}

func (e helperEncoder) slots() *slots { return e.w.slots }
func (e helperEncoder) threads() int  { return e.w.helper.Threads }
func (helperEncoder) isMember() bool  { return false }

func (e helperEncoder) segment(ctx context.Context, p encode.Task, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (encode.Report, error) {
	return e.w.helper.Encoder.Segment(ctx, e.loan(ctx), p, x, s, progress)
}

func (e helperEncoder) convert(ctx context.Context, p encode.Task, progress func(ffmpeg.Progress)) (encode.Report, error) {
	return e.w.helper.Encoder.Convert(ctx, e.loan(ctx), p, progress)
}

func (e helperEncoder) loan(ctx context.Context) Loan {
	t, moved := e.t, func() { ffmpeg.AddActivity(ctx, 1) }
	return Loan{Job: t.job.ID, Task: t.task.ID, Attempt: t.number, Spans: t.spans, Moved: moved, Done: t.freeSlot}
}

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
	Spans   []media.Span // of the input, which has no other bytes; nil: all. If others are read, the error is [input.ErrHole]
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
