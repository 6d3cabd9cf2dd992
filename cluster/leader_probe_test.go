package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// shut closes a node's port for the others: it can still ask them, and be
// answered. The gossip has a port of its own.
func (w network) shut(n *node, from ...*node) {
	for _, f := range from {
		w.Cut(f.name, n.name)
	}
}

// TestLeaderThatIsUnreachableIsReplaced: its heartbeats go out and are answered,
// so raft alone would keep it.
func TestLeaderThatIsUnreachableIsReplaced(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name, cut := range map[string]func(w network, old *node, others []*node){
		"its port for nodes is closed": func(w network, old *node, others []*node) { w.shut(old, others...) },
		"its gossip is deaf, too": func(w network, old *node, others []*node) {
			for _, o := range others {
				w.deafen(o, old)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) { replaced(t, cut) })
		})
	}
}

func replaced(t *testing.T, cut func(w network, old *node, others []*node)) {
	m := newMesh(t)
	nodes := m.up(3)
	old := m.leader(nodes...)
	others := except(nodes, old)
	old.c.raft.idle.Store(true)
	old.c.tuneRaft()
	cut(m.net, old, others)
	began := time.Now()
	poll.Until(t, "the others have a leader that takes writes", func() error {
		return others[0].addUser(fmt.Sprint("meanwhile-", time.Now().UnixNano()))
	})
	t.Logf("the next write succeeded %v after the port of the leader was closed", time.Since(began).Round(time.Millisecond))
	if !old.c.raft.steppedDown() {
		t.Error("the old leader was replaced without stepping down")
	}
	if next := m.leader(others...); next == old {
		t.Error("the old leader leads on")
	}
	if why, want := old.c.noQuorumReason(), "--peer port"; !strings.Contains(why, want) {
		t.Errorf("the old leader says %q, want %q in it", why, want)
	}
	if err := old.c.Ready(); err == nil || err.Error() != errUnreachable.Error() {
		t.Errorf("the old leader is not ready because %v", err)
	}
	m.net.Heal()
	m.leader(nodes...)
	old.writes("after")
	if waits := old.c.raft.raft().ReloadableConfig().HeartbeatTimeout; waits != m.timing.Raft {
		t.Errorf("the old leader follows, and waits %v for word from the new one", waits)
	}
	if old.c.raft.steppedDown() {
		t.Error("a node that a leader reaches holds itself back")
	}
}

func TestLeaderIsolationIsDetected(t *testing.T) {
	const patience = time.Second
	for _, c := range []struct {
		name      string
		voters    int
		unreached map[state.NodeID]time.Duration
		want      bool
	}{
		{"one that all reach", 3, nil, false},
		{"one that a single follower cannot reach", 3, map[state.NodeID]time.Duration{"b": time.Hour}, false},
		{"one that nobody reaches", 3, map[state.NodeID]time.Duration{"b": time.Hour, "c": patience}, true},
		{"one that was slow for a moment", 3, map[state.NodeID]time.Duration{"b": time.Hour, "c": patience / 2}, false},
		{"one of two, without which the other cannot agree", 2, map[state.NodeID]time.Duration{"b": time.Hour}, false},
		{"one of five that two cannot reach", 5, map[state.NodeID]time.Duration{"b": time.Hour, "c": time.Hour}, false},
		{"one of five that three cannot reach", 5, map[state.NodeID]time.Duration{"b": time.Hour, "c": time.Hour, "d": time.Hour}, true},
		{"one that nodes without a vote cannot reach", 3, map[state.NodeID]time.Duration{"b": time.Hour, "x": time.Hour, "y": time.Hour}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			roles := map[state.NodeID]Role{"x": Nonvoter, "y": Nonvoter}
			for _, id := range []state.NodeID{"a", "b", "c", "d", "e"}[:c.voters] {
				roles[id] = Voter
			}
			if got := majorityCannotReach(roles, "a", c.unreached, patience); got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

// TestLeaderRetreat goes through a retreat from start to end.
func TestLeaderRetreat(t *testing.T) {
	r := stepDown{patience: time.Hour, cooldown: time.Hour}
	if !r.acceptPreVote(true) || r.acceptPreVote(false) || r.muted(3) {
		t.Error("a node that did not give way holds itself back")
	}
	if !r.begin(3) || r.begin(3) {
		t.Error("a leadership is given up once")
	}
	if !r.muted(3) || r.muted(4) {
		t.Error("silence is for the term that was given up")
	}
	if r.acceptPreVote(true) {
		t.Error("it stands for election before the others could choose")
	}
	r.grantedSince = r.grantedSince.Add(-time.Hour)
	if !r.acceptPreVote(true) {
		t.Error("nobody leads where the others find no leader")
	}
	if r.begin(4) {
		t.Error("a leader that nobody could replace gives way again at once")
	}
	if r.acceptPreVote(false); r.acceptPreVote(true) {
		t.Error("it stands for election although the others had a leader a moment ago")
	}
	if r.end(); r.muted(3) || !r.acceptPreVote(true) || !r.begin(5) {
		t.Error("a node that a leader reached is not like any other")
	}
}
