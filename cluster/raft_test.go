package cluster

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// TestRaftFollowerAckWaitsForTheLeadersDisk sends an entry to a follower that
// takes it at once.
func TestRaftFollowerAckWaitsForTheLeadersDisk(t *testing.T) {
	t.Parallel()
	follower, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, rpcTimeout, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer follower.Close()
	trans, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, rpcTimeout, nil)
	if err != nil {
		t.Fatal(err)
	}
	gate := newRaftFilter(trans, new(atomic.Uint64))
	defer gate.Close()
	written := make(chan error)
	leader := raftTransport{gate, "a", func(uint64) error { return <-written }, newAnnouncer(trans.AppendEntries), newAcks(), func() bool { return false }, unpaced()}
	confirmed := make(chan error, 1)
	go func() {
		var resp raft.AppendEntriesResponse
		confirmed <- leader.AppendEntries("b", follower.LocalAddr(), &raft.AppendEntriesRequest{Term: 1, Entries: []*raft.Log{{Index: 1}}}, &resp)
	}()
	rpc := <-follower.Consumer()
	rpc.Respond(&raft.AppendEntriesResponse{Term: 1, Success: true}, nil)
	written <- errors.New("disk full") // nothing was confirmed before, or this one would wait for ever
	if err := <-confirmed; err == nil {
		t.Error("confirmed what the leader's disk does not have")
	}
}

// unpaced returns a pacer for a mesh without distant followers.
func unpaced() *pacer {
	return &pacer{patience: func(state.NodeID) time.Duration { return 0 }, followers: map[raft.ServerID]*pacedFollower{}}
}
