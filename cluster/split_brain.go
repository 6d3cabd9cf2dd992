package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"malla/cluster/state"
)

// malla recover and malla restore create a new mesh on the assumption that the old one is gone. If
// it is not, two generations run with the same secret (split brain). The mesh that is running with
// a quorum survives, because a fault, a test or a mistake elsewhere must not stop it. Only --force
// overrides that.

func errRecovered(generation uint64) error {
	return fmt.Errorf(
		"the mesh was recovered at %s without this node, so this node's log is no longer valid: start it once with --rejoin, which moves its log aside, keeps its files, and joins the recovered mesh",
		time.UnixMilli(int64(generation)).UTC().Format(time.DateTime))
}

// errOldMeshAlive returns the error for the first node of a recovered mesh when the old mesh is
// still running.
func (c recoveryClaim) errOldMeshAlive(name string) error {
	const replace = "to replace that mesh anyway, run malla recover --yes --force on this node: the other nodes then stop when they see it, and their changes since then are lost"
	if c == restored {
		return fmt.Errorf(
			"this mesh was restored from a backup, but another mesh with the same secret is still running: node %s has a leader. To test the backup, start this node with a different secret and without --join; %s",
			name, replace)
	}
	return fmt.Errorf(
		"malla recover ran on this node, but its original mesh is still running: node %s has a leader. Start this node once with --rejoin to return to it; %s",
		name, replace)
}

// mayBeSplitBrain reports whether this node is a recovered mesh that may have to stop, and has
// addresses at which to look for the old mesh.
func (e *joiner) mayBeSplitBrain() bool {
	return e.raft.claim.yields() && len(e.cfg.Join)+len(e.gossip.known.all()) > 0
}

// checkOldMesh checks whether the old mesh is still running before this one accepts any change,
// which would be lost if it has to stop. It waits a while for old nodes that respond, since they
// may be electing a leader.
func (e *joiner) checkOldMesh(ctx context.Context) error {
	for changed := e.Changed(); !e.gossip.contacted.Load(); changed = e.Changed() {
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	for patience := time.After(max(discoveryTimeout, e.cfg.Timing.Lost)); ; {
		changed := e.Changed()
		older := 0
		for _, p := range e.gossip.table.livePeers() {
			if !p.meta.joined || p.meta.generation >= e.raft.generation.Load() {
				continue
			}
			if e.hasLeader(ctx, p.meta.id) {
				return e.raft.claim.errOldMeshAlive(p.meta.name)
			}
			older++
		}
		if older == 0 {
			return ctx.Err()
		}
		select {
		case <-changed:
		case <-time.After(e.cfg.Timing.Join):
		case <-patience:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// hasLeader reports whether a node has a leader with a quorum.
func (m *peerRPC) hasLeader(ctx context.Context, id state.NodeID) bool {
	ctx, cancel := context.WithTimeout(ctx, 3*tryTimeout)
	defer cancel()
	_, err := m.call(ctx, id, pathBelong, nil)
	return err == nil || errors.Is(err, state.ErrNotFound)
}

// supersedingPeer returns a node of a newer generation that supersedes this one: either its
// recovery was forced, or it was a member of this mesh.
func (s *localNode) supersedingPeer() (p peer, forced bool) {
	view, roles, own := s.cfg.State.View(), s.raft.roles(), s.raft.generation.Load()
	for _, other := range s.gossip.table.livePeers() {
		if !other.meta.joined || other.meta.generation <= own {
			continue
		}
		if other.meta.forced {
			return other, true
		}
		if _, known := view.Node(other.meta.id); known || roles[other.meta.id] != "" {
			p = other
		}
	}
	return p, false
}

// checkSuperseded returns an error for a starting node if its mesh was recovered and no member of
// the old generation is visible.
func (b *memberCheck) checkSuperseded(ctx context.Context) error {
	if known, _ := b.meshPeers(); len(known) > 0 {
		return nil
	}
	if p, _ := b.supersedingPeer(); p.meta.joined && b.hasLeader(ctx, p.meta.id) {
		return errRecovered(p.meta.generation)
	}
	return nil
}

// hasMajority reports whether the live voters of this node's generation form a quorum.
func (s *localNode) hasMajority() bool {
	voters, here := 0, 0
	for id, role := range s.raft.roles() {
		if role != Voter {
			continue
		}
		voters++
		if p, _ := s.gossip.table.get(id); id == s.cfg.ID || p.state == Alive && p.meta.generation == s.raft.generation.Load() {
			here++
		}
	}
	return here >= quorum(voters)
}

// watchGenerations stops this node if its mesh was recovered without it and its own generation has
// no quorum. It waits a while first, since the other voters may only be restarting. After a forced
// recovery it stops the node at once.
func (b *memberCheck) watchGenerations(ctx context.Context) {
	told := map[state.NodeID]bool{}
	apart := time.Now() // last time there was a quorum, or no newer generation
	for {
		changed := b.Changed()
		if b.gossip.localMeta().joined {
			b.warnOfGenerations(told)
			p, forced := b.supersedingPeer()
			if !p.meta.joined || b.hasMajority() {
				apart = time.Now()
			}
			if forced || time.Since(apart) > b.cfg.Timing.Lost {
				b.fail(errRecovered(p.meta.generation))
				return
			}
		}
		select {
		case <-changed:
		case <-time.After(b.cfg.Timing.Lost / 4):
		case <-ctx.Done():
			return
		}
	}
}

// warnOfGenerations warns once about each node of another generation.
func (b *memberCheck) warnOfGenerations(told map[state.NodeID]bool) {
	own := b.raft.generation.Load()
	for _, p := range b.gossip.table.livePeers() {
		if !p.meta.joined || p.meta.generation == own || told[p.meta.id] {
			continue
		}
		told[p.meta.id] = true
		if p.meta.generation > own && p.meta.id == b.partner() {
			b.log.Warn(errRecovered(p.meta.generation).Error())
		} else if p.meta.generation > own {
			b.log.Warn("a node is in a mesh that was recovered or restored from this one, which is still running: stop that node, or give it a different secret",
				"name", p.meta.name, "id", p.meta.id)
		} else {
			b.log.Warn("a node is still in the old mesh from before the recovery: if you no longer need that mesh, start the node once with --rejoin",
				"name", p.meta.name, "id", p.meta.id)
		}
	}
}
