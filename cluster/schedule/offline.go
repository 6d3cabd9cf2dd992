package schedule

import (
	"time"

	"malla/cluster/state"
)

// A Presence is a node's liveness, as seen by the leader.
type Presence int

const (
	Gone     Presence = iota // it does not respond or is unknown
	Departed                 // it announced its shutdown, so its tasks have stopped
	Present                  // it responds, or is merely slow
	Paused                   // it must stop its tasks
	Silent                   // it does not respond, but may be merely slow: the grace period runs, but it keeps its tasks
	CutOff                   // it gossips, but does not follow the log or cannot be reached
	Calling                  // it is a helper without a host, and may be looking for another
)

// cutOffGrace is how long a node that is cut off keeps its tasks. It is longer than a disk may stall.
const cutOffGrace = 15 * time.Second

// An OfflineTracker tracks how long nodes have been gone. The zero value is ready to use.
type OfflineTracker struct {
	since map[state.NodeID]time.Time // node -> when it was first found missing
}

// Lost returns releases for the tasks of nodes that are paused, have departed or have been gone for the grace
// period. It starts when the node is first found missing, so a new leader starts from zero.
func (a *OfflineTracker) Lost(v *state.View, nodes map[state.NodeID]Presence, grace time.Duration, now time.Time) []state.Release {
	since := map[state.NodeID]time.Time{}
	var lost []state.Release
	for k := range v.TasksAssigned() {
		switch nodes[k.Node] {
		case Present:
			continue
		case Paused:
			lost = append(lost, state.Release{Task: k.ID, Attempt: k.Attempt, Cause: state.Moved, Reason: "its node was paused"})
			continue
		case Departed:
			lost = append(lost, state.Release{Task: k.ID, Attempt: k.Attempt, Cause: state.Moved, Reason: "its node was stopped"})
			continue
		}
		at, missed := a.since[k.Node]
		if !missed {
			at = now
		}
		since[k.Node] = at
		wait, reason := grace, "the node that ran it is gone"
		if nodes[k.Node] == CutOff {
			wait, reason = grace+cutOffGrace, "its node could not be reached"
		}
		if nodes[k.Node] == Calling { // switching a helper off is normal, so the attempt does not count
			if now.Sub(at) >= grace+cutOffGrace {
				lost = append(lost, state.Release{Task: k.ID, Attempt: k.Attempt, Cause: state.Moved, Reason: "its node was switched off or disconnected"})
			}
		} else if now.Sub(at) >= wait && nodes[k.Node] != Silent {
			lost = append(lost, state.Release{
				Task:    k.ID,
				Attempt: k.Attempt,
				Cause:   state.Lost,
				Reason:  reason,
				Forgive: v.Level() >= state.ForgiveLevel,
			})
		}
	}
	a.since = since
	return lost
}
