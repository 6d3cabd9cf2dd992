package cluster

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// move kills a node, and starts it on other ports before gossip can miss it.
func (m *mesh) move(n *node) {
	m.t.Helper()
	before := n.c.gossip.addr()
	n.kill()
	m.start(n)
	if n.c.gossip.addr() == before {
		m.t.Fatalf("%s is at %s again", n.name, before)
	}
}

// sees returns the state of another node in this node's gossip.
func (n *node) sees(id state.NodeID) MemberState {
	p, _ := n.c.gossip.table.get(id)
	return p.state
}

// probes returns the address at which this node's memberlist probes another node, or "" if it has given up on it.
func (n *node) probes(id state.NodeID) string {
	all := n.c.gossip.list().Members()
	if i := slices.IndexFunc(all, func(m *memberlist.Node) bool { return m.Name == string(id) }); i >= 0 {
		return all[i].Address()
	}
	return ""
}

func TestMovedNodeIsNeverTakenForDead(t *testing.T) {
	t.Parallel()
	for _, size := range []int{2, 3} {
		t.Run(fmt.Sprint(size, " nodes"), func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) {
				m := newMesh(t)
				nodes := m.up(size)
				moved, began := nodes[1], time.Now()
				m.move(moved)
				for _, n := range except(nodes, moved) {
					poll.Until(t, n.name+" probes the new address", func() error {
						if got := n.probes(moved.id()); got != moved.c.gossip.addr() {
							return fmt.Errorf("it probes %q", got)
						}
						return nil
					})
					if p, _ := n.c.gossip.table.get(moved.id()); p.state != Alive || p.since.After(began) {
						t.Errorf("%s sees it as %s since %v after its restart, want alive all the time", n.name, p.state, p.since.Sub(began))
					}
				}
			})
		})
	}
}

func TestMovedNodeIsMissedIfItDiesAgain(t *testing.T) {
	t.Parallel()
	for when, givenUp := range map[string]bool{"while the old address is probed": false, "while no address is probed": true} {
		t.Run(when, func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) {
				m := newMesh(t)
				nodes := m.up(3)
				first, moved, id := nodes[0], nodes[1], nodes[1].id()
				m.move(moved)
				poll.Until(t, "the new address is known", func() error {
					if p, _ := first.c.gossip.table.get(id); p.gossip != moved.c.gossip.addr() || givenUp != (first.probes(id) == "") {
						return fmt.Errorf("it knows %s and probes %q", p.gossip, first.probes(id))
					}
					return nil
				})
				moved.kill()
				died := time.Now()
				poll.Until(t, "its death is known", func() error {
					if got := first.sees(id); got != Dead {
						return fmt.Errorf("it is %s", got)
					}
					return nil
				})
				if took, limit := time.Since(died), 15*first.c.cfg.Timing.Probe; took > limit {
					t.Errorf("that took %v, want at most %v", took, limit)
				}
			})
		})
	}
}

// Memberlist drops an update that comes while it is being replaced, or while it refutes what others remember of the node.
func TestMovedNodeRepeatsMetadataThatMemberlistHasDropped(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		nodes := h.up(2)
		g := nodes[0].c.gossip
		g.current.Load().replaced.Store(true)
		nodes[0].c.SetBuilds(7)
		<-time.After(2 * g.timing.Probe)
		g.current.Load().replaced.Store(false)
		poll.Within(t, healsWithin, "the other node has the new metadata", func() error {
			if p, _ := nodes[1].c.gossip.table.get(g.id); p.meta.builds != 7 {
				return fmt.Errorf("the builds are %d", p.meta.builds)
			}
			return nil
		})
	})
}
