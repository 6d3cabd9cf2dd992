package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// Raft does not say why it held an election. The winner works that out from what it last knew of a leader, and
// writes it to the log, so that the node whose death was the cause can show it too.

// A leaderSign is the last sign of life of a leader.
type leaderSign struct {
	id         state.NodeID // empty if there was none since this node started
	term       uint64
	at         time.Time
	handedOver bool // it asked this node to take over
}

// A lastLeader tracks the newest leader that this node knows of, which may be the node itself.
type lastLeader struct {
	mu   sync.Mutex // guards the field below
	sign leaderSign
}

// record records that a node led in a term until now.
func (l *lastLeader) record(id state.NodeID, term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if term > l.sign.term {
		l.sign = leaderSign{id: id, term: term}
	}
	if term == l.sign.term {
		l.sign.at = time.Now()
	}
}

// observe learns from a Raft request that has reached this node.
func (l *lastLeader) observe(request any) {
	switch req := request.(type) {
	case *raft.AppendEntriesRequest:
		l.record(state.NodeID(req.ID), req.Term)
	case *raft.TimeoutNowRequest:
		l.mu.Lock()
		defer l.mu.Unlock()
		l.sign.handedOver, l.sign.at = true, time.Now()
	}
}

func (l *lastLeader) get() leaderSign {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sign
}

// recordElection runs on the leader, and writes its election to the log as soon as all nodes can read that.
func (c *leaderClient) recordElection(ctx context.Context) {
	_, term := c.lead.ownTermNumber()
	last := c.raft.filter.lastLeader.get()
	if term <= last.term {
		return // the leadership has already ended
	}
	won := state.Election{Term: term, Leader: c.cfg.Name, Cause: c.electionCause(last), At: time.Now().UTC()}
	if last.id != "" {
		won.Previous, won.Gap = c.nameOf(last.id), time.Since(last.at).Round(time.Millisecond)
	}
	for view := c.cfg.State.View(); !c.allKnowElections(view); view = c.cfg.State.View() {
		select {
		case <-view.Changed():
		case <-ctx.Done():
			return
		}
	}
	for {
		_, err := c.Propose(ctx, state.RecordElection{Election: won})
		if err == nil || !retry.Sleep(ctx, c.cfg.Timing.Join) {
			return
		}
	}
}

// allKnowElections reports whether every node can apply [state.RecordElection], also after a rollback. The format level does not
// prove that, because some builds of its level lack the command. They would stop at an entry that no user has asked for.
func (s *localNode) allKnowElections(view *state.View) bool {
	differs := func(n state.Node) bool { return n.Version != s.cfg.Version }
	return view.Level() >= state.PreserveLevel && !view.LevelHeld() && !s.cfg.Hold && !slices.ContainsFunc(view.Nodes(), differs)
}

// electionCause returns why this node was elected after that leader.
func (s *localNode) electionCause(last leaderSign) state.ElectionCause {
	previous, _ := s.gossip.table.get(last.id)
	switch {
	case last.id == "" && !s.raft.hadState:
		return state.MeshCreated
	case last.id == "":
		return state.NodeStarted
	case last.id == s.cfg.ID:
		return state.MajorityMissed
	case s.raft.roles()[last.id] != Voter:
		return state.LeaderDemoted
	case last.handedOver || previous.state == Left:
		return state.LeaderStopped
	}
	return state.LeaderSilent
}
