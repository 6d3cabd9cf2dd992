package cluster

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

func TestDistanceOfNodes(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name    string
		trips   []time.Duration
		distant bool
	}{
		{"always slow", []time.Duration{80 * ms, 90 * ms, 81 * ms, 300 * ms, 80 * ms}, true},
		{"not measured enough", []time.Duration{80 * ms, 90 * ms}, false},
		{"busy, but once fast", []time.Duration{80 * ms, 90 * ms, ms, 300 * ms, 80 * ms, 500 * ms}, false},
		{"busy only at first", []time.Duration{80 * ms, 90 * ms, 81 * ms, 300 * ms, 80 * ms, ms}, false},
	} {
		var conn Connection
		for _, took := range c.trips {
			conn.recordRoundTrip(took, distantNode)
		}
		if conn.Distant != c.distant {
			t.Errorf("%s: %+v, want Distant %v", c.name, conn, c.distant)
		}
	}
}

// setDistance makes the nodes believe that they are that far apart, and waits until they have
// adjusted.
func setDistance(t *testing.T, nodes []*node, distant bool) {
	t.Helper()
	poll.Until(t, fmt.Sprint("all nodes know that distant is ", distant), func() (err error) {
		for _, n := range nodes {
			for _, other := range except(nodes, n) {
				n.c.gossip.table.update(other.id(), func(p *peer) {
					p.connection = Connection{Distant: distant, samples: -1 << 30, pings: 1 << 30} // real measurements never count
				})
				if paced := n.c.patienceOf(other.id()) > 0; paced != distant || !n.c.isAlive(other.id()) {
					err = fmt.Errorf("%s does not know it of %s", n.name, other.name)
				}
			}
		}
		return err
	})
}

func TestTimingFollowsTheDistance(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		m.timing.Network, m.timing.Raft = Auto, 300*time.Millisecond
		nodes := m.up(3)
		setDistance(t, nodes, true)
		leader := m.leader(nodes...)
		followers := except(nodes, leader)
		for _, n := range followers {
			if got := n.c.raft.raft().ReloadableConfig().HeartbeatTimeout; got != distantRaftFactor*m.timing.Raft {
				t.Errorf("%s waits %v for its leader", n.name, got)
			}
		}
		followers[0].writes("distant")
		if _, err := followers[1].c.ReadIndex(t.Context()); err != nil || !followers[1].has("distant") {
			t.Errorf("a read misses a confirmed change: %v", err)
		}

		m.net.split([]*node{leader}, followers)
		if _, err := leader.c.ReadIndex(t.Context()); err == nil {
			t.Error("a leader that is cut off confirms a read with heartbeats that nobody answered")
		}
		followers[0].writes("without-the-leader")
		m.net.Heal()
		m.agree(nodes...)

		setDistance(t, nodes, false)
		nodes[0].writes("near-again")
		m.agree(nodes...)
	})
}

func TestPacerSendsFewHeartbeats(t *testing.T) {
	var sent atomic.Int32
	accept := true
	p := &pacer{patience: func(state.NodeID) time.Duration { return time.Hour }, followers: map[raft.ServerID]*pacedFollower{}}
	var last raft.AppendEntriesRequest
	p.send = func(id raft.ServerID, req *raft.AppendEntriesRequest, _ *raft.AppendEntriesResponse) error {
		last = *req
		sent.Add(1)
		p.record(id, req, &raft.AppendEntriesResponse{Success: accept})
		return nil
	}
	want := func(what string, req raft.AppendEntriesRequest, answered bool, sends int32) {
		t.Helper()
		got := p.answers("b", &req)
		if p.sends.Wait(); got != answered || sent.Swap(0) != sends {
			t.Errorf("%s: answered %v, want %v and %d sent", what, got, answered, sends)
		}
	}
	heartbeat := raft.AppendEntriesRequest{Term: 2}
	entries := raft.AppendEntriesRequest{Term: 2, PrevLogEntry: 6, PrevLogTerm: 1, Entries: []*raft.Log{{Index: 7, Term: 2}}}
	want("the first heartbeat", heartbeat, true, 1)
	want("the next", heartbeat, true, 0)
	want("entries", entries, false, 0)
	p.record("b", &entries, &raft.AppendEntriesResponse{Success: true})
	want("a new commit index", raft.AppendEntriesRequest{Term: 2, PrevLogEntry: 7, PrevLogTerm: 2, LeaderCommitIndex: 7}, true, 1)
	want("a search for the follower's last entry", raft.AppendEntriesRequest{Term: 2, PrevLogEntry: 5, PrevLogTerm: 1}, false, 0)
	want("an old term", raft.AppendEntriesRequest{Term: 1}, false, 0)
	p.hurry()
	accept = false
	if want("a heartbeat for a read", heartbeat, true, 1); last.LeaderCommitIndex != 7 {
		t.Errorf("a restarted follower would not learn the commit index from %+v, want LeaderCommitIndex 7", last)
	}
	want("a heartbeat after a refusal", heartbeat, false, 0)
}

func TestRestartedNodeLoadsOnlyWhatWasCommitted(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		m.timing.Propose = time.Second
		nodes := m.up(3)
		alone := m.leader(nodes...)
		others := except(nodes, alone)
		poll.Until(t, "offline mode is on", func() error {
			on := state.Settings{Offline: true, Signup: state.SignupOpen, Copies: 3, Ack: "majority", Voters: 3, JobsKeep: time.Hour, MaxDuration: time.Hour}
			_, err := alone.c.Propose(t.Context(), state.SetSettings{Settings: on})
			return err
		})
		alone.writes("committed")
		m.net.split([]*node{alone}, others)
		if alone.addUser("only-in-its-log") == nil {
			t.Fatal("a change was committed without a quorum")
		}
		poll.Until(t, "it is offline", func() error {
			if !alone.c.Offline() {
				return errors.New("it is not")
			}
			return nil
		})
		lost := alone.c.LastContact()
		alone.kill()
		m.start(alone)
		m.net.split([]*node{alone}, others)
		poll.Until(t, "it has a state", alone.c.Begun)
		if !alone.has("committed") || alone.has("only-in-its-log") || alone.c.Ready() == nil || !alone.c.LastContact().Equal(lost) {
			t.Errorf("committed: %v, uncommitted: %v, last contact %v instead of %v", alone.has("committed"), alone.has("only-in-its-log"), alone.c.LastContact(), lost)
		}
		others[0].writes("meanwhile")
		m.net.Heal()
		m.agree(nodes...)

		// A record that does not fit the log, as after restoring only some files, is not believed.
		fsm := &fsm{state: state.New()}
		if err := fsm.load(others[0].c.raft.log, contact{Index: others[0].state.Index(), Term: 999}); err == nil || fsm.state.Index() != 0 {
			t.Errorf("a log of another term was loaded: %v", err)
		}
	})
}
