package cluster

import (
	"context"
	"encoding/json"
	"net/http"

	"malla/cluster/state"
)

// RaftProgress says how far the Raft logs of the nodes are. It is only for display.
type RaftProgress struct {
	Term   uint64       `json:"term"`
	Leader state.NodeID `json:"leader"` // who has reported this; empty if it is not a leader
	Commit uint64       `json:"commit"` // index up to which the log is known to be committed
	// Last has the index of the last entry in each node's log. A leader knows it of the nodes that have answered in its term.
	Last map[state.NodeID]uint64 `json:"last"`
}

// Lag returns how many of the leader's entries a node lacks.
func (p RaftProgress) Lag(id state.NodeID) (entries uint64, known bool) {
	last, heard := p.Last[id]
	if !heard || p.Leader == "" {
		return 0, false
	}
	return max(p.Last[p.Leader], last) - last, true // a deposed leader may briefly have more
}

// OwnProgress returns what this node knows without asking another.
func (s *localNode) OwnProgress() RaftProgress {
	r := s.raft.raft()
	if r == nil {
		return RaftProgress{}
	}
	// After a restart, Raft learns the commit index only from a leader.
	p := RaftProgress{Term: r.CurrentTerm(), Commit: max(r.CommitIndex(), s.cfg.State.Index()), Last: map[state.NodeID]uint64{}}
	if s.IsLeader() {
		p.Leader, p.Last = s.cfg.ID, s.raft.announcer.lastIndexes(p.Term)
	}
	p.Last[s.cfg.ID] = r.LastIndex()
	return p
}

// maxProgress limits the size of a [RaftProgress] in JSON. It is enough for ten thousand nodes.
const maxProgress = 1 << 20

// Progress returns what the leader knows. If there is none that answers soon, it is like OwnProgress.
func (m *peerRPC) Progress(ctx context.Context) RaftProgress {
	leader, led := m.Leader()
	if !led || leader == m.cfg.ID {
		return m.OwnProgress()
	}
	ctx, cancel := context.WithTimeout(ctx, 2*m.electionTimeout())
	defer cancel()
	var p RaftProgress
	if err := m.cfg.Link.GetJSON(ctx, string(leader), pathProgress, maxProgress, &p); err != nil || p.Leader == "" {
		return m.OwnProgress()
	}
	return p
}

func (m *peerRPC) serveProgress(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(m.OwnProgress())
}
