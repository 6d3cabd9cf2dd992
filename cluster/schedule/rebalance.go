package schedule

import (
	"cmp"
	"slices"
	"time"

	"malla/cluster/state"
)

// Timing for moving tasks off a node that is short of memory.
const (
	saturatedFor = 5 * time.Second  // how long it must have been saturated
	moveInterval = 30 * time.Second // minimum time between two moves
)

// A Rebalancer moves tasks off nodes that are short of memory. The zero value is ready to use.
type Rebalancer struct {
	since map[state.NodeID]time.Time // node -> since when it is saturated
	last  time.Time                  // time of the last move
}

// Releases returns a release for the newest long task of a node that has been short of memory for
// several seconds, if that node runs more than one task and another node could take it now. It
// releases at most one task and then pauses, because the effect takes a while to show.
func (r *Rebalancer) Releases(v *state.View, m Mesh, now time.Time) []state.Release {
	ripe := r.saturated(m.Nodes, now)
	if len(ripe) == 0 || !r.last.IsZero() && now.Sub(r.last) < moveInterval {
		return nil
	}
	p := newPlanner(v, m, now, state.Idle)
	p.buildHeap(state.LongQueue)
	for _, id := range ripe {
		if k := p.movable(id); k != nil {
			r.last = now
			return []state.Release{{
				Task:    k.ID,
				Attempt: k.Attempt,
				Cause:   state.Moved,
				Reason:  "the memory of its node ran short, so it was moved to another one",
			}}
		}
	}
	return nil
}

// saturated records which nodes are saturated and returns those that have been for long enough,
// sorted by ID.
func (r *Rebalancer) saturated(nodes []Node, now time.Time) []state.NodeID {
	since := map[state.NodeID]time.Time{}
	var ripe []state.NodeID
	for _, n := range nodes {
		if n.Memory < saturated {
			continue
		}
		at, seen := r.since[n.ID]
		if !seen {
			at = now
		}
		since[n.ID] = at
		if now.Sub(at) >= saturatedFor {
			ripe = append(ripe, n.ID)
		}
	}
	r.since = since
	slices.Sort(ripe)
	return ripe
}

// movable returns the newest long task on a node that another node would accept. It returns nil if
// the node has only one task.
func (p *planner) movable(id state.NodeID) *state.Task {
	var long []*state.Task
	tasks := 0
	for k := range p.view.TasksOn(id) {
		if tasks++; k.Queue() == state.LongQueue {
			long = append(long, k)
		}
	}
	if tasks < 2 {
		return nil
	}
	slices.SortFunc(long, func(a, b *state.Task) int {
		return cmp.Or(b.AssignedAt.Compare(a.AssignedAt), cmp.Compare(a.ID, b.ID))
	})
	for _, k := range long {
		if c := p.place(k); c != nil && c.ID != id {
			return k
		}
	}
	return nil
}

// Thresholds for treating a segment as a straggler.
const (
	stragglerFactor = 4               // multiple of the usual time for a segment of its size
	stragglerLeast  = 5 * time.Second // shorter ones are not worth the move
	stragglerPeers  = 3               // minimum number of finished segments
	stragglerWorth  = 1.5             // the remaining time must exceed the median by this factor
)

// Stragglers returns releases for segments that take far longer than others of the same film, if
// another node is idle and no waiting task could use it. Each segment is moved at most once.
// fraction returns a task's progress, or 0 if it is unknown.
func Stragglers(v *state.View, m Mesh, fraction func(state.TaskID) float64, now time.Time) []state.Release {
	if len(Plan(v, m, now)) > 0 {
		return nil
	}
	p := newPlanner(v, m, now, state.Idle)
	p.buildHeap(state.LongQueue)
	usual := map[state.JobID]time.Duration{}
	var moves []state.Release
	for k := range v.TasksAssigned() {
		elapsed := now.Sub(k.AssignedAt)
		if k.Kind != state.Segment || elapsed < stragglerLeast || len(p.heap.nodes) == 0 || wasMoved(k) {
			continue
		}
		pace, known := usual[k.Job]
		if !known {
			pace = medianPace(v, k.Job)
			usual[k.Job] = pace
		}
		took := time.Duration(float64(pace) * cost(k))
		if took == 0 || elapsed <= stragglerFactor*took || !worthMoving(elapsed, took, fraction(k.ID)) {
			continue
		}
		if c := p.idleNodeFor(k); c != nil {
			p.assign(c, k)
			moves = append(moves, state.Release{
				Task:    k.ID,
				Attempt: k.Attempt,
				Cause:   state.Moved,
				Reason:  "it took far longer than the other segments, so it was moved to another node",
			})
		}
	}
	return moves
}

func wasMoved(k *state.Task) bool {
	return slices.ContainsFunc(k.Tries, func(a state.Attempt) bool { return a.Cause == state.Moved })
}

// medianPace returns the median time per unit of cost of a job's finished segments, or 0 if there
// are too few.
func medianPace(v *state.View, job state.JobID) time.Duration {
	var took []time.Duration
	for k := range v.TasksOf(job) {
		if k.Kind == state.Segment && k.State == state.Finished {
			took = append(took, time.Duration(float64(k.FinishedAt.Sub(k.AssignedAt))/cost(k)))
		}
	}
	if len(took) < stragglerPeers {
		return 0
	}
	slices.Sort(took)
	return max(0, took[len(took)/2]) // clocks of nodes differ
}

// worthMoving reports whether restarting a segment would finish it sooner.
func worthMoving(elapsed, usual time.Duration, done float64) bool {
	if done <= 0 {
		return true
	}
	left := float64(elapsed) * (1 - done) / done
	return left > stragglerWorth*float64(usual)
}

// idleNodeFor returns the idle node that would get the task if it were released, or nil.
func (p *planner) idleNodeFor(k *state.Task) *candidate {
	moved := *k
	moved.Tries = append(slices.Clone(k.Tries), state.Attempt{Node: k.Node, Cause: state.Moved})
	c := p.place(&moved)
	if c == nil || c.ID == k.Node || c.tasks[state.LongQueue] > 0 {
		return nil
	}
	return c
}
