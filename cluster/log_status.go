package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
	"malla/cluster/transport"
)

// A logStatus is what a node reports about its own log.
type logStatus struct {
	Term    uint64        `json:"term"`    // of its last entry
	Index   uint64        `json:"index"`   // of its last entry
	Contact time.Duration `json:"contact"` // since it last heard from the leader, in nanoseconds

	// Unreached is how long this node has been unable to reach the requesting leader, in
	// nanoseconds. Older versions omit it and count as able to.
	Unreached time.Duration `json:"unreached,omitempty"`
	// Clock is the node's time in Unix nanoseconds, or 0 if not reported.
	Clock int64 `json:"clock,omitempty"`
}

// logStatus returns this node's log status.
func (a *raftNode) logStatus() (logStatus, error) {
	r := a.raft()
	if r == nil {
		return logStatus{}, errNoLeader
	}
	stats := r.Stats()
	term, err := strconv.ParseUint(stats["last_log_term"], 10, 64)
	if err != nil {
		return logStatus{}, fmt.Errorf("term of the last entry: %w", err)
	}
	s := logStatus{Term: term, Index: r.LastIndex()}
	if r.State() != raft.Leader {
		s.Contact = time.Since(r.LastContact())
	}
	return s, nil
}

// serveLogStatus serves this node's log status.
func (m *peerRPC) serveLogStatus(w http.ResponseWriter, r *http.Request) {
	m.compareClock(r)
	s, err := m.raft.logStatus()
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	s.Clock = m.clock.now().UnixNano()
	s.Unreached = m.leaderProbe.unreachableFor(state.NodeID(transport.PeerID(r)))
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(s)
}

// logStatusOf fetches a node's log status. A leader includes its time in the request, because its
// clock is the reference.
func (m *peerRPC) logStatusOf(ctx context.Context, id state.NodeID) (s logStatus, err error) {
	if id == m.cfg.ID {
		return m.raft.logStatus()
	}
	path := pathStanding
	if m.IsLeader() {
		path += "?clock=" + strconv.FormatInt(m.clock.now().UnixNano(), 10)
		if m.clock.detectJump() == 0 && m.clock.trusted.Load() {
			path += "&sure"
		}
	}
	err = m.cfg.Link.GetJSON(ctx, string(id), path, 4096, &s)
	return s, err
}
