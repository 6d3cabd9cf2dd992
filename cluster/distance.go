package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// A node measures the round trip to every other node. While one of them is distant, its gossip uses longer
// timeouts and sends fewer messages; see [Auto]. It waits longer for its leader only if a voter is
// distant, because no other node can lead.

const (
	// A node is distant from this round trip on. Nodes in one zone, or without zones, get more
	// slack, because Wi-Fi and busy machines also add some milliseconds.
	distantZone = 5 * time.Millisecond
	distantNode = 30 * time.Millisecond

	// enoughSamples is how many round trips are measured before a node can count as distant.
	enoughSamples = 5

	// Factors for the timing in a mesh with distant nodes.
	distantRaftFactor   = 8 // election timeout
	distantProbeFactor  = 3 // gossip probes
	distantReportFactor = 5 // load reports
)

// A Connection describes the network path to a node, as measured by gossip.
type Connection struct {
	Latency time.Duration // recent round trips, smoothed; 0 until one was measured
	Fastest time.Duration // shortest round trip since that node started; unaffected by load
	Loss    float64       // share of recent pings without an answer, 0 to 1
	Distant bool          // reached over the internet, judging by Fastest

	samples int // round trips measured since that node started
	pings   int // pings sent since then
}

// recordRoundTrip adds a measurement. From a round trip of limit on, the node is distant.
func (c *Connection) recordRoundTrip(took, limit time.Duration) {
	if c.samples++; c.samples == 1 {
		c.Latency, c.Fastest = took, took
	}
	c.Latency += (took - c.Latency) / 4
	c.Fastest = min(c.Fastest, took)
	if c.samples >= enoughSamples {
		c.Distant = c.Fastest >= limit
	}
}

// recordPing counts a ping that was answered or lost.
func (c *Connection) recordPing(err error) {
	c.pings++
	if c.Loss *= 0.98; err != nil {
		c.Loss += 0.02
	}
}

// needsPings reports whether the node should be pinged to find out its distance. A node that does
// not answer is not pinged for ever.
func (c *Connection) needsPings() bool { return c.samples < enoughSamples && c.pings < 4*enoughSamples }

// recordRoundTrip records how long a node took to answer a ping or a probe.
func (g *gossip) recordRoundTrip(id state.NodeID, took time.Duration) {
	zone := g.localMeta().zone
	g.table.update(id, func(p *peer) {
		limit := distantNode
		if p.meta.zone != zone {
			limit = distantZone
		}
		p.connection.recordRoundTrip(took, limit)
		p.route.ackAt = time.Now()
	})
}

// hasDistantPeers reports whether any node is distant, and whether a voter is. One that went offline
// still counts for a while, because it is expected back.
func (s *localNode) hasDistantPeers() (node, voter bool) {
	far := s.gossip.table.matching(func(p *peer) bool {
		return p.connection.Distant && (p.state == Alive || time.Since(p.since) < forgetAfter)
	})
	if len(far) == 0 {
		return false, false
	}
	roles := s.raft.roles()
	return true, len(roles) == 0 || slices.ContainsFunc(far, func(p peer) bool { return roles[p.meta.id] == Voter })
}

// isSlow reports whether this node allows another one the time of a distant node.
func (s *localNode) isSlow(p peer) bool {
	return s.patient.Load() || p.connection.Distant || p.meta.patient
}

// followDistance switches between the timing for one site and for distant nodes, until ctx ends.
func (s *localNode) followDistance(ctx context.Context) {
	ticker := time.NewTicker(s.cfg.Timing.Probe)
	defer ticker.Stop()
	for s.cfg.Timing.Network == Auto {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		distant, patient := s.hasDistantPeers()
		if s.patient.Swap(patient) != patient {
			s.tuneRaft() // before the leader learns that it may send fewer heartbeats
			s.gossip.updateMeta(func(m *meta) { m.patient = patient })
		} else if s.gossip.distant.Load() == distant {
			continue
		}
		if s.gossip.distant.Swap(distant) != distant {
			if err := s.gossip.restart(func() {}); err != nil {
				s.fail(err)
				return
			}
		}
		s.log.Info("timing adjusted to the latency between the nodes", "distant", distant, "election_timeout", s.electionTimeout())
	}
}

// electionTimeout returns how long this node currently waits for a leader.
func (s *localNode) electionTimeout() time.Duration {
	if s.patient.Load() {
		return s.cfg.Timing.distantTimeout()
	}
	return s.cfg.Timing.Raft
}

// patienceOf returns a follower's election timeout if it has announced a long one, and otherwise 0.
func (s *localNode) patienceOf(id state.NodeID) time.Duration {
	if p, _ := s.gossip.table.get(id); p.meta.patient {
		return s.cfg.Timing.distantTimeout()
	}
	return 0
}

// maxWarm is the number of distant nodes to which a connection is kept open.
const maxWarm = 8

// keepWarm keeps a connection open to the nearest distant nodes, until ctx ends. A new one takes
// two round trips, which would delay the start of a song.
func (m *peerRPC) keepWarm(ctx context.Context) {
	const every = 45 * time.Second // less than the link's idle timeout
	used := map[state.NodeID]time.Time{}
	for {
		if !retry.Sleep(ctx, m.cfg.Timing.Meet) {
			return
		}
		far := slices.DeleteFunc(m.gossip.table.livePeers(), func(p peer) bool { return !p.connection.Distant })
		slices.SortFunc(far, func(a, b peer) int { return int(a.connection.Fastest - b.connection.Fastest) })
		for _, p := range far[:min(len(far), maxWarm)] {
			if at := used[p.meta.id]; time.Since(at) > every || at.Before(p.since) {
				used[p.meta.id] = time.Now()
				var second sync.WaitGroup
				if leader, _ := m.Leader(); leader == p.meta.id { // see sendProposals
					second.Go(func() { m.canReach(ctx, p.meta.id) })
				}
				m.canReach(ctx, p.meta.id)
				second.Wait()
			}
		}
	}
}
