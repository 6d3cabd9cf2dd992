package worker

import (
	"cmp"
	"errors"
	"slices"

	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/node/convert/encode"
)

const (
	reasonLost    = "finished segments were lost with the nodes that stored them"
	reasonHeaders = "some segments came from another build of the encoder, and cannot be joined with the rest"

	maxHeaderRounds = 2 // if headers still differ then, the input is the cause
)

// partsToRedo returns the command that mends a failed assembly by making only some parts again.
func (w *Worker) partsToRedo(t *taskRun, err error) (c state.RedoParts, ok bool) {
	if t.task.Kind != state.Assembly || w.cfg.State.View().Level() < state.FilmLevel {
		return c, false
	}
	c = state.RedoParts{Task: t.task.ID, Attempt: t.number, Avoid: t.job.Avoid, At: w.cfg.Now().UTC()}
	if unread, is := errors.AsType[*partsError](err); is && t.partsLost(err) {
		c.Parts, c.Reason = unread.parts, reasonLost
	}
	rounds := 0
	for _, a := range t.task.Tries {
		if a.Reason == reasonHeaders {
			rounds++
		}
	}
	if differ, is := errors.AsType[*encode.HeaderError](err); is && rounds < maxHeaderRounds {
		available := []state.NodeID{w.cfg.Node}
		if w.cfg.Workers != nil {
			available = w.cfg.Workers(t.task.Needs)
		}
		if segments := w.findings(t).segments; len(segments) == len(differ.Headers) {
			c.Parts, c.Avoid = oddSegments(segments, differ.Headers, available)
			c.Reason = reasonHeaders
		}
	}
	if len(c.Parts) == 0 && cannotJoin(err) { // a helper is never the reason for converting in one piece
		c.Parts, c.Reason = w.lentSegments(t), schedule.ReasonNotLent
	}
	return c, len(c.Parts) > 0
}

// oddSegments chooses the codec header with the most work behind it, among those that a healthy, available node
// still makes. It returns the segments and the nodes that have another.
func oddSegments(segments []*state.Task, headers []string, available []state.NodeID) (odd []state.TaskID, avoid []state.NodeID) {
	work, latest := map[string]float64{}, map[state.NodeID]int{} // a node's FFmpeg may be upgraded during a job
	for i, k := range segments {
		work[headers[i]] += k.Cost
		if at, seen := latest[k.Node]; !seen || k.BeganAt.After(segments[at].BeganAt) {
			latest[k.Node] = i
		}
	}
	var choices []string
	for _, node := range available {
		if at, seen := latest[node]; seen && !slices.ContainsFunc(segments, func(k *state.Task) bool { return k.Defeated(node) }) {
			choices = append(choices, headers[at])
		}
	}
	if choices == nil {
		choices = headers
	}
	best := slices.MaxFunc(choices, func(a, b string) int { return cmp.Compare(work[a], work[b]) })
	for i, k := range segments {
		if headers[i] == best {
			continue
		}
		odd = append(odd, k.ID)
		if latest[k.Node] == i {
			avoid = append(avoid, k.Node)
		}
	}
	return odd, avoid
}
