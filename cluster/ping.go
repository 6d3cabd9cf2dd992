package cluster

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// pingPeriod is how long nodes are pinged after a call to [localNode.PingPeers].
const pingPeriod = 10 * time.Second

// pingTracker records when nodes last answered a ping. Gossip needs several seconds to declare a
// node dead, and the dashboard should not report a healthy mesh meanwhile: with pings it shows a
// dead node after 1.2 s instead of 4.6 s. Nothing else relies on this record, because a busy node is
// also slow to answer.
type pingTracker struct {
	mu          sync.Mutex // guards the fields below
	requestedAt time.Time  // when pings were last requested
	began       time.Time  // start of the current period of pinging
	repliedAt   map[state.NodeID]time.Time
}

// request requests pings for the next few seconds.
func (e *pingTracker) request(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if now.Sub(e.requestedAt) > pingPeriod {
		e.began, e.repliedAt = now, map[state.NodeID]time.Time{}
	}
	e.requestedAt = now
}

// wanted reports whether pings were requested recently.
func (e *pingTracker) wanted(now time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return now.Sub(e.requestedAt) <= pingPeriod
}

func (e *pingTracker) recordReply(id state.NodeID, at time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.repliedAt != nil {
		e.repliedAt[id] = at
	}
}

// unresponsive returns the nodes that have not answered for longer than patience, with the time of
// their last answer. It considers all nodes that gossip believes alive, and others only if they
// have answered since pinging began.
func (e *pingTracker) unresponsive(living []peer, patience time.Duration, now time.Time) map[state.NodeID]time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	if now.Sub(e.requestedAt) > pingPeriod {
		return nil
	}
	since := maps.Clone(e.repliedAt)
	for _, p := range living {
		for _, at := range []time.Time{e.began, p.since} {
			if at.After(since[p.meta.id]) {
				since[p.meta.id] = at
			}
		}
	}
	maps.DeleteFunc(since, func(_ state.NodeID, at time.Time) bool { return now.Sub(at) <= patience })
	return since
}

// maxMeasured is the number of nodes whose distance is measured at a time.
const maxMeasured = 4

// peersToPing returns all live nodes while pings are requested. Otherwise it returns those that
// memberlist does not probe, and a few new ones, to measure their distance.
func (g *gossip) peersToPing() []peer {
	all := g.table.livePeers()
	if g.pings.wanted(time.Now()) {
		return all
	}
	var unprobed, unmeasured []peer
	for _, p := range all {
		if p.unprobed() {
			unprobed = append(unprobed, p)
		} else if p.meta.id != g.id && p.connection.needsPings() && len(unmeasured) < maxMeasured {
			unmeasured = append(unmeasured, p)
		}
	}
	return slices.Concat(unprobed, unmeasured)
}

// pingPeers pings [gossip.peersToPing] until ctx ends.
func (g *gossip) pingPeers(ctx context.Context) {
	var pings sync.WaitGroup
	defer pings.Wait()
	for range retry.Ticks(ctx, g.timing.Probe/2) {
		g.dropSilent()
		for _, p := range g.peersToPing() {
			addr, err := netip.ParseAddrPort(p.gossip)
			if p.meta.id == g.id || err != nil {
				continue
			}
			pings.Go(func() {
				took, err := g.list().Ping(string(p.meta.id), net.UDPAddrFromAddrPort(addr))
				g.table.update(p.meta.id, func(p *peer) { p.connection.recordPing(err) })
				if err == nil {
					g.table.update(p.meta.id, (*peer).heard)
					g.pings.recordReply(p.meta.id, time.Now())
					g.recordRoundTrip(p.meta.id, max(0, took))
				}
			})
		}
	}
}

// PingPeers pings the other nodes for the next few seconds, to detect unresponsive ones sooner than
// gossip does. Call it when a user views the list of nodes.
func (s *localNode) PingPeers() { s.gossip.pings.request(time.Now()) }

// Unresponsive returns the nodes that do not answer pings, with the time of their last answer. It has
// results only after a recent call to [localNode.PingPeers].
func (s *localNode) Unresponsive() map[state.NodeID]time.Time {
	all := s.gossip.pings.unresponsive(s.gossip.table.livePeers(), 2*s.cfg.Timing.Probe, time.Now())
	delete(all, s.cfg.ID)
	return all
}
