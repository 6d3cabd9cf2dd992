package node

import (
	"context"
)

// stayAwake runs [Config].StayAwake, if there is one.
func (n *Node) stayAwake(ctx context.Context) error {
	if n.cfg.StayAwake == nil {
		return nil
	}
	return n.cfg.StayAwake(ctx, func() bool { return hasWork(n) })
}

// hasWork reports whether work would suffer if the node's machine went to sleep. That is so for a storing node while any node
// runs a task, because it may lead, vote, host that node or have the input. Jobs that only wait are no work.
func hasWork(n *Node) bool {
	if n.helper != nil {
		return n.Busy() > 0
	}
	if n.Busy() > 0 || n.streams.InProgress() > 0 || len(n.checker.places) > 0 {
		return true
	}
	for range n.state.View().TasksAssigned() {
		return n.Ready() == nil // a node that is cut off never hears that a task has ended
	}
	return false
}
