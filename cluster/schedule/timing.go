package schedule

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"malla/cluster/state"
)

// A Timing is what the leader has measured about the speed of nodes and attempts. It never changes. The zero value knows nothing.
type Timing struct {
	factors
	attempts map[attemptID]timedAttempt
}

type attemptID struct {
	task   state.TaskID
	number int
}

func idOf(k *state.Task) attemptID { return attemptID{k.ID, k.Attempt} }

// A timedAttempt follows a running attempt. It counts slot seconds, which pass faster while the attempt has the threads of idle slots.
type timedAttempt struct {
	task     *state.Task
	transfer float64   // expected seconds until it has its input
	expected float64   // slot seconds, as of the last poll
	promised float64   // likewise at the first
	began    time.Time // when it got its slot
	seen     time.Time // at the last poll
	moved    time.Time // when its progress last changed
	rose     time.Time // when its fraction last did
	answers  bool      // its node has answered the last poll
	progress Progress
	used     float64 // slot seconds until seen

	first, last mark // of its progress
	restarts    int  // of that, as for a later pass or a comparison
	twice       bool // it has been duplicated, so another node has had the very same pictures
}

// A mark is the progress of an attempt after some slot seconds.
type mark struct{ used, fraction float64 }

// rate returns the slot seconds that all of an attempt would take at its speed so far, or 0 if that is not known yet.
func (a *timedAttempt) rate() float64 {
	if a.last.fraction <= a.first.fraction {
		return 0
	}
	return (a.last.used - a.first.used) / (a.last.fraction - a.first.fraction)
}

// update accounts for a poll. share is that of [candidate.share].
func (a *timedAttempt) update(heard Reports, share float64, now time.Time) {
	theirs, answers := heard[a.task.Node]
	p, reported := theirs[a.task.ID]
	a.used += max(0, now.Sub(a.seen).Seconds()) / share
	a.seen, a.answers = now, answers
	if !reported {
		return
	}
	if p.Waiting && a.last.fraction == 0 {
		a.began, a.used = now, 0
	}
	if p != a.progress || p.Waiting {
		a.moved = now
	}
	if p.Fraction != a.progress.Fraction {
		a.rose = now
	}
	at := mark{a.used, p.Fraction}
	switch {
	case p.Fraction < a.last.fraction:
		a.first, a.last, a.restarts = at, at, a.restarts+1
	case a.first.fraction == 0: // encoders begin late
		a.first, a.last = at, at
	case p.Fraction > a.last.fraction && p.Fraction < 1:
		a.last = at
	}
	a.progress = p
}

// sample returns one for an attempt that takes so many slot seconds.
func (a *timedAttempt) sample(seconds, weight float64) sample {
	s := sample{a.task.Class, a.task.Job, math.Log(max(seconds, minCost/10) / cost(a.task)), weight, a.seen}
	if a.twice && a.task.Kind != state.Convert {
		s.job, s.weight = state.JobID(a.task.ID), 2*weight // as if it were a film of its own
	}
	return s
}

// sampleSoFar returns one from the progress of an attempt, if there is any.
func (a *timedAttempt) sampleSoFar() (sample, bool) {
	start := max(0, a.first.used-a.first.fraction*a.rate()-a.transfer)
	return a.sample(max(start+a.rate(), a.used-a.transfer), min(1, (a.last.used-a.first.used)/wellWatched)), a.rate() > 0 && a.restarts == 0
}

// wellWatched is the slot seconds of progress that say as much as a finished task.
const wellWatched = 5

// isMeasured reports whether the progress of an attempt says enough about its speed.
func (a *timedAttempt) isMeasured() bool {
	return a.last.used-a.first.used >= wellWatched || a.rate() > 0 && a.last.fraction > 0.5
}

// lastSample returns one for an attempt that has ended. k is its task as it is now.
func (a *timedAttempt) lastSample(k *state.Task) (sample, bool) {
	const atLeast = 1.5 // if it was overtaken without any progress
	own := func(seconds float64) float64 { return max(seconds-a.transfer, seconds/4) }
	if k.State == state.Finished && k.Attempt == a.task.Attempt && !k.BeganAt.IsZero() {
		speedUp := 1.0
		if watched := a.seen.Sub(a.began).Seconds(); watched > 0 {
			speedUp = a.used / watched
		}
		return a.sample(own(k.FinishedAt.Sub(k.BeganAt).Seconds())*speedUp, 1), true
	}
	overtaken := k.State == state.Finished && k.Attempt > a.task.Attempt && a.answers && !a.progress.Waiting
	if overtaken && (a.rate() == 0 || a.restarts > 0) {
		return a.sample(atLeast*own(a.used), 1), atLeast*own(a.used) > a.expected
	}
	return a.sampleSoFar()
}

// A Timer measures the speed of nodes and attempts. The zero value is ready to use.
type Timer struct {
	attempts map[attemptID]timedAttempt
	samples  map[state.NodeID][]sample // of ended attempts, oldest first
}

// Measure records the reports of a poll, and returns what is known after it.
func (t *Timer) Measure(v *state.View, m Mesh, heard Reports, now time.Time) *Timing {
	p, running := newPlanner(v, m, now, state.Idle), map[attemptID]timedAttempt{}
	for k := range v.TasksAssigned() {
		a, known := t.attempts[idOf(k)]
		if !known {
			a = timedAttempt{task: k, began: k.AssignedAt, seen: k.AssignedAt, moved: now}
		}
		share := 1.0
		if c := p.byID[k.Node]; c != nil {
			share, a.expected = c.share(k, 0)*c.crowding(), p.slotSeconds(c, k)
			a.promised = cmp.Or(a.promised, a.expected)
			a.transfer = max(a.transfer, p.ownTransfer(c, k))
		}
		a.twice = a.twice || k.IsDuplicated()
		a.update(heard, share, now)
		running[idOf(k)] = a
	}
	t.keepEnded(v, m, running)
	t.attempts = running
	stored := func(id state.NodeID) float64 {
		record, _ := v.Worker(id)
		return StoredPace(record, now)
	}
	return &Timing{fit(t.weighted(m, now), stored), running}
}

// crowding returns how many times as long tasks take because those of other queues, such as the audio of a film, run beside them.
func (c *candidate) crowding() float64 {
	running := 0
	for _, tasks := range c.tasks {
		running += min(tasks, c.Slots)
	}
	return max(1, float64(running)/float64(max(1, c.Slots)))
}

// keepEnded adds the samples of the attempts that no longer run.
func (t *Timer) keepEnded(v *state.View, m Mesh, running map[attemptID]timedAttempt) {
	if t.samples == nil {
		t.samples = map[state.NodeID][]sample{}
	}
	for _, a := range inOrder(t.attempts) {
		if _, runs := running[idOf(a.task)]; runs || !m.showsPace(a.task) {
			continue
		}
		k, _ := v.Task(a.task.ID)
		if s, ok := a.lastSample(&k); ok {
			own := append(t.samples[a.task.Node], s)
			t.samples[a.task.Node] = own[max(0, len(own)-samplesPerNode):]
		}
	}
}

// weighted returns the samples of ended and running attempts, with less weight for old ones. It forgets those that have next to none.
func (t *Timer) weighted(m Mesh, now time.Time) map[state.NodeID][]sample {
	const forgotten = 6 * sampleHalfLife
	all := map[state.NodeID][]sample{}
	maps.DeleteFunc(t.samples, func(_ state.NodeID, own []sample) bool { return now.Sub(own[len(own)-1].at) > forgotten })
	for id, own := range t.samples {
		for _, s := range own {
			s.weight *= math.Exp2(-float64(min(max(0, now.Sub(s.at)), forgotten)) / float64(sampleHalfLife))
			all[id] = append(all[id], s)
		}
	}
	for _, a := range inOrder(t.attempts) {
		if s, ok := a.sampleSoFar(); ok && s.weight > 0 && m.showsPace(a.task) {
			all[a.task.Node] = append(all[a.task.Node], s)
		}
	}
	return all
}

// inOrder returns attempts in an order that is always the same.
func inOrder(attempts map[attemptID]timedAttempt) []timedAttempt {
	return slices.SortedFunc(maps.Values(attempts), func(a, b timedAttempt) int { return compareAttempts(a.task, b.task) })
}

func compareAttempts(a, b *state.Task) int {
	return cmp.Or(a.AssignedAt.Compare(b.AssignedAt), cmp.Compare(a.ID, b.ID), a.Attempt-b.Attempt)
}

// showsPace reports whether the time of a task is mostly that of an encoder on the processor.
func (m Mesh) showsPace(k *state.Task) bool {
	return k.Class != "" && k.Cost > 0 && k.Needs&m.Cards == 0 && (k.Kind == state.Segment || k.Kind == state.Convert || k.Kind == state.FirstPass)
}
