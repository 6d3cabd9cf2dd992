package cluster

import (
	"fmt"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// elected waits until all nodes have recorded the election of their leader, and returns both.
func (m *mesh) elected(nodes ...*node) (*node, state.Election) {
	m.t.Helper()
	leader := m.leader(nodes...)
	var won state.Election
	poll.Until(m.t, "the election is recorded", func() error {
		for _, n := range nodes {
			recent := n.state.View().Elections().Recent
			if len(recent) == 0 || recent[0].Term != leader.c.OwnProgress().Term {
				return fmt.Errorf("%s has %+v", n.name, recent)
			}
			won = recent[0]
		}
		return nil
	})
	if won.Leader != leader.name {
		m.t.Fatalf("got %+v, want %s as the leader", won, leader.name)
	}
	return leader, won
}

func TestElectionsAreRecordedWithTheirCauses(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		all := m.up(3)
		want := func(got state.Election, cause state.ElectionCause, previous string) {
			t.Helper()
			if got.Cause != cause || got.Previous != previous {
				t.Fatalf("got %+v, want the cause %s after %q", got, cause, previous)
			}
		}
		first, won := m.elected(all...)
		want(won, state.MeshCreated, "")

		first.kill()
		second, won := m.elected(except(all, first)...)
		want(won, state.LeaderSilent, first.name)
		if won.Gap < m.timing.Raft || won.Gap > 10*m.timing.Raft {
			t.Errorf("got a gap of %v, want a few election timeouts of %v", won.Gap, m.timing.Raft)
		}
		m.start(first)
		m.agree(all...)
		m.elected(all...) // also the node that was dead

		second.stop()
		_, won = m.elected(except(all, second)...)
		want(won, state.LeaderStopped, second.name)
		if won.Gap >= m.timing.Raft {
			t.Errorf("got a gap of %v after a transfer, want less than an election timeout", won.Gap)
		}

		for _, n := range except(all, second) {
			n.kill()
		}
		m.start(all[0])
		for _, n := range all[1:] {
			n.join(all[0]) // all have new ports
			m.start(n)
		}
		last, won := m.elected(all...)
		want(won, state.NodeStarted, "")
		if counts := last.state.View().Elections().Counts; counts[state.MeshCreated] != 1 || counts[state.LeaderSilent] != 1 {
			t.Errorf("got the counts %v after all nodes restarted", counts)
		}
	})
}

func TestElectionOfALeaderThatHadLostItsMajority(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		all := m.up(3)
		leader, _ := m.elected(all...)
		behind, other := except(all, leader)[0], except(all, leader)[1]
		behind.kill()
		leader.writes("ana") // so that only the leader can win
		other.kill()
		poll.Until(t, "the leader steps down", func() error {
			if leader.c.IsLeader() {
				return fmt.Errorf("%s leads", leader.name)
			}
			return nil
		})
		m.start(behind)
		if _, won := m.elected(leader, behind); won.Cause != state.MajorityMissed || won.Leader != leader.name {
			t.Errorf("got %+v", won)
		}
	})
}

func TestElectionAfterTheLeaderGaveUpItsVote(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		all := m.up(4)
		leader, _ := m.elected(all...)
		if _, err := leader.c.Propose(t.Context(), state.DrainNode{ID: leader.id(), At: time.Now()}); err != nil {
			t.Fatal(err)
		}
		if _, won := m.elected(except(all, leader)...); won.Cause != state.LeaderDemoted || won.Previous != leader.name {
			t.Errorf("got %+v", won)
		}
	})
}

func TestElectionsWaitUntilAllNodesRunOneVersion(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		all := m.up(3)
		first, _ := m.elected(all...)
		upgrade := func(n *node) {
			n.stop()
			n.change = func(c *Config) { c.Version = "newer" }
			m.start(n)
			m.agree(all...)
		}
		for _, n := range except(all, first) {
			upgrade(n)
		}
		first.kill()
		second := m.leader(except(all, first)...)
		second.writes("ana")
		if got := second.state.View().Elections().Recent; len(got) != 1 {
			t.Fatalf("got %+v while a node has the old version, want only the first election", got)
		}
		upgrade(first)
		if _, won := m.elected(all...); won.Cause != state.LeaderSilent {
			t.Errorf("got %+v after the upgrade", won)
		}
	})
}
