package schedule

import (
	"cmp"
	"slices"
	"time"

	"malla/cluster/state"
)

// A job that allows graphics cards has one encoder at a time, because segments of two cannot be joined. It changes in three cases:
// no node has its own, it waits while another is idle, or an idle card would finish it sooner even from the start.

// An Alternative is an encoder that could do a job.
type Alternative struct {
	Encoder  string
	Needs    uint64
	Cost     float64 // seconds of a slot
	Fallback bool    // it is only for a job whose own encoder no node will ever have
}

// A Move gives a job to another encoder.
type Move struct {
	Job    state.JobID
	To     string
	Reason string
	Failed bool // its own encoder is gone for good
}

// Limits of an [EncoderBalancer].
const (
	mostExamined, mostBalanced = 512, 64 // jobs in a round: of any kind, and those that allow cards
	mostChanges                = 6       // of a job that could stay
	idleBeforeTaking           = 10 * time.Second
	leastStranded              = time.Minute // without a node for its encoder
	mostStranded               = 15 * time.Minute
)

// An EncoderBalancer shares the jobs that allow graphics cards between the kinds of cards and the processors. The zero value is
// ready to use.
type EncoderBalancer struct {
	stranded map[state.JobID]time.Time // since when
	used     map[string]time.Time      // encoder -> when a job last had it
}

// A cardJob describes the tasks of a job that encode its video.
type cardJob struct {
	*state.Job
	task       *state.Task // any of them
	left, done float64     // seconds of a slot
	waits      bool        // some are waiting
	begun      bool
}

// Encoders tells an [EncoderBalancer] what the state does not.
type Encoders interface {
	// Alternatives returns the encoders that a job allows, the best first.
	Alternatives(*state.Job) []Alternative
	// IsGone reports whether no node of the mesh has some encoders, not even one that is away.
	IsGone(needs uint64) bool
}

// Moves returns the jobs that should change their encoder now.
func (b *EncoderBalancer) Moves(v *state.View, m Mesh, e Encoders, now time.Time) (all []Move) {
	jobs := cardJobs(v)
	if b.used == nil {
		b.used = map[string]time.Time{}
	}
	since := b.stranded
	b.stranded = map[state.JobID]time.Time{}
	if len(jobs) == 0 {
		return nil
	}

	r := round{planner: newPlanner(v, m, now, state.Idle), backlog: map[string]bool{}, taken: map[state.NodeID]int{}}
	for _, j := range jobs {
		b.used[j.Encoder], r.backlog[j.Encoder] = now, r.backlog[j.Encoder] || j.waits
	}
	for _, j := range slices.Backward(jobs) { // the last would wait longest
		others := slices.DeleteFunc(e.Alternatives(j.Job), func(a Alternative) bool { return a.Encoder == j.Encoder || r.slots(j, a.Needs) == 0 })
		var move Move
		switch {
		case j.left == 0 || len(others) == 0:
		case r.slots(j, j.task.Needs) == 0 && r.isOnlyLent(j):
			move = Move{To: others[0].Encoder, Reason: "only convert-only nodes have that encoder, and the job does not allow them"}
		case r.slots(j, j.task.Needs) == 0:
			b.stranded[j.ID] = cmp.Or(since[j.ID], now)
			move = j.leaveMissing(others, e.IsGone(j.task.Needs), now.Sub(b.stranded[j.ID]))
		case len(j.EncoderChanges) >= mostChanges:
		case j.isQueued(now):
			move = r.overflow(j, others)
		default:
			move = r.takeOver(j, others, b.used)
		}
		if move.To != "" {
			move.Job, b.used[move.To] = j.ID, now
			all = append(all, move)
		}
	}
	return all
}

// cardJobs returns the first jobs that allow cards.
func cardJobs(v *state.View) (all []cardJob) {
	seen := 0
	for _, s := range []state.JobState{state.Running, state.Queued} {
		for j := range v.JobsIn(s) {
			seen++
			if seen > mostExamined || len(all) == mostBalanced {
				return all
			}
			if j.Encoder != "" {
				all = append(all, describe(v, j))
			}
		}
	}
	return all
}

func describe(v *state.View, job *state.Job) cardJob {
	j := cardJob{Job: job}
	for k := range v.TasksOf(job.ID) {
		encodes := k.Kind == state.Segment || k.Kind == state.Convert || k.Kind == state.Sample || k.Kind == state.FirstPass
		if !encodes || k.State == state.Dropped {
			continue
		}
		j.task, j.waits = k, j.waits || k.State == state.Waiting
		j.begun = j.begun || k.Attempt > 0
		if k.State == state.Finished {
			j.done += cost(k)
		} else {
			j.left += cost(k)
		}
	}
	return j
}

// isQueued reports whether a job has had its chance to begin, and has not.
func (j cardJob) isQueued(now time.Time) bool {
	const settling = 3 * time.Second
	since := j.CreatedAt
	if n := len(j.EncoderChanges); n > 0 {
		since = j.EncoderChanges[n-1].At
	}
	return j.waits && !j.begun && now.Sub(since) >= settling
}

// leaveMissing returns the move of a job for whose encoder no node is available. It waits about as long as its finished work has taken.
func (j cardJob) leaveMissing(others []Alternative, gone bool, waited time.Duration) Move {
	patience := min(max(time.Duration(j.done)*time.Second, leastStranded), mostStranded)
	i := slices.IndexFunc(others, func(a Alternative) bool { return gone || !a.Fallback })
	if i < 0 || waited < patience {
		return Move{}
	}
	return Move{To: others[i].Encoder, Failed: others[i].Fallback, Reason: "no node with that encoder was available"}
}

// A round is one call of [EncoderBalancer.Moves].
type round struct {
	*planner
	backlog map[string]bool      // encoder -> a job that has it is waiting
	taken   map[state.NodeID]int // slots that the moves so far will fill
}

// able returns the nodes that could encode a job with these needs.
func (r round) able(j cardJob, needs uint64) []*candidate {
	return slices.DeleteFunc(slices.Clone(r.nodes), func(c *candidate) bool {
		encodes := c.Slots > 0 && c.Encoders != 0 && c.hasEncoders(needs)
		return !encodes || (c.Helper && !mayInvolveHelpers(j.Job, r.view))
	})
}

// slots returns how many tasks of a job the mesh could run at once with these needs.
func (r round) slots(j cardJob, needs uint64) (sum int) {
	for _, c := range r.able(j, needs) {
		sum += r.slotsFor(c, &state.Task{Job: j.ID, Needs: needs})
	}
	return sum
}

// isOnlyLent reports whether a job that has not begun has its encoder because of a helper that it must not use.
func (r round) isOnlyLent(j cardJob) bool {
	hasEncoder := func(c *candidate) bool { return c.Helper && c.hasEncoders(j.task.Needs) }
	return !j.begun && !mayInvolveHelpers(j.Job, r.view) && slices.ContainsFunc(r.nodes, hasEncoder)
}

// hasCard reports whether a node has a card for a job.
func (r round) hasCard(c *candidate, j cardJob, others []Alternative) bool {
	onCard := func(needs uint64) bool { return r.needsCard(needs) && c.hasEncoders(needs) }
	return onCard(j.task.Needs) || slices.ContainsFunc(others, func(a Alternative) bool { return onCard(a.Needs) })
}

// overflow returns the move of a job that has not begun to an encoder that has nothing to do. A node with a card leaves its
// processor to that.
func (r round) overflow(j cardJob, others []Alternative) Move {
	for _, a := range others {
		if a.Fallback || r.backlog[a.Encoder] {
			continue
		}
		isIdle := func(c *candidate) bool {
			if r.needsCard(a.Needs) {
				return r.hasCardSlot(c, &state.Task{Job: j.ID, Needs: a.Needs, Kind: j.task.Kind, Cost: j.task.Cost, Video: j.task.Video})
			}
			return !r.hasCard(c, j, others)
		}
		for _, c := range r.able(j, a.Needs) {
			free := c.Slots - c.tasks[state.LongQueue] - c.tasks[state.ClipQueue] - r.taken[c.ID]
			if c.excluded || free <= 0 || !isIdle(c) {
				continue
			}
			r.taken[c.ID]++
			r.backlog[a.Encoder] = j.task.Kind != state.Convert || r.needsCard(a.Needs) // it may fill all slots
			return Move{To: a.Encoder, Reason: "that encoder was busy, and another was idle"}
		}
	}
	return Move{}
}

// takeOver returns the move of a job to a card that no job has used for a while, if that is clearly faster.
func (r round) takeOver(j cardJob, others []Alternative, used map[string]time.Time) Move {
	const clearly = 1.5
	left := j.left / float64(r.slots(j, j.task.Needs))
	for _, a := range others {
		idle := r.needsCard(a.Needs) && r.now.Sub(used[a.Encoder]) >= idleBeforeTaking
		if idle && clearly*a.Cost/float64(r.slots(j, a.Needs))+idleBeforeTaking.Seconds() < left {
			return Move{To: a.Encoder, Reason: "an idle graphics card finishes it sooner"}
		}
	}
	return Move{}
}
