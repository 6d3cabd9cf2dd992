package cluster

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

func TestAddressIsFoundAfterAPowerCut(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		h.noDiscovery = true
		nodes := h.up(3)
		for range 2 { // the first time must not spoil what the nodes remember
			for _, n := range nodes {
				n.kill()
				h.net.SetAddresses(n.name)
			}
			for _, n := range nodes {
				h.start(n)
			}
			nodes[0].says("no network connection", "router")
			for i, n := range nodes {
				h.net.SetAddresses(n.name, lan(10+i))
			}
			h.awaitWhole()
		}
		if saved, _ := os.ReadFile(filepath.Join(nodes[0].dir, "cluster", "peers.json")); strings.Contains(string(saved), "127.0.0.1") {
			t.Errorf("it remembers %s, want no loopback address", saved)
		}
	})
}

func TestAddressChangesWhileTheNodeRuns(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		h.noDiscovery = true
		nodes := h.up(3)
		leader := h.leader(nodes...)
		for i, n := range []*node{except(nodes, leader)[0], leader} {
			h.net.SetAddresses(n.name, lan(50+i))
			began := time.Now()
			h.awaitWhole()
			if took := time.Since(began); took > 10*time.Second {
				t.Errorf("%s was back after %v, want at most 10 s", n.name, took)
			}
			if got, want := n.c.PeerAddrs()[0].Addr(), netip.MustParsePrefix(lan(50+i)).Addr(); got != want {
				t.Errorf("join codes get %v, want %v", got, want)
			}
		}
	})
}

func TestAddressOfAVPNGivesWayToOneThatOthersReach(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		desktop := h.machine("desktop", "10.8.1.2/24", lan(10))
		h.start(desktop)
		desktop.ready()
		h.start(h.machine("laptop", "10.8.2.2/24", lan(11)))
		h.awaitWhole()
		poll.Until(t, "both advertise their address at home", func() error { return h.advertise("192.168.77.") })
		h.awaitWhole()
	})
}

func TestAddressIsNotNeededIfAnotherOneWorks(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		nodes := h.up(3)
		h.net.SetAddresses("desktop", lan(10), "100.64.0.1/10")
		h.net.SetAddresses("nas", lan(11), "100.64.0.2/10")
		h.net.SetAddresses("laptop", lan(12), "100.64.0.3/10")
		poll.UntilTrue(t, "the laptop knows the other addresses", func() bool {
			return len(nodes[2].c.gossip.table.matching(func(p *peer) bool { return len(p.announced()) == 2 })) == 3
		})
		h.net.SetAddresses("laptop", "10.1.1.7/24", "100.64.0.3/10") // in a hotel, with a VPN
		h.awaitWhole()
		moved := time.Now()
		<-time.After(2 * time.Minute)
		for _, m := range nodes[2].c.Members() {
			if m.State != Alive || m.Since.After(moved) {
				t.Errorf("the laptop sees %s as %s since %v later, want alive all the time", m.Name, m.State, m.Since.Sub(moved))
			}
		}
		h.awaitWhole()

		h.net.SetAddresses("laptop", lan(12), "100.64.0.3/10")
		poll.Until(t, "the laptop is back in the home network", func() error { return h.advertise("192.168.77.") })
		h.awaitWhole()
		poll.UntilTrue(t, "it is probed there, although the VPN still works", func() bool { return nodes[0].probes(nodes[2].id()) == "192.168.77.12:7946" })
	})
}

func TestAddressOfTheCableReturnsAfterWiFi(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		laptop := h.up(3)[2]
		for _, addresses := range [][]string{{lan(40)}, {lan(12), lan(40)}} {
			h.net.SetAddresses("laptop", addresses...)
			poll.UntilTrue(t, "it advertises "+addresses[0], func() bool { return laptop.c.gossip.mainIP() == netip.MustParsePrefix(addresses[0]).Addr() })
			h.awaitWhole()
		}
	})
}

func TestAddressSettlesIfTwoHomesUseTheSameNumbers(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		madrid := h.machine("madrid", "100.64.0.1/10")
		h.start(madrid)
		madrid.ready()
		h.start(h.machine("lima", "100.64.0.2/10"))
		h.awaitWhole()
		// Each takes the other's home address for a neighbour's, but nobody answers there.
		h.net.SetAddresses("madrid", "192.168.1.10/24", "100.64.0.1/10")
		h.net.SetAddresses("lima", "192.168.1.11/24", "100.64.0.2/10")
		h.net.Hide("192.168.1.10", "192.168.1.11")
		<-time.After(time.Minute)
		epoch := madrid.c.gossip.localMeta().epoch
		<-time.After(5 * time.Minute)
		if err := h.advertise("100.64."); err != nil || madrid.c.gossip.localMeta().epoch != epoch {
			t.Errorf("got %v and %d more epochs, want the addresses of the VPN for good", err, madrid.c.gossip.localMeta().epoch-epoch)
		}
		h.awaitWhole()
	})
}

func TestAddressDetection(t *testing.T) {
	for _, c := range []struct {
		name      string
		has, join []string
		want      string
	}{
		{"no network", nil, []string{"192.168.77.10:1"}, "127.0.0.1"},
		{"the default route", []string{"10.8.0.2/24", lan(5)}, nil, "10.8.0.2"},
		{"the route to the others", []string{"10.8.0.2/24", lan(5)}, []string{"192.168.77.10:1"}, "192.168.77.5"},
		{"the route to most of them", []string{"10.8.0.2/24", lan(5)}, []string{"10.8.0.1:1", "192.168.77.10:1", "192.168.77.11:1"}, "192.168.77.5"},
		{"nodes on this machine and names do not count", []string{lan(5), "10.8.0.2/24"}, []string{"127.0.0.1:1", "10.8.0.2:1", "nas:1"}, "192.168.77.5"},
	} {
		network := simnet.New()
		network.SetAddresses("a", c.has...)
		if got, err := AdvertisedIP(Config{Gossip: ":7946", Join: c.join, Sockets: network.Host("a")}); err != nil || got.String() != c.want {
			t.Errorf("%s: got %v, %v, want %s", c.name, got, err, c.want)
		}
	}
}

func TestEpochGrowsAlthoughTheClockWentBack(t *testing.T) {
	dir := t.TempDir()
	for _, c := range [][2]uint64{{1000, 1000}, {5, 1001}, {5, 1002}, {2000, 2000}} {
		if got := nextEpoch(dir, c[0]); got != c[1] {
			t.Errorf("at the time %d: got %d, want %d", c[0], got, c[1])
		}
	}
}

func TestAddressOfACopyDoesNotOutliveIt(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		nodes := h.up(3)
		claim := nodes[1].c.gossip.localMeta()
		claim.epoch += uint64(time.Hour.Milliseconds())
		for _, n := range except(nodes, nodes[1]) {
			if err := n.c.gossip.table.updateAddress(claim.id, claim, "192.168.77.99:7946"); err != nil {
				t.Fatal(err)
			}
		}
		h.awaitWhole()
	})
}
