package cluster

import (
	"context"
	"crypto/ed25519"
	"fmt"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// A directory gives the link the addresses, keys and membership of other nodes.
type directory struct{ *localNode }

// address returns a node's link address from gossip, the known peers or the replicated state, in
// that order.
func (d directory) address(id string) (string, bool) {
	node := state.NodeID(id)
	if node == d.cfg.ID {
		return d.gossip.table.duplicate() // a node dials its own ID only to reach a duplicate
	}
	if p, ok := d.gossip.table.get(node); ok {
		return hostPort(p.host(), p.meta.peerPort), true
	}
	if k, ok := d.gossip.known.get(node); ok {
		return k.Peer, true
	}
	n, ok := d.cfg.State.View().Node(node)
	return n.Peer, ok
}

// keyOf returns the node's public key from the replicated state.
func (d directory) keyOf(id string) ed25519.PublicKey {
	n, _ := d.cfg.State.View().Node(state.NodeID(id))
	return n.Key
}

// isMember returns an error if the node is known not to be a member. Until this node has caught up
// it accepts everybody, because it may have to catch up from nodes that joined while it was down.
func (d directory) isMember(id string) error {
	node := state.NodeID(id)
	if _, ok := d.cfg.State.View().Node(node); ok || d.Ready() != nil || d.raft.roles()[node] != "" {
		return nil
	}
	return fmt.Errorf("the mesh does not know node %s: it was removed, or has not joined", id)
}

// registeredNodes returns the nodes in the replicated state, or nil until this node has caught up.
// While it replays its log it knows only the earliest nodes, and pruning the known peers by that
// list could leave it unable to find any.
func (s *localNode) registeredNodes() []state.Node {
	if s.Ready() != nil {
		return nil
	}
	return s.cfg.State.View().Nodes()
}

// savePeers keeps the known-peers file up to date. The first change is written at once, since the
// node may crash right after it; further changes in the same burst are delayed.
func (d directory) savePeers(ctx context.Context) {
	for {
		changed := d.gossip.table.changed.wait()
		if d.gossip.savePeers(d.registeredNodes()) {
			if !retry.Sleep(ctx, d.cfg.Timing.Meet/3) {
				return
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}
