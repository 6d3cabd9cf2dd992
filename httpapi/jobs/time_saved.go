package jobs

import (
	"cmp"
	"slices"
	"time"

	"malla/cluster/state"
)

// timeSaved returns how many seconds longer the fastest node would have needed for all segments of a completed job, or 0
// if that is less than one. Where it must guess, it guesses in favour of that node: it would always have run as many
// segments at once as it ever did, with a processor for each, and would not have waited for their input.
func timeSaved(j *state.Job, tasks []*state.Task) float64 {
	byNode := map[state.NodeID][]*state.Task{}
	var all float64
	var first, last time.Time
	for _, k := range tasks {
		if k.Kind == state.Assembly { // it has also waited for the audio
			last = k.AssignedAt
		}
		if k.Kind != state.Segment || k.State != state.Finished || k.AssignedAt.Before(j.StartedAt) {
			continue
		}
		if first.IsZero() || k.AssignedAt.Before(first) {
			first = k.AssignedAt
		}
		byNode[k.Node], all = append(byNode[k.Node], k), all+costOf(k)
	}
	if len(byNode) < 2 || last.Before(first) {
		return 0
	}
	var alone []float64
	for _, own := range byNode {
		var cost, seconds float64
		for _, k := range own {
			took := k.FinishedAt.Sub(began(k))
			cost, seconds = cost+costOf(k), seconds+min(took, cmp.Or(time.Duration(k.Usage.CPU), took)).Seconds()
		}
		alone = append(alone, seconds*all/cost/float64(mostAtOnce(own)))
	}
	if saved := slices.Min(alone) - last.Sub(first).Seconds(); saved >= 1 {
		return saved
	}
	return 0
}

// began returns when the converter of a finished task was started. That time is from the clock of its node.
func began(k *state.Task) time.Time {
	if k.BeganAt.After(k.AssignedAt) && k.BeganAt.Before(k.FinishedAt) {
		return k.BeganAt
	}
	return k.AssignedAt
}

// mostAtOnce returns the highest number of the finished tasks that ran at the same time.
func mostAtOnce(tasks []*state.Task) int {
	var begins, ends []time.Time
	for _, k := range tasks {
		begins, ends = append(begins, began(k)), append(ends, k.FinishedAt)
	}
	slices.SortFunc(begins, time.Time.Compare)
	slices.SortFunc(ends, time.Time.Compare)
	most, ended := 1, 0
	for i, at := range begins {
		for ended < i && !ends[ended].After(at) {
			ended++
		}
		most = max(most, i+1-ended)
	}
	return most
}
