package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// A home is a mesh whose nodes are machines with their own addresses, and run with the default timing.
type home struct {
	*mesh
	ports map[*node]int // gossip port; the link has the next

	noDiscovery bool
}

func newHome(t *testing.T) *home {
	h := &home{mesh: newMesh(t), ports: map[*node]int{}}
	h.timing = Timing{Network: Auto}
	return h
}

func lan(number int) string { return fmt.Sprintf("192.168.77.%d/24", number) }

// machine adds a node without starting it. Unless it is the first, it joins that one at its first start.
func (h *home) machine(name string, addresses ...string) *node {
	var seeds []string
	if len(h.nodes) > 0 {
		first := h.nodes[0]
		ips := h.net.Host(first.name).Addresses()
		seeds = []string{hostPort(ips[len(ips)-1].Addr(), uint16(h.ports[first]))}
	}
	n := h.add(name)
	h.net.SetAddresses(name, addresses...)
	h.ports[n] = 7946
	n.peer = func() string { return fmt.Sprint(":", h.ports[n]+1) }
	n.change = func(c *Config) {
		c.Gossip, c.Sockets, c.Join, seeds = fmt.Sprint(":", h.ports[n]), h.net.Host(name), seeds, nil
		if !h.noDiscovery {
			c.LocalNetwork = simnet.Multicast(h.net.Host(name))
		}
	}
	return n
}

// up starts that many machines at the addresses from 10 on.
func (h *home) up(count int) []*node {
	h.t.Helper()
	for i := range count {
		n := h.machine([]string{"desktop", "nas", "laptop", "pi", "server"}[i], lan(10+i))
		h.start(n)
		n.ready()
	}
	h.awaitWhole()
	h.settled(h.nodes...)
	return h.nodes
}

// whole returns nil if every node is ready, sees all others at their addresses, and the leader would give all of them work.
func (h *home) whole() error {
	for _, n := range h.nodes {
		if err := n.c.Ready(); err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
		members := n.c.Members()
		for _, other := range h.nodes {
			addr := other.c.GossipAddr()
			i := slices.IndexFunc(members, func(m Member) bool { return m.ID == other.id() })
			rec, _ := n.state.View().Node(other.id())
			switch {
			case !slices.Contains(addressesIn(h.net.Host(other.name).Addresses()), ipOf(addr)):
				return fmt.Errorf("%s advertises %s", other.name, addr)
			case i < 0:
				return fmt.Errorf("%s does not know %s", n.name, other.name)
			case members[i].State != Alive || members[i].Gossip != addr || members[i].CutOff || members[i].UnreachableFrom != nil:
				return fmt.Errorf("%s sees %+v, want it alive at %s", n.name, members[i], addr)
			case rec.Gossip != addr:
				return fmt.Errorf("the state of %s has %s at %s, want %s", n.name, other.name, rec.Gossip, addr)
			}
		}
	}
	return nil
}

// healsWithin is how soon a mesh must be whole once its network is sound.
const healsWithin = 30 * time.Second

func (h *home) awaitWhole() {
	h.t.Helper()
	poll.Within(h.t, healsWithin, "the mesh is whole", h.whole)
	for _, n := range h.nodes {
		if err := n.addUser(fmt.Sprint(n.name, n.state.Index())); err != nil {
			h.t.Fatalf("%s does not save changes in a whole mesh: %v", n.name, err)
		}
	}
}

// says waits until a node is not ready for a reason with all these words.
func (n *node) says(words ...string) {
	n.t.Helper()
	poll.Until(n.t, fmt.Sprintf("%s says %q", n.name, words), func() error {
		err := n.c.Ready()
		if err == nil {
			return errors.New("it is ready")
		}
		if slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(err.Error(), word) }) {
			return err
		}
		return nil
	})
}

// inHome runs a test in simulated time.
func inHome(t *testing.T, test func(t *testing.T, h *home)) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) { test(t, newHome(t)) })
}

// advertise returns nil if the addresses of all nodes begin with prefix.
func (h *home) advertise(prefix string) error {
	for _, n := range h.nodes {
		if addr := n.c.GossipAddr(); !strings.HasPrefix(addr, prefix) {
			return fmt.Errorf("%s advertises %s", n.name, addr)
		}
	}
	return nil
}
