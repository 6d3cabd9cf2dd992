package node

import (
	"context"
	"time"

	"github.com/dustin/go-humanize"

	"malla/cluster"
	"malla/cluster/state"
	"malla/httpapi"
)

// CanDrain implements [httpapi.Mesh].
func (n *Node) CanDrain(id string) error {
	if n.helper != nil {
		return errOnlyConverts
	}
	if n.state.View().IsConvertOnly(state.NodeID(id)) {
		return nil
	}
	return canDrain(n.members(), id, n.settings().Copies, n.cfg.Reserve)
}

// canDrain returns an error if the node cannot be drained: it or its disk is down, too few nodes
// would remain for the required copies, or its data would not fit on them.
func canDrain(nodes []httpapi.NodeStatus, id string, copies int, reserve uint64) error {
	var target httpapi.NodeStatus
	for _, n := range nodes {
		if n.ID == id {
			target = n
		}
	}
	takers, want, room := spaceWithout(nodes, target, copies, reserve)
	switch {
	case !isAlive(target):
		return state.Errorf(state.Conflict, "%s does not answer: the other nodes already rebuild its copies automatically", target.Name)
	case target.Disk == diskBroken:
		return state.Errorf(state.Conflict,
			"the disk of %s is failing or read-only, so nothing can be moved off it: repair it first, or stop the node once the other nodes have rebuilt its copies, which they do automatically",
			target.Name)
	case takers < want && len(nodes) == 2 && !nodes[0].ConvertOnly && !nodes[1].ConvertOnly:
		return state.Errorf(state.Conflict, "only %d of the other nodes can store files, too few for %d copies of each: add a node first, or, "+
			"to continue with one node, stop %s and run malla nodes shrink", takers, want, target.Name)
	case takers < want:
		return state.Errorf(state.Conflict,
			"only %d of the other nodes can store files, too few for %d copies of each: add a node first, or keep fewer copies (malla settings copies=N)",
			takers, want)
	case room < target.Stored:
		return state.Errorf(state.Full, "the other nodes have %s of free space, but %s stores %s: add a node or free up space first",
			humanize.Bytes(room), target.Name, humanize.Bytes(target.Stored))
	}
	return checkWaiting(target)
}

// spaceWithout returns how many nodes other than target accept files, how many are required, and
// their total free space. It assumes that all nodes have the same reserve setting as this one.
func spaceWithout(nodes []httpapi.NodeStatus, target httpapi.NodeStatus, copies int, reserve uint64) (takers, want int, room uint64) {
	keeping := 0
	for _, n := range nodes {
		if n.Draining != "" || n.ConvertOnly {
			continue
		}
		keeping++
		if n.ID != target.ID && isAlive(n) && n.Disk == "" {
			takers++
			room += n.DiskFree - min(n.DiskFree, reserveOn(n.DiskTotal, reserve))
		}
	}
	return takers, min(copies, keeping), room
}

// drainWaitsFor returns what a draining node is waiting for.
func drainWaitsFor(nodes []httpapi.NodeStatus, s httpapi.NodeStatus, copies int, reserve uint64) httpapi.Waits {
	takers, want, room := spaceWithout(nodes, s, copies, reserve)
	switch {
	case s.Draining != httpapi.IsDraining:
		return ""
	case !isAlive(s) && cluster.Replaced(state.Node{ID: state.NodeID(s.ID), Name: s.Name}):
		return httpapi.WaitsReplaced
	case !isAlive(s):
		return httpapi.WaitsNode
	case s.Disk == diskBroken:
		return httpapi.WaitsDisk
	case s.Repair != nil && (takers < want || room < s.Repair.Bytes):
		return httpapi.WaitsRoom
	case s.Repair != nil:
		return httpapi.WaitsCopies
	case s.WaitingUploads > 0:
		return httpapi.WaitsUploads
	case s.Tasks > 0:
		return httpapi.WaitsTasks
	}
	return httpapi.WaitsLook
}

// RotateSecret implements [httpapi.Mesh].
func (n *Node) RotateSecret(ctx context.Context, without []state.NodeID, keepSessions time.Duration) error {
	if n.helper != nil {
		return errOnlyConverts
	}
	return n.cluster.RotateSecret(ctx, without, keepSessions)
}

func isAlive(n httpapi.NodeStatus) bool {
	return n.State == string(cluster.Alive) || n.State == string(cluster.Suspect)
}
