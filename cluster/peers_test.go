package cluster

import (
	"errors"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestPeersAreKeptUntilTheNodeHasCaughtUp: a node that reads its log after a restart has
// heard of the first nodes only. One that then forgot where the others are would never
// find its mesh again.
func TestPeersAreKeptUntilTheNodeHasCaughtUp(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		c := nodes[0].c
		remembers := func() bool {
			unheard := knownPeer{ID: state.NodeID("0123456789abcdef0123456789abcdef"), Gossip: "127.0.0.1:1", Peer: "127.0.0.1:1"}
			c.gossip.known.update(unheard)
			c.gossip.savePeers(c.registeredNodes())
			_, kept := c.gossip.known.get(unheard.ID)
			return kept
		}
		if remembers() {
			t.Error("a node that has caught up remembers one that is not in the mesh")
		}
		nodes[1].kill()
		poll.Until(t, "the other notices", func() error {
			if c.Ready() == nil {
				return errors.New("it is still ready")
			}
			return nil
		})
		if !remembers() {
			t.Error("a node forgets where others are before it has caught up")
		}
	})
}

// TestPeersAreSavedAtTheFirstContact: it may be killed right after, and started
// again where nobody looks for it.
func TestPeersAreSavedAtTheFirstContact(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		m.timing.Meet = time.Hour
		nodes := m.up(2)
		poll.Until(t, "the first node knows from its disk where the second one is", func() error {
			known, err := loadKnownPeers(filepath.Join(nodes[0].dir, "cluster"))
			if err != nil {
				return err
			}
			if _, ok := known.get(nodes[1].c.cfg.ID); !ok {
				return errors.New("it does not")
			}
			return nil
		})
	})
}

// TestPeersAreFoundInTheState: the node was killed before it had saved the address of the newest
// one. It comes back at another address, and the only node in its file is gone.
func TestPeersAreFoundInTheState(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		first, back, newest := nodes[0], nodes[1], nodes[2]
		back.writes("ana")
		back.kill()
		known, err := loadKnownPeers(filepath.Join(back.dir, "cluster"))
		if err != nil {
			t.Fatal(err)
		}
		known.keep(func(id state.NodeID) bool { return id == first.id() })
		if _, err := known.save(); err != nil {
			t.Fatal(err)
		}
		first.kill()
		m.start(back)
		m.agree(back, newest)
		back.writes("ben")
	})
}

func TestPeersOfOneMachineAreSoughtAtItsNewAddress(t *testing.T) {
	known, err := loadKnownPeers(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	known.update(knownPeer{ID: "a", Gossip: "192.0.2.1:7948", Local: true})
	known.update(knownPeer{ID: "b", Gossip: "192.0.2.2:7950"})
	g := &gossip{ip: netip.MustParseAddr("192.0.2.9"), known: known, table: newPeerTable()}
	tried := slices.Concat(g.missing()["a"], g.missing()["b"])
	if got, want := slices.Sorted(slices.Values(tried)), []string{"192.0.2.1:7948", "192.0.2.2:7950", "192.0.2.9:7948"}; !slices.Equal(got, want) {
		t.Errorf("it tries %v, want %q", got, want)
	}
}

func TestPeersKeepAnAddressThatWorkedUntilAnotherDoes(t *testing.T) {
	known, err := loadKnownPeers(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		announced string
		worked    bool
		want      string
	}{
		{"127.0.0.1:1", false, "127.0.0.1:1"},
		{"10.0.0.1:1", true, "10.0.0.1:1"},
		{"127.0.0.1:1", false, "10.0.0.1:1"},
		{"10.0.0.2:1", false, "10.0.0.1:1 10.0.0.2:1"},
		{"10.0.0.2:1", true, "10.0.0.2:1 10.0.0.1:1"},
		{"10.0.0.3:1", true, "10.0.0.3:1 10.0.0.2:1 10.0.0.1:1"},
		{"10.0.0.1:1", true, "10.0.0.1:1 10.0.0.3:1 10.0.0.2:1"},
		{"10.0.0.4:1", true, "10.0.0.4:1 10.0.0.1:1 10.0.0.3:1 10.0.0.2:1"},
		{"10.0.0.5:1", true, "10.0.0.5:1 10.0.0.4:1 10.0.0.1:1 10.0.0.3:1"},
	} {
		p := peer{meta: meta{id: someID}, gossip: step.announced}
		if step.worked {
			p.route.via = ipOf(step.announced)
		}
		known.learn(p, loopback)
		if saved, _ := known.get(someID); strings.Join(saved.addresses(), " ") != step.want {
			t.Errorf("after %+v: got %v", step, saved.addresses())
		}
	}
}

// TestPeersAreSoughtWhereTheStateHasThem: the file has an outdated address of the only node that runs.
func TestPeersAreSoughtWhereTheStateHasThem(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		back, moved := nodes[0], nodes[1]
		outdated, _ := back.c.gossip.known.get(moved.id())
		m.move(moved)
		m.agree(nodes...)
		back.c.Remember()
		back.kill()
		known, err := loadKnownPeers(filepath.Join(back.dir, "cluster"))
		if err != nil {
			t.Fatal(err)
		}
		known.update(outdated)
		if _, err := known.save(); err != nil {
			t.Fatal(err)
		}
		nodes[2].kill()
		m.start(back)
		m.agree(back, moved)
	})
}
