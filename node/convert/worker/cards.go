package worker

import (
	"context"
	"errors"
	"slices"

	"malla/cluster/state"
	"malla/node/ffmpeg"
)

// An EncoderChanger plans a job again after its graphics cards have failed.
type EncoderChanger interface {
	AfterCardFailure(ctx context.Context, j *state.Job, log string) (state.ChangeEncoder, error)
}

// cardFailures deals with those of the job of a task.
type cardFailures struct {
	worker *Worker
	run    *taskRun
}

// attempts returns the attempts that have failed on a card.
func (c cardFailures) attempts() (all []state.Attempt) {
	for k := range c.worker.cfg.State.View().TasksOf(c.run.job.ID) {
		all = append(all, slices.DeleteFunc(slices.Clone(k.Tries), func(a state.Attempt) bool { return a.Reason != state.ReasonCardFailed })...)
	}
	return all
}

func (c cardFailures) nodes() (all []state.NodeID) {
	for _, a := range c.attempts() {
		all = append(all, a.Node)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// leave ends an attempt that has failed on a graphics card. The job continues on other nodes with such cards, or else starts
// over with the next encoder. It returns false if neither is possible.
func (c cardFailures) leave(ctx context.Context, err error) bool {
	w, t := c.worker, c.run
	told, _ := errors.AsType[*ffmpeg.Error](err)
	view := w.cfg.State.View()
	job, _ := view.Job(t.job.ID)
	if t.job.Encoder == "" || len(job.EncoderChanges) != len(t.job.EncoderChanges) {
		return false
	}

	failed := append(c.nodes(), w.cfg.Node)
	mayWork := func(id state.NodeID) bool { return !slices.Contains(failed, id) }
	cameBack := slices.ContainsFunc(t.task.Tries, func(a state.Attempt) bool { return a.Node == w.cfg.Node && a.Reason == state.ReasonCardFailed })
	if w.cfg.Workers != nil && slices.ContainsFunc(w.cfg.Workers(t.task.Needs), mayWork) && !cameBack {
		w.handBack(ctx, t, state.Release{Reason: state.ReasonCardFailed, Avoid: true})
		return true
	}
	change, err := w.cfg.Changer.AfterCardFailure(ctx, &job, told.Log)
	if err != nil {
		w.log.WarnContext(ctx, "cannot give a job to another encoder", "job", job.ID, "err", err)
		return false
	}
	w.propose(ctx, t, change)
	return true
}

var errDoubtfulParts = errors.New("a graphics card has made some segments before it failed")

// doubtfulParts returns the segments that a card has begun before it failed at another. Only some of their pictures were checked.
func (c cardFailures) doubtfulParts() (parts []state.TaskID) {
	failures := c.attempts()
	for _, k := range c.worker.finished(c.run, state.Segment) {
		if slices.ContainsFunc(failures, func(a state.Attempt) bool { return a.Node == k.Node && k.AssignedAt.Before(a.Ended) }) {
			parts = append(parts, k.ID)
		}
	}
	return parts
}
