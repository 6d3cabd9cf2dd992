package cluster

import (
	"context"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/cluster/transport"
	"malla/node/nodetest/simnet"
)

func TestDiscoveryFindsNodesThatAllMoved(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		nodes := h.up(3)
		for i, n := range nodes { // a new router
			n.kill()
			h.net.SetAddresses(n.name, strings.Replace(lan(30+i), "77", "0", 1))
			h.ports[n] += 10
		}
		for _, n := range nodes {
			h.start(n)
		}
		h.awaitWhole()
		for i, n := range nodes {
			h.net.SetAddresses(n.name, lan(60+i))
		}
		h.awaitWhole()
	})
}

func TestDiscoveryIsSilentWhileThereIsALeader(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		nodes := h.up(3)
		h.net.SetAddresses("neighbour", lan(99))
		ctx, stop := context.WithCancel(t.Context())
		calls := make(chan string, 1000)
		var listener sync.WaitGroup
		listener.Go(func() {
			simnet.Multicast(h.net.Host("neighbour")).Listen(ctx, func(_ netip.Addr, text string) { calls <- text })
		})
		defer listener.Wait()
		defer stop()
		followers := except(nodes, h.leader(nodes...))
		followers[0].kill()
		if <-time.After(time.Minute); len(calls) > 0 {
			t.Errorf("got %d calls, want none", len(calls))
		}
		followers[1].kill()
		if <-time.After(time.Minute); len(calls) < 2 || len(calls) > 12 {
			t.Fatalf("got %d calls in a minute without a leader, want 2 to 12", len(calls))
		}
		if first, second := <-calls, <-calls; first == second {
			t.Errorf("got %s twice, want calls that cannot be linked", first)
		}
	})
}

func TestDiscoveryCallNeedsTheSecretAndTheAddress(t *testing.T) {
	secret, other := transport.Generate(), transport.Generate()
	at := netip.MustParseAddrPort("192.168.77.10:7946")
	call := sealCall(secret, at)
	if got, ok := openCall([]transport.Secret{other, secret}, at.Addr(), call); !ok || got != at {
		t.Errorf("got %v, %v, want %v", got, ok, at)
	}
	if _, ok := openCall([]transport.Secret{other}, at.Addr(), call); ok {
		t.Error("another mesh understood the call")
	}
	if _, ok := openCall([]transport.Secret{secret}, at.Addr().Next(), call); ok {
		t.Error("a call that was repeated from another address counts")
	}
	for i := range call {
		if _, ok := openCall([]transport.Secret{secret}, at.Addr(), call[:i]); ok {
			t.Errorf("a call that ends after %d characters counts", i)
		}
	}
}

func TestDiscoveryIsOffOnLoopback(t *testing.T) {
	for _, c := range []struct {
		advertise, bind string
		want            bool
	}{{"127.0.0.1", ":1", true}, {"localhost", ":1", true}, {"::1", ":1", true}, {"", "127.0.0.1:1", true}, {"", ":1", false}, {"192.168.77.1", ":1", false}} {
		if got := (&gossip{configured: c.advertise, bound: boundIP(c.bind)}).onLoopback(); got != c.want {
			t.Errorf("--advertise %q --gossip %s: got %v, want %v", c.advertise, c.bind, got, c.want)
		}
	}
}

func TestDiscoveryIsNamedIfItCannotWork(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		h.noDiscovery = true
		nodes := h.up(3)
		for i, n := range nodes {
			h.net.SetAddresses(n.name, lan(60+i))
		}
		nodes[0].says("new address", "UDP port 1900", "--join 192.168.77.60:7946")
	})
}
