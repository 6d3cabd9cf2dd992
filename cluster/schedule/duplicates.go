package schedule

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"malla/cluster/state"
)

// Thresholds for running a task on a second node.
const (
	leastSaving  = 1 // seconds
	leastOverdue = 5 // seconds after which an attempt without progress may count as late
	mostTries    = 4 // earlier attempts after which a task is not duplicated
)

// A lateAttempt may be worth a duplicate.
type lateAttempt struct {
	*state.Task
	forecast
	node *candidate
}

// isGamble reports whether a helper of whose speed nothing is known converts a whole file.
func (a lateAttempt) isGamble() bool {
	return a.node.Helper && !a.node.measured && a.Kind == state.Convert
}

// duplicateLate gives free slots a second attempt at the tasks that would otherwise end last.
func (p *planner) duplicateLate(most int) {
	for _, a := range p.lateAttempts() {
		if len(p.heap.nodes) == 0 || len(p.plan) >= most {
			return
		}
		o, free := p.placeBeside(a)
		if o.node == nil || !p.isWorthDuplicating(a, o) {
			continue
		}
		if !free { // it waits for that node
			o.accept()
			continue
		}
		p.assign(o, a.Task)
		p.plan = append(p.plan, state.Assignment{Task: a.ID, Node: o.node.ID, Beside: a.Attempt})
	}
}

// lateAttempts returns the candidates in the queue that is being filled, the latest first.
func (p *planner) lateAttempts() (all []lateAttempt) {
	if len(p.heap.nodes) == 0 || !p.mayDuplicate(p.lane) {
		return nil
	}
	for _, c := range p.nodes {
		for _, k := range c.running[p.lane] {
			a := lateAttempt{k, p.forecastOf(c, k), c}
			encodes := p.mesh.showsPace(k) || isSound(k)
			isLate := a.overdue || len(k.Tries) < mostTries && (a.isGamble() || p.hasEvidence(c, a))
			if encodes && isLate && !k.IsDuplicated() && a.left > leastSaving && !p.yields(k) {
				all = append(all, a)
			}
		}
	}
	slices.SortFunc(all, func(a, b lateAttempt) int {
		return cmp.Or(cmp.Compare(b.left, a.left), compareAttempts(a.Task, b.Task))
	})
	return all[:min(len(all), maxExamined)]
}

// yields reports whether a task of a higher priority waits in the same queue.
func (p *planner) yields(k *state.Task) bool {
	for priority := state.High; priority > k.Priority; priority-- {
		for range p.view.FirstWaiting(priority, k.Queue()) {
			return true
		}
	}
	return false
}

func isSound(k *state.Task) bool { return k.Kind == state.Audio || k.Kind == state.AudioPiece }

func (p *planner) mayDuplicate(lane state.TaskQueue) bool {
	return p.mesh.Timing != nil && len(p.nodes) > 1 && lane != state.QuickQueue && p.view.Level() >= state.PreserveLevel
}

// hasEvidence reports whether the forecast of an attempt is more than a guess. A member that does not answer loses its tasks soon, and
// that must count against a file that kills nodes.
func (p *planner) hasEvidence(c *candidate, a lateAttempt) bool {
	seen, watched := p.timing.attempts[idOf(a.Task)]
	_, known := p.timing.scale(a.Task)
	switch {
	case !watched || seen.progress.Waiting:
		return false
	case !seen.answers:
		return c.Helper
	case isSound(a.Task):
		return a.excess > 0 && c.slowness > alike
	}
	return known && (a.excess > 0 || c.slowness > alike || p.now.Sub(seen.began).Seconds() >= leastOverdue)
}

// placeBeside is like [planner.place] for a task that runs.
func (p *planner) placeBeside(late lateAttempt) (_ offer, free bool) {
	k := late.Task
	r, n := p.rule(k)
	r.barred = maps.Collect(maps.All(r.barred))
	r.barred[k.Node], r.allowExcluded = true, false
	for _, a := range k.Tries {
		lostToIt := a.Number > k.Attempt && !late.overdue
		r.barred[a.Node] = r.barred[a.Node] || lostToIt || a.Reason != state.ReasonOvertaken && !lacksFont(a)
	}
	return p.choose(k, r, n)
}

// isWorthDuplicating reports whether a second attempt would end sooner, and the first one after all waiting work.
func (p *planner) isWorthDuplicating(a lateAttempt, o offer) bool {
	if !o.node.hasMemory(p.memoryOf(a.Task)) {
		return false
	}
	switch {
	case isSound(a.Task): // it must not end long after the video
		return alike*a.left > o.ends*a.excess*o.node.crowding()+leastSaving && alike*a.left > p.horizon(a.Task, state.LongQueue)
	case p.hasWaiting(p.lane):
		needs := o.ends * max(1, a.excess) // a difficult part of a film is so on every node
		return a.left > alike*needs+leastSaving && a.left > p.horizon(a.Task, p.lane)
	case a.isGamble() && !o.node.Helper && o.node.tasks[p.lane] > 0:
		return true
	case a.node.Pace > alike*o.node.Pace: // an idle slot may try, even if that is close
		return alike*a.left > o.ends+leastSaving
	}
	return a.left > alike*o.ends+leastSaving
}

// compareBuilds lets idle nodes of another build encode a segment beside its node, if it is not known which is faster. They could not
// be compared otherwise. [Overtaken] then stops the one whose group does not get the film.
func (p *planner) compareBuilds() {
	if p.lane != state.LongQueue || !p.mayDuplicate(p.lane) {
		return
	}
	for _, idle := range slices.Clone(p.heap.nodes) {
		if k := p.segmentToCompare(idle); k != nil {
			p.plan = append(p.plan, state.Assignment{Task: k.ID, Node: idle.ID, Beside: k.Attempt})
			return
		}
	}
}

func (p *planner) segmentToCompare(idle *candidate) *state.Task {
	const longEnough = 4 // seconds, for a few reports
	if !idle.isIdle() || idle.excluded {
		return nil
	}
	for _, c := range p.nodes {
		for _, k := range c.running[state.LongQueue] {
			isSoftwareSegment := k.Kind == state.Segment && !p.needsCard(k.Needs)
			isFirstTry := k.Duplicate == nil && len(k.Tries) == 0
			bothMeasured := c.measured && idle.measured
			if !isSoftwareSegment || !isFirstTry || bothMeasured || p.shareFilms(c, idle, k) {
				continue
			}
			r, n := p.rule(k)
			job, _ := p.view.Job(k.Job)
			if p.willServe(idle, rule{failed: job.Avoid}, n) && idle.hasDisk(r.loan) && p.forecastOf(c, k).left > longEnough {
				return k
			}
		}
	}
	return nil
}

// horizon returns in how many seconds the nodes that can run a task could finish the work in a queue together.
func (p *planner) horizon(k *state.Task, lane state.TaskQueue) float64 {
	r, n := p.rule(k)
	work, speed := p.backlog(lane), 0.0
	for _, c := range p.nodes {
		if p.willServe(c, rule{barred: r.barred}, n) {
			own := p.throughput(c, k, r.loan)
			work, speed = work+own*p.secondsTaken(c, lane)/float64(c.Slots), speed+own
		}
	}
	return work / speed
}

// Overtaken returns releases for attempts that are of no more use, because another attempt or another build is ahead.
func Overtaken(v *state.View, m Mesh, now time.Time) (all []state.Release) {
	p := newPlanner(v, m, now, state.Idle)
	for k := range v.TasksAssigned() {
		if c := p.byID[k.Node]; c != nil && p.mayDuplicate(k.Queue()) && (p.isPassed(c, k) || p.hasLostFilm(c, k)) {
			all = append(all, state.Release{Task: k.ID, Attempt: k.Attempt, Cause: state.Moved, Reason: state.ReasonOvertaken})
		}
	}
	return all
}

// isPassed reports whether the other attempt of a task has come further, and will end sooner. So no progress is lost by stopping this one.
// A member with nothing else to do continues all the same, if the other runs on a helper that may be switched off.
func (p *planner) isPassed(c *candidate, k *state.Task) bool {
	if !k.IsDuplicated() {
		return false
	}
	rival := p.byID[k.Duplicate.Node]
	if rival == nil || k.Kind == state.Segment && !p.shareFilms(c, rival, k) {
		return false
	}
	own, other := p.forecastOf(c, k), p.forecastOf(rival, k.Other())
	if other.excess == 0 || other.done <= own.done || other.silent || other.overdue {
		return false
	}
	slower := k.Attempt < k.Duplicate.Attempt || own.excess > 0 && own.left > alike*other.left+leastSaving
	takesThreads := k.Kind == state.Convert && c.tasks[k.Queue()] > 1
	return slower && (c.Helper || !rival.Helper || takesThreads || p.hasWaiting(k.Queue()))
}

// hasLostFilm reports whether a segment runs on a node whose build has not got the film. See [planner.compareBuilds].
func (p *planner) hasLostFilm(c *candidate, k *state.Task) bool {
	if k.Kind != state.Segment || !slices.ContainsFunc(p.nodes, func(other *candidate) bool { return !p.shareFilms(c, other, k) }) {
		return false
	}
	if k.IsDuplicated() {
		own, other := p.timing.attempts[idOf(k)], p.timing.attempts[idOf(k.Other())]
		if !own.isMeasured() || !other.isMeasured() {
			return false
		}
	}
	f := p.filmOf(k.Job)
	othersBegan := slices.ContainsFunc(p.nodes, func(other *candidate) bool { return f.begunOn[other.ID] && !p.shareFilms(c, other, k) })
	isRivalled := k.IsDuplicated() || othersBegan && len(k.Tries) == 0
	return isRivalled && !f.finishedOn[c.ID] && c.canRun(k.Needs) && p.barredFrom(k, p.loanOf(k))[c.ID]
}
