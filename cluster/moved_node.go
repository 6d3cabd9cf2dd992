package cluster

import (
	"errors"
	"slices"
	"time"

	"malla/cluster/state"
)

// A node that begins a new epoch at another address has moved. Memberlist goes on probing the old address,
// declares the node dead, and accepts the new address some seconds later. That death is the earlier
// epoch's, so it does not count. In between, nothing probes the node, and pings take over.

var errOutdated = errors.New("the node has a newer address")

// updateAddress records that a node advertises an address. The link can use a new one at once, because
// dialing the wrong address fails safely. While the node is alive, addresses from earlier epochs are
// refused: they come from nodes with stale information.
func (t *peerTable) updateAddress(id state.NodeID, m meta, gossip string) (err error) {
	news := false
	t.update(id, func(p *peer) {
		switch {
		case gossip == p.gossip && gossip == p.probed && !p.unprobed(): // memberlist reports what else is new
		case gossip == p.gossip && m.epoch == p.meta.epoch && m.revision > p.meta.revision:
			p.setMeta(m, gossip)
			news = true
		case m.epoch > p.meta.epoch:
			p.setMeta(m, gossip)
			if p.state != Alive {
				p.state, p.since, p.heardAt = Alive, time.Now(), time.Now()
			}
			p.heard()
			news = true
		case ipOf(gossip) == p.route.via && !slices.Contains(p.announced(), p.route.via): // the newer address was that of a copy
			p.setMeta(m, gossip)
			news = true
		case m.epoch < p.meta.epoch && p.state == Alive && gossip != p.gossip:
			err = errOutdated
		}
	})
	if news {
		t.changed.notify()
	}
	return err
}

// markUnprobed records that memberlist probes none of the live nodes.
func (t *peerTable) markUnprobed() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.peers {
		if p.state == Alive {
			p.heardAt = time.Now()
		}
	}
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
			p.state, p.since, p.heardAt, dropped = p.goneState(), time.Now(), time.Time{}, true
		}
	}
	t.mu.Unlock()
	if dropped {
		t.changed.notify()
	}
}
