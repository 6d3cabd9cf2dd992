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

// follows reports whether a node answers this one, the leader, and has nearly all of its log.
func (s *localNode) follows(id state.NodeID) bool {
	_, term := s.lead.ownTermNumber()
	index, answered := s.raft.announcer.progress(term, id)
	return index > 0 && index+maxTrailing >= s.raft.raft().CommitIndex() && time.Since(answered) < rpcTimeout+s.patienceOf(id)
}
