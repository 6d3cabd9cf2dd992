package schedule

import (
	"cmp"
	"slices"

	"malla/cluster/state"
)

// A helper is a convert-only node that is not trusted, and gets its input over a line of any speed.

// lentFailures is the number of failures after which a task is left to the members. They have the remaining attempts,
// so a helper never decides that a job fails.
const lentFailures = 2

// ReasonNotLent is the reason of an attempt after which only members may run the task.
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
	bytes   float64 // of input that it would fetch
	cost    float64 // CPU seconds
	slots   int     // of the members that could run it instead
}

// loanOf is called before the nodes that a segment is barred from are known; see [planner.countMembers].
func (p *planner) loanOf(k *state.Task) loan {
	if len(p.members) == len(p.nodes) {
		return loan{}
	}
	job, _ := p.view.Job(k.Job)
	if MayLend(&job, k, p.view) {
		return loan{bytes: p.inputBytes(&job, k), cost: cost(k)}
	}
	converts := slices.ContainsFunc(p.members, func(c *candidate) bool { return c.Slots > 0 && c.hasEncoders(k.Needs) })
	return loan{refused: converts || !MayRunOnHost(&job, k, p.view), cost: cost(k)}
}

// countMembers completes the loan of a rule.
func (p *planner) countMembers(r *rule, n need) {
	for _, c := range p.members {
		if r.loan.bytes > 0 && p.willServe(c, rule{barred: r.barred, failed: r.failed}, n) {
			r.loan.slots += c.Slots
		}
	}
}

// inputBytes returns how much of its input a task reads.
func (p *planner) inputBytes(job *state.Job, k *state.Task) float64 {
	const margins = 3 << 20 // around a segment
	size := float64(job.Input.Content.Blob.Size)
	if k.Kind == state.Convert {
		return size
	}
	frames, known := p.frames[job.ID]
	if !known {
		for other := range p.view.TasksOf(job.ID) {
			if other.Kind != state.AudioPiece {
				frames = max(frames, other.To)
			}
		}
		p.frames[job.ID] = frames
	}
	share := size * float64(k.To-k.From) / float64(max(1, frames))
	if size <= smallInput { // the helper keeps it for the other segments
		return share
	}
	return share + margins
}

// transferSeconds returns how long a helper's line needs for a task alone.
func (l loan) transferSeconds(c *candidate) float64 {
	if !c.Helper || c.Line <= 0 {
		return 0
	}
	return l.bytes / c.Line
}

// usableSlots returns how many such tasks a node can work on at once. A slow line keeps only some slots busy.
func (l loan) usableSlots(c *candidate) int {
	free := max(0, c.Slots-c.tasks[state.LongQueue])
	if seconds := l.transferSeconds(c); seconds > 0 {
		return int(min(float64(free), l.cost/seconds))
	}
	return free
}

// savesTime reports whether a task should go to a helper: its transfer must be negligible, or be over before the
// members would get to the task. The helper's other tasks share its line.
func (p *planner) savesTime(c *candidate, l loan) bool {
	const negligible, diskFactor = 0.1, 2
	if c.DiskFree > 0 && diskFactor*l.bytes > float64(c.DiskFree) {
		return false
	}
	if p.lane == state.LongQueue && c.tasks[p.lane] >= c.Slots && !p.hasTwice(l.cost) { // the last tasks go to whoever is free first
		return false
	}
	sharing := 1
	for _, tasks := range c.tasks {
		sharing += tasks
	}
	seconds := l.transferSeconds(c) * float64(sharing)
	if l.slots == 0 || seconds <= negligible*l.cost {
		return true
	}
	b := p.backlog()
	return seconds <= (b.seconds-l.cost)/float64(l.slots+b.lent-c.tasks[p.lane])
}

// hasTwice reports whether twice so many CPU seconds wait in the queue that is being filled.
func (p *planner) hasTwice(seconds float64) bool {
	p.backlog()
	return p.waiting-p.placed >= 2*seconds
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

// A backlog is the work in one queue that the members have yet to do.
type backlog struct {
	seconds float64 // of CPU time
	lent    int     // tasks on helpers, each of which stands for a slot that will take more
}

// backlog returns that of the queue that is being filled. It looks at a limited number of tasks.
func (p *planner) backlog() (b backlog) {
	if p.waiting < 0 {
		p.waiting = 0
		seen := 0
		for k := range p.view.TasksWaiting() {
			if k.Queue() == p.lane {
				p.waiting += cost(k)
			}
			if seen++; seen == 4*MaxAssignments {
				break
			}
		}
	}
	b.seconds = max(0, p.waiting-p.placed)
	for _, c := range p.members {
		b.seconds += c.queuedSeconds[p.lane] / 2 // half is done, on average
	}
	b.lent = p.lent[p.lane]
	return b
}

// helperPenalty lowers the score of a helper, so that a member gets a task if both are equally free.
func (l loan) helperPenalty(c *candidate) float64 {
	const checking = 0.05
	return checking + min(1, l.transferSeconds(c)/cmp.Or(l.cost, minCost))
}
