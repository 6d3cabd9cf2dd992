package worker

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/node/convert/encode"
)

const (
	reasonLost    = "finished segments were lost with the nodes that stored them"
	reasonHeaders = "some segments came from another build of the encoder, and cannot be joined with the rest" // stored, and compared by all releases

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
	if errors.Is(err, errDoubtfulParts) {
		c.Parts, c.Reason = cardFailures{w, t}.doubtfulParts(), errDoubtfulParts.Error()
	}
	rounds := 0
	for _, a := range t.task.Tries {
		if a.Reason == reasonHeaders {
			rounds++
		}
	}
	if differ, is := errors.AsType[*encode.HeaderError](err); is && rounds < maxHeaderRounds {
		if segments := w.findings(t).segments; len(segments) == len(differ.Headers) {
			available, failed := []state.NodeID{w.cfg.Node}, cardFailures{w, t}.nodes()
			if w.cfg.Workers != nil {
				available = w.cfg.Workers(segments[0].Needs)
			}
			available = slices.DeleteFunc(available, func(id state.NodeID) bool { return slices.Contains(failed, id) })
			c.Parts, c.Avoid = oddSegments(segments, differ.Headers, available)
			c.Avoid, c.Reason = append(c.Avoid, failed...), reasonHeaders
		}
	}
	if len(c.Parts) == 0 && cannotJoin(err) { // a helper is never the reason for converting in one piece
		c.Parts, c.Reason = w.lentSegments(t), schedule.ReasonNotLent
	}
	return c, len(c.Parts) > 0
}

// oddSegments chooses the codec header whose nodes would repeat the other segments soonest, among those that a healthy, available node
// still makes. It returns the segments and the nodes that have another.
func oddSegments(segments []*state.Task, headers []string, available []state.NodeID) (odd []state.TaskID, avoid []state.NodeID) {
	latest := map[state.NodeID]int{} // a node's FFmpeg may be upgraded during a job
	for i, k := range segments {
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
	best := slices.MinFunc(choices, func(a, b string) int {
		return cmp.Compare(timeToRepeat(segments, headers, a), timeToRepeat(segments, headers, b))
	})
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

// timeToRepeat returns the seconds in which the nodes that made one header would make the other segments, at their speed so far.
func timeToRepeat(segments []*state.Task, headers []string, chosen string) float64 {
	var own, others, busy float64
	var until time.Time
	order := make([]*state.Task, 0, len(segments))
	for i, k := range segments {
		if headers[i] == chosen {
			own, order = own+k.Cost, append(order, k)
		} else {
			others += k.Cost
		}
	}
	slices.SortFunc(order, func(a, b *state.Task) int { return a.BeganAt.Compare(b.BeganAt) })
	for _, k := range order { // the time in which any of them ran
		if k.BeganAt.After(until) {
			until = k.BeganAt
		}
		if k.FinishedAt.After(until) {
			busy, until = busy+k.FinishedAt.Sub(until).Seconds(), k.FinishedAt
		}
	}
	return others * max(busy, 1) / max(own, 1e-3)
}
