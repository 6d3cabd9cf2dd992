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
		if o, free := p.place(k); free && o.node.ID != id {
			return k
		}
	}
	return nil
}
