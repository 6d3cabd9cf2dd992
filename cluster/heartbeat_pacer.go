package cluster

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// A pacer sends heartbeats to distant followers, rarely and in the background.
//
// Raft cannot change a leader's lease or its commit interval while it runs. So the leader keeps
// the timing for one site, and the pacer answers requests without entries itself for as long as the
// follower's last real answer is recent. This only decides when a leader steps down. Commits need
// real answers, and so do reads (see [acks]).
type pacer struct {
	send     func(raft.ServerID, *raft.AppendEntriesRequest, *raft.AppendEntriesResponse) error
	patience func(state.NodeID) time.Duration // a follower's election timeout; 0 if it needs every heartbeat
	sends    sync.WaitGroup

	mu        sync.Mutex // guards the fields below
	closed    bool
	followers map[raft.ServerID]*pacedFollower
}

// A pacedFollower is the pacer's state for one follower, in one term.
type pacedFollower struct {
	heartbeat raft.AppendEntriesRequest // without entries; follows the last entry that it accepted
	answered  time.Time                 // when it last accepted a request; zero after a refusal
	sent      time.Time                 // when it was last sent one; zero if the next is due now
	busy      bool                      // a heartbeat is in flight
}

// heartbeatsPerTimeout is how many heartbeats a follower gets within its election timeout.
const heartbeatsPerTimeout = 3

// answers reports whether Raft may take req as accepted without sending it.
func (p *pacer) answers(id raft.ServerID, req *raft.AppendEntriesRequest) bool {
	patience := p.patience(state.NodeID(id))
	if patience == 0 || len(req.Entries) > 0 {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	f := p.follower(id, req)
	if p.closed || f.heartbeat.Term != req.Term || time.Since(f.answered) > patience {
		return false
	}
	if !isBareHeartbeat(req) {
		if req.PrevLogEntry != f.heartbeat.PrevLogEntry || req.PrevLogTerm != f.heartbeat.PrevLogTerm {
			return false // Raft is finding out which entries the follower has
		}
		if req.LeaderCommitIndex > f.heartbeat.LeaderCommitIndex {
			f.heartbeat.LeaderCommitIndex, f.sent = req.LeaderCommitIndex, time.Time{}
		}
	}
	if !f.busy && time.Since(f.sent) >= patience/heartbeatsPerTimeout {
		f.busy, f.sent = true, time.Now()
		heartbeat := f.heartbeat
		p.sends.Go(func() {
			p.send(id, &heartbeat, new(raft.AppendEntriesResponse)) // reports an answer through record
			p.mu.Lock()
			defer p.mu.Unlock()
			f.busy = false
		})
	}
	return true
}

// isBareHeartbeat reports whether req says nothing about the log.
func isBareHeartbeat(req *raft.AppendEntriesRequest) bool {
	return len(req.Entries) == 0 && req.PrevLogEntry == 0 && req.LeaderCommitIndex == 0
}

// follower returns the state for a follower. As in Raft, a new term counts as contact. p.mu must be
// held.
func (p *pacer) follower(id raft.ServerID, req *raft.AppendEntriesRequest) *pacedFollower {
	f := p.followers[id]
	if f == nil || f.heartbeat.Term < req.Term {
		f = &pacedFollower{heartbeat: raft.AppendEntriesRequest{RPCHeader: req.RPCHeader, Term: req.Term}, answered: time.Now()}
		p.followers[id] = f
	}
	return f
}

// record records a follower's answer to req.
func (p *pacer) record(id raft.ServerID, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f := p.follower(id, req)
	switch h := &f.heartbeat; {
	case h.Term != req.Term:
	case !resp.Success: // Raft must see the next answer itself
		h.PrevLogEntry, h.PrevLogTerm, h.LeaderCommitIndex, f.answered = 0, 0, 0, time.Time{}
	default:
		f.answered = time.Now()
		index, term := req.PrevLogEntry, req.PrevLogTerm
		if n := len(req.Entries); n > 0 {
			index, term = req.Entries[n-1].Index, req.Entries[n-1].Term
		}
		if index > h.PrevLogEntry {
			h.PrevLogEntry, h.PrevLogTerm, h.LeaderCommitIndex = index, term, req.LeaderCommitIndex
		}
	}
}

// hurry makes the next heartbeat to each follower due now, because a read waits for the answers.
func (p *pacer) hurry() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range p.followers {
		f.sent = time.Time{}
	}
}

// close waits for heartbeats in flight. The transport must already be closed.
func (p *pacer) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.sends.Wait()
}
