package schedule

import (
	"slices"

	"malla/cluster/state"
)

// A helper is a convert-only node that is not trusted, and gets its input over a line of any speed.

// lentFailures is the number of failures after which a task is left to the members. They have the remaining attempts,
// so a helper never decides that a job fails.
const lentFailures = 2

// ReasonNotLent is the reason of an attempt after which only members may run the task. Nodes of all releases compare its text.
const ReasonNotLent = "the segments from convert-only nodes could not be joined, so storing nodes make them again"

// MayLend reports whether a helper may run a task itself.
func MayLend(job *state.Job, k *state.Task, v *state.View) bool {
	switch {
	case !mayInvolveHelpers(job, v), len(k.Failures(job.RetriedAt)) >= lentFailures:
		return false
	case slices.ContainsFunc(k.Tries, func(a state.Attempt) bool { return a.Reason == ReasonNotLent }):
		return false
	case k.Kind == state.Convert:
		return job.Input.Edited == "" && job.Input.Subtitles == nil // such tags may come from the names of files; an order has no subtitle files
	}
	return k.Kind == state.Segment || k.Kind == state.FirstPass || k.Kind == state.Sample && k.To > k.From
}

// MayRunOnHost reports whether a task that is not lent may be assigned to a helper all the same, if no member converts.
// Its host then runs it. That must not take long, because the host may be paused. A segment that keeps failing on helpers
// is run too: only a member can find that the film must be converted in one piece.
func MayRunOnHost(job *state.Job, k *state.Task, v *state.View) bool {
	encodesFilm := (k.Kind == state.Segment || k.Kind == state.FirstPass) && len(k.Failures(job.RetriedAt)) < lentFailures ||
		k.Kind == state.Convert && k.Queue() == state.LongQueue && job.Input.Content.Kind == "video"
	return mayInvolveHelpers(job, v) && !encodesFilm
}

func mayInvolveHelpers(job *state.Job, v *state.View) bool {
	if job.Replacement != nil {
		return job.Replacement.AllowsHelpers
	}
	if !job.Replaces {
		return true
	}
	rule, _ := v.Rule(job.Rule)
	return rule.AllowsHelpers
}

// A loan says whether and at what price a task can go to a helper.
type loan struct {
	refused bool
	bytes   float64 // of input that it would fetch for this task alone
	head    float64 // and once for all tasks of the job
}

func (p *planner) loanOf(k *state.Task) loan {
	if len(p.members) == len(p.nodes) {
		return loan{}
	}
	job, _ := p.view.Job(k.Job)
	if MayLend(&job, k, p.view) {
		return loan{bytes: max(1, p.inputBytes(&job, k)), head: float64(k.Head)}
	}
	converts := slices.ContainsFunc(p.members, func(c *candidate) bool { return c.Slots > 0 && c.hasEncoders(k.Needs) })
	return loan{refused: converts || !MayRunOnHost(&job, k, p.view)}
}

// hasDisk reports whether a node has the space for the input of a task, and for its output.
func (c *candidate) hasDisk(l loan) bool {
	return !c.Helper || c.DiskFree == 0 || 2*(l.bytes+l.head) <= float64(c.DiskFree)
}

// isTooEarly reports whether a helper should not get a task in advance, because the last ones go to whoever is free first.
func (p *planner) isTooEarly(c *candidate, k *state.Task) bool {
	return p.lane == state.LongQueue && c.tasks[p.lane] >= c.Slots && (k.State == state.Assigned || p.backlog(p.lane) < 2*p.fastestSeconds(k))
}

// isTooLongToTry reports whether a helper of which nothing is known should begin with a shorter segment of the film. If it turns out to be
// slow, it can still finish that. first is the best offer for this one.
func (p *planner) isTooLongToTry(c *candidate, k *state.Task, first offer) bool {
	converts := func(m *candidate) bool { return m.canRun(k.Needs) && p.shareFilms(c, m, k) }
	if !c.Helper || c.measured || k.Kind != state.Segment || k.State != state.Waiting || first.node == nil || !slices.ContainsFunc(p.members, converts) {
		return false
	}
	f := p.filmOf(k.Job)
	return !f.finishedOn[c.ID] && cost(k) > alike*f.median
}

// Ending returns the tasks that are almost done. A helper gets its next task then, and starts it while its host checks
// and stores the last one.
func (r Reports) Ending() map[state.TaskID]bool {
	const almost = 0.7
	ending := map[state.TaskID]bool{}
	for _, tasks := range r {
		for id, p := range tasks {
			if p.Fraction >= almost {
				ending[id] = true
			}
		}
	}
	return ending
}

// helperPenalty lowers the score of a helper, so that a member gets a task if both are equally free.
func helperPenalty(transfer float64, k *state.Task) float64 {
	const checking = 0.05
	return checking + min(1, transfer/cost(k))
}
