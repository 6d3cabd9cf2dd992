package cluster

import (
	"time"

	"malla/cluster/state"
)

// A node that restarts at another address has moved. Memberlist goes on probing the old address,
// declares the node dead, and accepts the new address some seconds later. That death is the earlier
// process's, so it does not count. In between, nothing probes the node, and pings take over.

// updateAddress records that a node advertises a new address. The link can use it at once, because
// dialing the wrong address fails safely. Addresses from earlier epochs are ignored: they come from
// nodes with stale information.
func (t *peerTable) updateAddress(id state.NodeID, m meta, gossip string) {
	t.update(id, func(p *peer) {
		if m.epoch > p.meta.epoch {
			p.meta, p.gossip, p.seq = m, gossip, 0
			p.heard()
		}
	})
}

// unprobed reports whether the node counts as alive although memberlist has given up on it.
func (p *peer) unprobed() bool { return !p.heardAt.IsZero() }

// heard records a sign of life.
func (p *peer) heard() {
	if p.unprobed() {
		p.heardAt = time.Now()
	}
}

// silentProbes is the number of probe intervals after which an unprobed node that does not answer is
// dead. Memberlist waits as long for a suspect in a small mesh.
const silentProbes = 5

// dropSilent declares the unprobed nodes dead that have stopped answering.
func (g *gossip) dropSilent() {
	limit := silentProbes * g.timing.Probe
	if g.timing.Network == Auto && g.distant.Load() {
		limit *= distantProbeFactor
	}
	t, dropped := g.table, false
	t.mu.Lock()
	for _, p := range t.peers {
		if p.unprobed() && time.Since(p.heardAt) > limit {
			p.state, p.since, p.heardAt, dropped = Dead, time.Now(), time.Time{}, true
		}
	}
	t.mu.Unlock()
	if dropped {
		t.changed.notify()
	}
}
