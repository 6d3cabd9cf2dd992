package cluster

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"malla/cluster/state"
)

// A leader whose port is blocked for incoming connections keeps its followers, because its
// heartbeats go out and are answered. But it receives no proposals, so the mesh accepts no writes.
// Each voter therefore probes its leader periodically and reports how long it has had no answer
// (see [logStatus]). A leader that a majority cannot reach steps down; see [stepDown].

// unreachableTimeouts is how many election timeouts a leader may be unreachable for a voter. A lower
// value would mistake a busy machine for a blocked port.
const unreachableTimeouts = 6

// A leaderProbe tracks whether this node can reach its leader.
type leaderProbe struct {
	mu     sync.Mutex // guards the fields below
	leader state.NodeID
	since  time.Time // time of the first unanswered probe; zero if the last one was answered
}

// record records the result of a probe sent at the given time.
func (a *leaderProbe) record(leader state.NodeID, asked time.Time, answered bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case answered:
		a.leader, a.since = leader, time.Time{}
	case a.leader != leader || a.since.IsZero():
		a.leader, a.since = leader, asked
	}
}

// unreachableFor returns how long the given leader has been unreachable.
func (a *leaderProbe) unreachableFor(leader state.NodeID) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.leader != leader || a.since.IsZero() {
		return 0
	}
	return time.Since(a.since)
}

// probeLeader probes the leader while this node is a voter. Reports from nonvoters do not count.
func (m *peerRPC) probeLeader(ctx context.Context) {
	for ctx.Err() == nil {
		pause := max(4*m.cfg.Timing.Raft, 2*m.electionTimeout())
		leader, reign := m.lead.current()
		if leader != "" && leader != m.cfg.ID && m.raft.roles()[m.cfg.ID] == Voter {
			asked := time.Now()
			answered := m.canReach(ctx, leader)
			if reign.Err() == nil && ctx.Err() == nil {
				m.leaderProbe.record(leader, asked, answered)
			}
			if !answered {
				pause /= 2
			}
		}
		select {
		case <-time.After(pause):
		case <-reign.Done():
		case <-ctx.Done():
		}
	}
}

// canReach reports whether a node responds to a request, with any status.
func (m *peerRPC) canReach(ctx context.Context, id state.NodeID) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*m.electionTimeout())
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, pathStanding, nil)
	if err != nil {
		return false
	}
	resp, err := m.cfg.Link.Do(ctx, string(id), req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	_, err = io.Copy(io.Discard, io.LimitReader(resp.Body, 4096)) // drain the body to reuse the connection
	return err == nil
}

// majorityCannotReach reports whether a majority of the voters cannot reach the leader, and so
// could commit without it. If fewer are affected, another leader would serve fewer nodes.
func majorityCannotReach(roles map[state.NodeID]Role, self state.NodeID, unreached map[state.NodeID]time.Duration, patience time.Duration) bool {
	without := 0
	for id, role := range roles {
		if role == Voter && id != self && unreached[id] >= patience {
			without++
		}
	}
	return without >= quorum(countVoters(roles))
}

// stepDownIfUnreachable steps down if a majority of the voters cannot reach this node.
func (v *autopilotDelegate) stepDownIfUnreachable() {
	c := v.c
	unreached := map[state.NodeID]time.Duration{}
	v.mu.Lock()
	for id, h := range v.responses {
		if time.Since(h.at) < 2*c.electionTimeout() { // otherwise the node may be gone
			unreached[state.NodeID(id)] = h.Unreached
		}
	}
	v.mu.Unlock()
	if !majorityCannotReach(c.raft.roles(), c.cfg.ID, unreached, unreachableTimeouts*c.electionTimeout()) {
		return
	}
	if _, term := c.lead.ownTermNumber(); c.raft.filter.stepDown.begin(term) {
		c.log.Warn("most voting nodes hear this node but cannot reach it, so another node must lead: check that they can reach its --peer port")
	}
}

// activeFollowers returns the nodes that accepted a Raft request since the last call.
func (v *autopilotDelegate) activeFollowers() map[state.NodeID]bool {
	_, term := v.c.lead.ownTermNumber()
	v.mu.Lock()
	defer v.mu.Unlock()
	since := v.sent
	v.sent = v.c.raft.acks.nextSeq()
	return v.c.raft.acks.after(term, since)
}
