package cluster

import (
	"errors"
	"maps"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

func TestPingFindsSilentNodes(t *testing.T) {
	start := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	living := []peer{{meta: meta{id: "a"}, since: at(-100)}, {meta: meta{id: "b"}, since: at(-100)}, {meta: meta{id: "new"}, since: at(8)}}
	e := &pingTracker{}
	if e.wanted(at(0)) || len(e.unresponsive(living, time.Second, at(0))) > 0 {
		t.Error("nobody looks, and it says something")
	}
	e.request(at(0))
	e.recordReply("a", at(8))
	e.recordReply("gone", at(5)) // the gossip has given it up
	if got := e.unresponsive(living, 2*time.Second, at(9)); !maps.Equal(got, map[state.NodeID]time.Time{"b": at(0), "gone": at(5)}) {
		t.Errorf("silent are %v", got)
	}
	e.request(at(30))
	if got := e.unresponsive(living, 2*time.Second, at(31)); len(got) > 0 {
		t.Errorf("it counts what it did not look at: %v, want none", got)
	}
}

// TestPingFindsADeadNode before the gossip has given it up.
func TestPingFindsADeadNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		here, other := nodes[0], nodes[2]
		here.c.PingPeers()
		poll.Until(t, "both others have answered", func() error {
			here.c.gossip.pings.mu.Lock()
			defer here.c.gossip.pings.mu.Unlock()
			if len(here.c.gossip.pings.repliedAt) < 2 {
				return errors.New("not yet")
			}
			return nil
		})
		id := other.id()
		other.kill()
		poll.Until(t, "it is silent", func() error {
			here.c.PingPeers()
			if _, silent := here.c.Unresponsive()[id]; !silent {
				return errors.New("it is not")
			}
			return nil
		})
		if !here.c.isAlive(id) {
			t.Log("the gossip was quicker")
		}
	})
}
