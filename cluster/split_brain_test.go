package cluster

import (
	"errors"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// goesOn fails where the node ended.
func (n *node) goesOn() {
	n.t.Helper()
	select {
	case err := <-n.c.Fatal():
		n.t.Errorf("%s ends: %v", n.name, err)
	default:
	}
}

// TestSplitBrainMajorityOutlivesARecoveredNode: malla recover ran on a node whose mesh only
// seemed to be gone.
func TestSplitBrainMajorityOutlivesARecoveredNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		one, others := nodes[2], nodes[:2]
		one.mayExit()
		one.stop()
		if _, err := one.recovery().Recover(); err != nil {
			t.Fatal(err)
		}
		others[0].writes("ana")
		one.join(others...)
		m.start(one)
		one.refused("is still running", "--rejoin", "--force")
		if one.c.IsLeader() {
			t.Error("it took changes meanwhile")
		}
		one.stop()
		for _, n := range others {
			n.goesOn()
		}
		one.rejoins()
		m.start(one)
		m.agree(nodes...)
		if !one.has("ana") {
			t.Error("it is not of the mesh that goes on")
		}
		others[1].writes("ben")
	})
}

// restored makes the first node of a mesh out of the state of another one, under the
// same secret.
func (m *mesh) restored(name string, of *node) *node {
	m.t.Helper()
	var text strings.Builder
	st := state.New()
	if err := errors.Join(of.state.Snapshot().Write(&text), st.Restore(strings.NewReader(text.String()))); err != nil {
		m.t.Fatal(err)
	}
	n := m.add(name)
	r := n.recovery()
	founding, err := BeginRestore(r.Dir, r.ID)
	if err == nil {
		err = founding.Finish(st)
	}
	if err != nil {
		m.t.Fatal(err)
	}
	return n
}

// TestSplitBrainRestoredMeshStopsNoNode: a backup is tried out with the secret of the mesh that
// runs, and with its address.
func TestSplitBrainRestoredMeshStopsNoNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		drill := m.restored("drill", nodes[0])
		drill.mayExit()
		drill.join(nodes[0])
		m.start(drill)
		drill.refused("restored from a backup", "a different secret", "--force")
		for _, n := range nodes {
			n.goesOn()
			n.writes("by-" + n.name)
		}
	})
}

// TestSplitBrainOfTwoRunningMeshes, as after a fault of the network between them. Neither ends
// the other one's nodes, also while those choose a leader.
func TestSplitBrainOfTwoRunningMeshes(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		drill := m.restored("drill", nodes[0])
		m.start(drill)
		drill.ready()
		leader, rest := m.split(nodes)
		if _, err := drill.c.gossip.list().Join([]string{leader.c.GossipAddr()}); err != nil {
			t.Fatal(err)
		}
		for _, n := range rest {
			poll.Until(t, n.name+" sees the other mesh", func() error {
				if p, _ := n.c.gossip.table.get(drill.id()); p.state != Alive {
					return errors.New("not yet")
				}
				return nil
			})
		}
		leader.kill()
		for _, n := range rest {
			n.writes("by-" + n.name)
			n.goesOn()
		}
		drill.goesOn()
		drill.writes("cyd")
	})
}

// TestSplitBrainSurvivorKeepsItsFiles: its disk may have the only copy of something, so
// nobody may advise an empty one after a recovery.
func TestSplitBrainSurvivorKeepsItsFiles(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		first, other, gone := nodes[0], nodes[1], nodes[2]
		first.stop()
		gone.stop()
		if _, err := first.recovery().Recover(); err != nil {
			t.Fatal(err)
		}
		first.join(other)
		other.mayExit()
		said := make(chan error, 1)
		go func() { said <- <-other.c.Fatal() }()
		m.start(first)
		first.ready()
		err := <-said
		if !strings.Contains(err.Error(), "--rejoin") || strings.Contains(err.Error(), "empty") || errors.Is(err, ErrRemoved) {
			t.Errorf("the survivor ends with %v", err)
		}
		if why := other.c.notMemberReason.Load(); why != nil {
			t.Errorf("its users hear %q", *why)
		}
		poll.Until(t, "the recovered node tells of it", func() error {
			if !first.logged("still in the old mesh") {
				return errors.New("it does not")
			}
			return nil
		})
		if first.logged("empty data directory") {
			t.Error("the recovered node advises an empty data directory")
		}
		other.stop()
		other.join(first)
		other.rejoins()
		m.start(other)
		m.agree(first, other)
	})
}
