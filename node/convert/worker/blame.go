package worker

import (
	"errors"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/ffmpeg"
)

// evidence says whether the file or a machine is to blame when a task of a split film fails. One machine's
// problem must cost only its own work. A node is proven once it has finished a segment of the job.
type evidence struct {
	failures  int  // earlier ones of this task
	mayBeNode bool // another node should try before the file is blamed
	unproven  bool // other nodes are proven, but none on which the task failed
	cleared   bool // every node that made wrong pictures for the task has since encoded another segment correctly
}

// evidence counts the current attempt as failed.
func (w *Worker) evidence(t *taskRun) (e evidence) {
	failed, proven, split := map[state.NodeID]bool{w.cfg.Node: true}, map[state.NodeID]bool{}, false
	suspects := map[state.NodeID]time.Time{} // since when
	for _, a := range slices.Backward(t.task.Failures(t.job.RetriedAt)) {
		e.failures++
		if a.WrongPictures {
			suspects[a.Node] = a.Ended
		}
		failed[a.Node] = failed[a.Node] || a.Cause == state.Errored || a.Cause == state.Crashed
	}
	_, failedBefore := suspects[w.cfg.Node]
	for k := range w.cfg.State.View().TasksOf(t.job.ID) {
		if k.Kind != state.Segment || k.State == state.Dropped {
			continue
		}
		split = true
		if k.State == state.Finished {
			proven[k.Node] = true
			if k.AssignedAt.After(suspects[k.Node]) {
				delete(suspects, k.Node)
			}
		}
	}
	e.cleared = failedBefore && len(suspects) == 0
	witnesses := 0
	for node := range proven {
		if failed[node] {
			witnesses++
		}
	}
	untried := w.cfg.Workers != nil && slices.ContainsFunc(w.cfg.Workers(t.task.Needs), func(id state.NodeID) bool { return !failed[id] })
	e.unproven = witnesses == 0 && len(proven) > 0
	e.mayBeNode = split && (witnesses < len(proven) || untried) && witnesses < 2
	return e
}

// needsWholeConversion reports whether err means that the job must be redone in one piece.
func (w *Worker) needsWholeConversion(t *taskRun, err error) bool {
	measures := t.task.Kind == state.Sample || t.job.Estimate
	if err == nil || measures || !t.encoder.isMember() {
		return false
	}
	if errors.Is(t.checkOlderNodes(), ffmpeg.ErrMismatch) || t.partsLost(err) {
		return true
	}
	e := w.evidence(t)
	last := e.failures >= state.MaxAttempts-1
	switch {
	case e.unproven, e.mayBeNode && !last: // a job that fails keeps its segments for a retry
		return false
	case errors.Is(err, ffmpeg.ErrStarved):
		return e.failures > 0
	case errors.Is(err, ffmpeg.ErrWrongPictures): // one piece is not checked, so FFmpeg must be known to work
		return last && e.cleared
	}
	// Without audio, the rest of a film may have no packets at all, and FFmpeg cannot read such a file.
	return errors.Is(err, ffmpeg.ErrMismatch) || (t.task.Kind == state.Audio || t.task.Kind == state.Assembly) && errors.Is(err, ffmpeg.ErrBadOutput)
}

// faultyNodes returns the other nodes that made wrong pictures for a task that has succeeded here. Before
// that, the file could have been the cause.
func (w *Worker) faultyNodes(t *taskRun) (faulty []state.NodeID) {
	now, _ := w.cfg.State.View().Task(t.task.ID) // a duplicate may have failed meanwhile
	for _, a := range now.Failures(t.job.RetriedAt) {
		if a.WrongPictures && !slices.Contains(faulty, a.Node) {
			faulty = append(faulty, a.Node)
		}
	}
	if slices.Contains(faulty, w.cfg.Node) { // it is no better than they are
		return nil
	}
	return faulty
}

// othersMayHaveFonts reports whether a task should go to another node if this one lacks a font for its subtitles. Once the
// job avoids all nodes, all may encode it again, with a note.
func (t *taskRun) othersMayHaveFonts(cfg *Config) bool {
	cameBack := slices.ContainsFunc(t.task.Tries, func(a state.Attempt) bool { return a.Node == cfg.Node && a.Reason == state.ReasonNoFont })
	if cameBack || cfg.Workers == nil || cfg.State.View().Level() < state.PreserveLevel {
		return false
	}
	nodes := cfg.Workers(t.task.Needs)
	return len(nodes) > 1 && slices.ContainsFunc(nodes, func(id state.NodeID) bool { return !slices.Contains(t.job.Avoid, id) })
}
