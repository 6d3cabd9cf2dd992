package cluster

import (
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// progress returns the last index that a follower accepted in the given term, and when it last
// answered. Both are zero if it has not.
func (a *announcer) progress(term uint64, id state.NodeID) (index uint64, answered time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if f := a.followers[raft.ServerID(id)]; f != nil && a.term == term {
		return f.lastIndex, f.answered
	}
	return 0, time.Time{}
}

// recordLog records how long a follower's log is after it has accepted req.
func (a *announcer) recordLog(id raft.ServerID, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) {
	last := resp.LastLog // from before the request
	if n := len(req.Entries); n > 0 {
		last = req.Entries[n-1].Index
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if f := a.followers[id]; f != nil && req.Term == a.term {
		f.reported = last
	}
}

// lastIndexes returns the last index of each follower that has answered in the given term.
func (a *announcer) lastIndexes(term uint64) map[state.NodeID]uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	all := map[state.NodeID]uint64{}
	for id, f := range a.followers {
		if a.term == term {
			all[state.NodeID(id)] = f.reported
		}
	}
	return all
}

// follows reports whether a node answers this one, the leader, and has nearly all of its log.
func (s *localNode) follows(id state.NodeID) bool {
	_, term := s.lead.ownTermNumber()
	index, answered := s.raft.announcer.progress(term, id)
	return index > 0 && index+maxTrailing >= s.raft.raft().CommitIndex() && time.Since(answered) < rpcTimeout+s.patienceOf(id)
}
