package cluster

import (
	"errors"
	"testing"

	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestAccidentalMeshOnAnUnmountedDisk: the node finds an empty directory and makes a new mesh. The
// others find it where the one with its data was.
func TestAccidentalMeshOnAnUnmountedDisk(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		nodes[0].writes("ana")
		stray := m.add("bare")
		stray.mayExit()
		m.start(stray)
		stray.ready()
		if _, err := nodes[0].c.gossip.list().Join([]string{stray.c.GossipAddr()}); err != nil {
			t.Fatal(err)
		}
		poll.Until(t, "it sees both others", func() error {
			if _, strangers := stray.c.meshPeers(); len(strangers) < 2 {
				return errors.New("not yet")
			}
			return nil
		})
		late := m.add("late")
		late.join(stray)
		m.start(late)
		m.agree(nodes[0], nodes[1], late)
		if !late.has("ana") {
			t.Error("a new node is in the mesh that has nothing")
		}
		stray.refused("not mounted", "--join")
		for _, n := range nodes {
			n.goesOn()
		}
	})
}

// TestAccidentalMeshWithAccountsIsNeverEnded, also where it has fewer nodes.
func TestAccidentalMeshWithAccountsIsNeverEnded(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ours, theirs := newMesh(t), newMesh(t)
		theirs.secret = ours.secret
		theirs.up(2)
		n := ours.up(1)[0]
		n.writes("ana")
		n.stop()
		ours.start(n)
		n.ready()
		if _, err := n.c.gossip.list().Join([]string{theirs.nodes[0].c.GossipAddr()}); err != nil {
			t.Fatal(err)
		}
		poll.Until(t, "it warns of the other mesh", func() error {
			if !n.logged("belongs to another mesh") {
				return errors.New("it does not")
			}
			return nil
		})
		n.goesOn()
	})
}
