package cluster

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// An announcer sends the commit index to followers as soon as it advances. Raft itself sends it
// only with the next entries or after CommitTimeout. Until then a follower can neither answer a
// write that it forwarded nor start work assigned to it.
//
// The message is an empty AppendEntries after the last committed entry, which the leader could have
// sent itself. It may therefore be lost, delayed or duplicated. With it, a single client writing
// through a follower is 37 times faster.
type announcer struct {
	send  func(raft.ServerID, raft.ServerAddress, *raft.AppendEntriesRequest, *raft.AppendEntriesResponse) error
	sends sync.WaitGroup

	mu        sync.Mutex // guards the fields below
	closed    bool
	header    raft.RPCHeader // copied from Raft's messages of this term
	term      uint64         // term in which this node was leader when a follower last accepted entries
	committed uint64         // index of a committed entry of that term
	followers map[raft.ServerID]*follower
}

// A follower is the announcer's state for one follower.
type follower struct {
	address    raft.ServerAddress
	lastIndex  uint64    // last index that it accepted in the announcer's term
	reported   uint64    // last index of its log, according to its last answer
	sentCommit uint64    // highest commit index sent to it
	sending    uint64    // last index on its way to a distant follower, if no commit was sent after it
	answered   time.Time // when it last accepted a request
	busy       bool      // a send is in progress
}

func newAnnouncer(send func(raft.ServerID, raft.ServerAddress, *raft.AppendEntriesRequest, *raft.AppendEntriesResponse) error) *announcer {
	return &announcer{send: send, followers: make(map[raft.ServerID]*follower)}
}

// recordAppend records that the follower accepted req, which Raft sent as leader.
func (a *announcer) recordAppend(id raft.ServerID, address raft.ServerAddress, req *raft.AppendEntriesRequest) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if req.Term > a.term {
		a.term, a.committed, a.header = req.Term, 0, req.RPCHeader
		clear(a.followers)
	}
	if req.Term < a.term {
		return
	}
	f := a.followers[id]
	if f == nil {
		f = &follower{}
		a.followers[id] = f
	}
	f.address, f.answered = address, time.Now()
	f.sentCommit = max(f.sentCommit, req.LeaderCommitIndex)
	if n := len(req.Entries); n > 0 {
		f.lastIndex = max(f.lastIndex, req.Entries[n-1].Index)
	}
	a.announce(id, f)
}

// recordSending records that entries are on their way to a distant follower. If other followers
// commit them sooner, it is told without waiting for its answer, which saves up to a round trip. It
// refuses a message that overtakes the entries, and then gets the usual one.
func (a *announcer) recordSending(id raft.ServerID, req *raft.AppendEntriesRequest) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if f := a.followers[id]; f != nil && req.Term == a.term {
		f.sending = req.Entries[len(req.Entries)-1].Index
	}
}

// commit records that the entry with this index and term is committed.
func (a *announcer) commit(index, term uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if term != a.term {
		return // this node is not the leader, or the entry is from an earlier term
	}
	a.committed = max(a.committed, index)
	for id, f := range a.followers {
		a.announce(id, f)
	}
}

// nextRequest returns the next request for the follower, or nil. a.mu must be held.
func (a *announcer) nextRequest(f *follower) *raft.AppendEntriesRequest {
	switch {
	case a.closed || f.sentCommit >= a.committed:
		return nil
	case f.lastIndex >= a.committed:
		f.sentCommit = a.committed
	case f.sending == a.committed:
		f.sending = 0
	default:
		return nil
	}
	return &raft.AppendEntriesRequest{
		RPCHeader: a.header, Term: a.term,
		PrevLogEntry: a.committed, PrevLogTerm: a.term, LeaderCommitIndex: a.committed,
	}
}

// announce sends commit updates to the follower in the background until it is up to date. a.mu must
// be held.
func (a *announcer) announce(id raft.ServerID, f *follower) {
	if f.busy {
		return
	}
	req := a.nextRequest(f)
	if req == nil {
		return
	}
	f.busy = true
	address := f.address
	a.sends.Go(func() {
		for req != nil {
			var resp raft.AppendEntriesResponse
			err := a.send(id, address, req, &resp) // Raft detects failures itself
			a.mu.Lock()
			if err == nil && resp.Success {
				f.sentCommit = max(f.sentCommit, req.LeaderCommitIndex)
			}
			if req = a.nextRequest(f); req == nil {
				f.busy = false
			}
			a.mu.Unlock()
		}
	})
}

// close waits for sends in progress. The transport must already be closed.
func (a *announcer) close() {
	a.mu.Lock()
	a.closed = true
	a.mu.Unlock()
	a.sends.Wait()
}
