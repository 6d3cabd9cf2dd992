// Package schedule assigns tasks to nodes, shares the mesh fairly between users, and decides when
// to take a task away from its node. It is deterministic: the same view, nodes and time give the
// same result. So it can be tested with tables and run by any leader.
//
// # Queues
//
// A node runs tasks from several queues ([state.TaskQueue]) in parallel, and its worker follows the same
// rules as this package. Each queue gets at most Slots tasks, and all of them run. The exception is
// the quick queue, which may get more, so that a node does not idle between one-second tasks while
// the next assignment is committed. It is filled while the expected work is below 2 s per slot, up
// to 8 tasks per slot. The worker starts them by priority, then in order of assignment, and reports
// the rest as waiting.
//
// # Order
//
// In each queue, higher priority goes first, then the user with the least work in progress there,
// then the user with the least recent usage ([Usage]). A user's oldest job goes first, in task
// order. Tasks that are not due or fit nowhere are skipped. Only the tasks of rules lose their slot to others:
// see [Preempt].
//
// # Unequal nodes
//
// A [Timer] learns the pace of each node from progress reports. A node gets no task that a clearly faster one would finish sooner.
// A task that would end after all other work runs on a second node too, and the first result counts. [Idle] says why a node has no work.
package schedule

import (
	"container/heap"
	"time"

	"malla/cluster/state"
)

// A Node is a member that can be given work, as of its last load report.
type Node struct {
	ID         state.NodeID
	Slots      int     // concurrent tasks per queue; 0 if it cannot convert
	CPU        float64 // busy share of its processors, 0..1
	Memory     float64 // used share of its memory, 0..1
	MemoryFree uint64  // bytes; 0 if unknown
	Encoders   uint64  // bit set as in [state.Task.Needs]; 0 if unknown, which counts as all
	Builds     uint64  // see [Mesh]
	Cards      uint64  // likewise
	Pace       float64 // see [StoredPace]

	Helper   bool    // it is no member; see [MayLend]
	Line     float64 // of a helper: bytes of input a second, including the time to return the output; 0 if unknown
	DiskFree uint64  // of a helper, in bytes; 0 if unknown
}

// A Share is how much of an input a node has on its own disk, 0..1.
type Share struct {
	Node  state.NodeID
	Share float64
	Near  bool // its zone has the whole input; the task waits for such a node instead of going to another zone
}

// LocalityFunc returns the nodes that store more of an input than the others.
type LocalityFunc func(input state.Input) []Share

// A Mesh is the input for planning.
type Mesh struct {
	Nodes []Node
	Local LocalityFunc // nil: data locality is ignored
	Turns *Usage       // nil: recent usage is ignored

	Ending map[state.TaskID]bool // see [Reports.Ending]
	Timing *Timing               // nil: nothing has been measured, and no task is duplicated
	Cards  uint64                // the encoders whose speed is not that of the processor

	// BuildMask returns the bits of Builds in which nodes must agree to share segments with these needs and this class. It may be nil.
	BuildMask func(needs uint64, class string) uint64

	// CardGroup returns, for the Cards of a node and a task with these needs, a number in which nodes must agree to share segments, and
	// how many such tasks the node encodes at once. That is 0 if the needs name no kind of card. It may be nil.
	CardGroup func(cards, needs uint64) (group uint64, slots int)
}

// MaxAssignments is the maximum number of assignments in a plan, which keeps its log entry small. The next
// plan continues with the rest.
const MaxAssignments = 500

// Plan assigns waiting tasks that are due to nodes with free capacity. Its cost grows with the
// number of nodes, assigned tasks, waiting users and new assignments, and jobs that lack an encoder,
// but not with the number of waiting tasks.
func Plan(v *state.View, m Mesh, now time.Time) []state.Assignment {
	return newPlanner(v, m, now, state.Idle).fillAll()
}

func (p *planner) fillAll() []state.Assignment {
	for _, lane := range state.TaskQueues {
		most := MaxAssignments - len(p.plan)
		if lane != state.LongQueue {
			most /= 2 // leave part of each plan for the less urgent queues
		}
		p.fill(lane, most)
	}
	return p.plan
}

// fill assigns up to most tasks of one queue.
func (p *planner) fill(lane state.TaskQueue, most int) {
	if !p.hasWaiting(lane) && len(p.busy[lane]) == 0 {
		return // avoids sorting the nodes
	}
	p.buildHeap(lane)
	most += len(p.plan)
	p.duplicateLate(most)
	for priority := state.High; priority >= p.lowest; priority-- {
		if len(p.heap.nodes) == 0 {
			return
		}
		turns := p.waitingUsers(priority, lane)
		for len(turns) > 0 && len(p.heap.nodes) > 0 && len(p.plan) < most {
			t := &turns[0]
			switch o, free := p.placeDue(t.head); {
			case free:
				p.assign(o, t.head)
				p.placed[lane] += p.fastestSeconds(t.head)
				p.plan = append(p.plan, state.Assignment{Task: t.head.ID, Node: o.node.ID})
				t.took()
			case o.node != nil:
				o.accept()
				t.leave()
			case t.head.Needs != 0 && p.lacksEncoders(t.head.Needs), p.waitsForCard(t.head):
				t.skipJob()
			default:
				t.miss()
			}
			if t.head != nil {
				heap.Fix(&turns, 0)
			} else {
				heap.Pop(&turns)
			}
		}
	}
	p.compareBuilds()
}

// hasWaiting reports whether any task is waiting in that queue.
func (p *planner) hasWaiting(lane state.TaskQueue) bool {
	for priority := state.High; priority >= p.lowest; priority-- {
		for range p.view.FirstWaiting(priority, lane) {
			return true
		}
	}
	return false
}

func (p *planner) placeDue(k *state.Task) (_ offer, free bool) {
	if !p.due(k) {
		return offer{}, false
	}
	return p.place(k)
}
