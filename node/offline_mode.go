package node

import (
	"context"
	"path/filepath"

	"malla/cluster"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/offline"
	"malla/node/uploads"
)

func queueFile(data string) string { return filepath.Join(data, "offline-changes") }

// openQueue opens the queue for changes that users make while this node is offline.
func (n *Node) openQueue() (err error) {
	n.queue, err = offline.Open(offline.Config{
		Node: n.id, File: queueFile(n.cfg.Data), State: n.state, Mesh: n.cluster, MayWait: n.mayWait, Logger: n.log,
		Sender: uploads.SenderOf, Revoked: func(view *state.View, sender string) bool { return n.api.Backlog().Revoked(view, sender) },
	})
	return err
}

// runQueue syncs the queue, once this node knows which of its changes the mesh already has.
func (n *Node) runQueue(ctx context.Context) error {
	return once(ctx, n.Begun, func(ctx context.Context) error { return n.queue.Run(ctx, n.api.Backlog()) })
}

// mayWait reports whether changes and uploads may wait on this node: the mesh is in offline mode,
// and this node is expected to return to it.
func (n *Node) mayWait() bool {
	view := n.state.View()
	self, member := view.Node(n.id)
	return view.OfflineMode() && member && self.DrainingAt.IsZero() && !self.ConvertOnly &&
		!n.stopping.Load() && n.cluster.Halted() == nil && n.cluster.Excluded() == nil
}

// checkWaiting returns an error if a node has reported uploads that only it has.
func checkWaiting(s httpapi.NodeStatus) error {
	if s.WaitingUploads == 0 {
		return nil
	}
	return state.Errorf(state.Conflict, "%s has the only copy of waiting uploads (%d): let them sync, or download and discard them (malla waiting --all)",
		s.Name, s.WaitingUploads)
}

// checkUnseenUploads returns an error if a node that is down may have the only copy of uploads.
func checkUnseenUploads(view *state.View, s httpapi.NodeStatus) error {
	record, member := view.Node(state.NodeID(s.ID))
	if !member || cluster.Replaced(record) || s.Draining == httpapi.IsEmpty || !view.MayHoldUploads(record.ID) && s.WaitingUploads == 0 {
		return nil
	}
	return state.Errorf(state.Conflict,
		"the other nodes have all files of the library, but %s may have the only copy of uploads that it accepted offline: reconnect it, or force the removal if it is gone for good", s.Name)
}
