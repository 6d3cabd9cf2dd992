package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest/poll"
)

// member returns what a node knows about another.
func (n *node) member(name string) Member {
	members := n.c.Members()
	return members[slices.IndexFunc(members, func(m Member) bool { return m.Name == name })]
}

func TestDialBackNamesTheBlockedPort(t *testing.T) {
	for port, words := range map[int]string{
		0: "ports 7947 (TCP) and 7946 (TCP and UDP)", 7947: "the port 7947 (TCP) in", 7946: "the port 7946 (TCP and UDP) in",
	} {
		t.Run(fmt.Sprint("port ", port), func(t *testing.T) {
			inHome(t, func(t *testing.T, h *home) {
				desktop := h.up(1)[0]
				laptop := h.machine("laptop", lan(11))
				h.net.Block("", "laptop", port)
				h.start(laptop)
				laptop.says("the mesh cannot reach this node at 192.168.77.11", words, "firewall")
				if _, admitted := desktop.state.View().Node(laptop.id()); admitted {
					t.Error("it was admitted")
				}
				h.net.Heal()
				h.awaitWhole()
			})
		})
	}
}

func TestUnreachableMemberIsReportedAndGetsNoWork(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		nodes := h.up(3)
		leader := h.leader(nodes...)
		closed, other := except(nodes, leader)[0], except(nodes, leader)[1]
		h.net.Block("", closed.name, 7947)
		poll.Within(t, 7*time.Second, "the leader gives it no work", func() error {
			if m := leader.member(closed.name); !m.CutOff || m.State != Alive {
				return fmt.Errorf("%+v", m)
			}
			return nil
		})
		closed.says(leader.name, "cannot reach this node", "7947 (TCP)", "firewall")
		poll.UntilTrue(t, "a third node can tell users", func() bool { return slices.Contains(other.member(closed.name).UnreachableFrom, leader.name) })
		if got := other.c.Strength(); got.Survives != 0 {
			t.Errorf("got %q, want that no node may fail", got)
		}
		h.net.Heal()
		h.awaitWhole()
	})
}

func TestUnreachableLeaderIsNamedByItsFollower(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		nodes := h.up(3)
		leader := h.leader(nodes...)
		follower := except(nodes, leader)[0]
		h.net.Block(follower.name, leader.name, 7947)
		poll.UntilTrue(t, "the leader gives it no work", func() bool { return leader.member(follower.name).CutOff })
		if err := follower.addUser("ana"); err == nil || !strings.Contains(err.Error(), "cannot reach "+leader.name) {
			t.Errorf("got %v, want the name of the leader", err)
		}
		h.net.Heal()
		h.awaitWhole()
	})
}

func TestUnreachableIsNotSaidOfADeadNode(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		nodes := h.up(3)
		for _, n := range nodes[1:] {
			h.net.SetAddresses(n.name)
			n.kill()
		}
		for range 60 {
			<-time.After(time.Second / 2)
			if m := nodes[0].member("nas"); m.UnreachableFrom != nil {
				t.Fatalf("got %+v, want it only dead", m)
			}
		}
		nodes[0].says("Start laptop, nas")
	})
}
