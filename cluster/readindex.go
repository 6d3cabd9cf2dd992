package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// ReadIndex waits until this node's state includes every change that was confirmed, or seen by
// another such read, anywhere in the mesh before the call. Reads that follow are linearizable. It
// returns the index that the state has reached. Without a leader it retries like Propose and then
// returns an error of kind NoLeader.
func (c *leaderClient) ReadIndex(ctx context.Context) (uint64, error) {
	ctx, cancel := c.withDefaultTimeout(ctx)
	defer cancel()
	result, err := c.atLeader(ctx, pathIndex, nil, c.readIndex)
	if err != nil {
		return 0, err
	}
	if err := c.cfg.State.WaitIndex(ctx, result.Index); err != nil {
		return 0, state.Errorf(state.NoLeader, "this node is catching up with the mesh")
	}
	return result.Index, nil
}

// readIndex is the leader's side: it returns the commit index after confirming its leadership (Raft
// dissertation, section 6.4). That covers all earlier commits, because a leadership starts only
// after its first barrier.
func (c *leaderClient) readIndex(ctx context.Context, _ []byte) (state.Result, error) {
	term, number := c.lead.ownTermNumber()
	if term == nil {
		return state.Result{}, errNoLeader
	}
	index, err := c.raft.lastCommittedCommand(c.cfg.State.Index())
	if err != nil {
		return state.Result{}, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(term, cancel)()
	if err := c.raft.confirmLeadership(ctx, number, ""); err != nil {
		return state.Result{}, err
	}
	return state.Result{Index: index}, nil
}

// lastCommittedCommand returns the index of the last committed command. The state's own index could
// be too low, because a follower may apply an entry before the leader does. Raft's commit index
// could be too high, because the state never sees Raft's internal entries. applied is an index that
// the state has reached.
func (a *raftNode) lastCommittedCommand(applied uint64) (uint64, error) {
	for i := a.raft().CommitIndex(); i > applied; i-- {
		var entry raft.Log
		err := a.log.GetLog(i, &entry)
		if errors.Is(err, raft.ErrLogNotFound) {
			break // it is in the snapshot that the state was loaded from
		}
		if err != nil {
			return 0, fmt.Errorf("read entry %d of the log: %w", i, err)
		}
		if entry.Type == raft.LogCommand {
			return i, nil
		}
	}
	return applied, nil
}

// confirmLeadership returns nil once a majority of the voters have accepted a request of this term
// that was sent after the call. This proves that no later term had a leader before the call. The
// node without is left out of the count.
//
// Raft's VerifyLeader triggers the requests, but its result is not enough. It counts nonvoters, and
// also responses to earlier requests, which a suspended node finds when it resumes. Either could
// let a deposed leader confirm itself.
func (a *raftNode) confirmLeadership(ctx context.Context, term uint64, without state.NodeID) error {
	since := a.acks.nextSeq()
	a.pacer.hurry()
	asked := make(chan error, 1)
	go func() { asked <- a.raft().VerifyLeader().Error() }() // ends when raft answers, at its shutdown at the latest
	for {
		changed := a.acks.changed.wait()
		if majority(a.raft().GetConfiguration().Configuration().Servers, a.id, without, a.acks.after(term, since)) {
			return nil
		}
		select {
		case <-changed:
		case err := <-asked:
			if err != nil {
				return err
			}
			asked = nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// majority reports whether this node and the nodes in say are a majority of the voters, not
// counting the node without.
func majority(servers []raft.Server, self, without state.NodeID, say map[state.NodeID]bool) bool {
	voters, agree := 0, 0
	for _, s := range servers {
		if s.Suffrage != raft.Voter || s.ID == raft.ServerID(without) {
			continue
		}
		voters++
		if id := state.NodeID(s.ID); id == self || say[id] {
			agree++
		}
	}
	return agree > voters/2
}

// acks records when each follower last acknowledged this node as the leader. Time is measured in
// request sequence numbers.
type acks struct {
	changed signal

	mu   sync.Mutex // guards the fields below
	sent uint64     // number of the last request
	last map[state.NodeID]ack
}

// ack identifies the latest request that a follower accepted.
type ack struct{ term, sent uint64 }

func newAcks() *acks { return &acks{changed: newSignal(), last: map[state.NodeID]ack{}} }

// nextSeq returns the sequence number for a request that is about to be sent.
func (a *acks) nextSeq() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sent++
	return a.sent
}

// record records that node accepted a request of this term.
func (a *acks) record(node state.NodeID, term, sent uint64) {
	a.mu.Lock()
	if sent > a.last[node].sent {
		a.last[node] = ack{term, sent}
	}
	a.mu.Unlock()
	a.changed.notify()
}

// after returns the nodes that accepted a request of this term with a sequence number above sent.
func (a *acks) after(term, sent uint64) map[state.NodeID]bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	nodes := map[state.NodeID]bool{}
	for node, last := range a.last {
		if last.term == term && last.sent > sent {
			nodes[node] = true
		}
	}
	return nodes
}
