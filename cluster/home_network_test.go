package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"malla/node/nodetest/suite"
)

// A stormyHome is a home whose network misbehaves at random.
type stormyHome struct {
	*home
	r       *rand.Rand
	numbers map[*node]int // of its address; 0: it has none
	writes  int
}

func newStormyHome(h *home, r *rand.Rand, size int) *stormyHome {
	s := &stormyHome{home: h, r: r, numbers: map[*node]int{}}
	for i, n := range h.up(size) {
		s.numbers[n] = 10 + i
	}
	return s
}

func (s *stormyHome) pick() *node { return s.nodes[s.r.IntN(len(s.nodes))] }

// lease gives a machine a free address. There are few, so it often gets one that another machine had.
func (s *stormyHome) lease(n *node) {
	for {
		number := 10 + s.r.IntN(3*len(s.nodes))
		if !slices.ContainsFunc(s.nodes, func(other *node) bool { return s.numbers[other] == number }) {
			s.t.Logf("%v: %s gets %s", time.Now().Format(time.TimeOnly), n.name, lan(number))
			s.numbers[n] = number
			s.net.SetAddresses(n.name, lan(number))
			return
		}
	}
}

func (s *stormyHome) unplug(n *node) {
	s.numbers[n] = 0
	s.net.SetAddresses(n.name)
}

// restart crashes a node. If it has no network, nobody notices.
func (s *stormyHome) restart(n *node) {
	n.kill()
	s.start(n)
}

// strike lets one thing go wrong with a node.
func (s *stormyHome) strike(n *node) {
	faults := []struct {
		name string
		do   func()
	}{
		{"a new address", func() { s.lease(n) }},
		{"no network", func() { s.unplug(n) }},
		{"a restart", func() { s.restart(n) }},
		{"a restart on other ports", func() { s.ports[n] = 7946 + 2*s.r.IntN(5); s.restart(n) }},
		{"a restart at another address", func() { s.unplug(n); n.kill(); s.lease(n); s.start(n) }},
		{"a restart without a network", func() { s.unplug(n); s.restart(n) }},
		{"nothing comes in", func() { s.block(except(s.nodes, n), []*node{n}) }},
		{"nothing goes out", func() { s.block([]*node{n}, except(s.nodes, n)) }},
		{"one node does not reach it", func() { s.block(except(s.nodes, n)[:1], []*node{n}) }},
	}
	fault := faults[s.r.IntN(len(faults))]
	s.t.Logf("%v: %s: %s", time.Now().Format(time.TimeOnly), n.name, fault.name)
	fault.do()
}

func (s *stormyHome) block(from, to []*node) {
	for _, a := range from {
		for _, b := range to {
			s.net.Block(a.name, b.name, 0)
		}
	}
}

// mend makes the network sound.
func (s *stormyHome) mend() {
	s.t.Logf("%v: the network is sound", time.Now().Format(time.TimeOnly))
	s.net.Heal()
	for _, n := range s.nodes {
		if s.numbers[n] == 0 {
			s.lease(n)
		}
	}
}

func inStormyHomes(t *testing.T, test func(t *testing.T, s *stormyHome)) {
	t.Parallel()
	seed := suite.Seed(t)
	for i := range suite.Size[uint64](3, 40) {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			if i >= 2 {
				suite.Slow(t)
			}
			inHome(t, func(t *testing.T, h *home) {
				test(t, newStormyHome(h, rand.New(rand.NewPCG(seed, i)), []int{3, 5, 2, 4}[i%4]))
			})
		})
	}
}

func TestHomeNetworkHealsAfterAnyFaults(t *testing.T) {
	inStormyHomes(t, func(t *testing.T, s *stormyHome) {
		for range 3 {
			for range 1 + s.r.IntN(10) {
				s.strike(s.pick())
				if s.r.IntN(2) == 0 {
					<-time.After(time.Duration(s.r.IntN(1<<s.r.IntN(17))) * time.Millisecond)
				}
			}
			s.mend()
			s.awaitWhole()
		}
	})
}

// longestPause writes through the nodes for a while, and returns the longest time in which none succeeded.
func (s *stormyHome) longestPause(nodes []*node, lasts time.Duration) (longest time.Duration) {
	ctx, cancel := context.WithTimeout(s.t.Context(), lasts)
	defer cancel()
	var mu sync.Mutex
	last := time.Now()
	var writers sync.WaitGroup
	for _, n := range nodes {
		writers.Go(func() {
			for ctx.Err() == nil {
				mu.Lock()
				s.writes++
				name := fmt.Sprint("user", s.writes)
				mu.Unlock()
				if _, err := n.c.Propose(ctx, user(name)); err == nil {
					mu.Lock()
					longest, last = max(longest, time.Since(last)), time.Now()
					mu.Unlock()
				}
				<-time.After(time.Second / 2)
			}
		})
	}
	writers.Wait()
	return max(longest, time.Since(last))
}

func TestHomeNetworkPausesWritesOnlyBriefly(t *testing.T) {
	inStormyHomes(t, func(t *testing.T, s *stormyHome) {
		for range 3 {
			victim := s.pick()
			if s.r.IntN(3) > 0 {
				victim = s.leader(s.nodes...)
			}
			s.strike(victim)
			majority := except(s.nodes, victim)
			if len(s.nodes) == 2 {
				s.mend()
				majority = s.nodes
			}
			if pause := s.longestPause(majority, 15*time.Second); pause > 10*time.Second {
				t.Errorf("writes paused for %v, want at most 10 s", pause)
			}
			s.mend()
			s.awaitWhole()
		}
	})
}

func TestHomeNetworkIsNotSlowedByADistantNonvoter(t *testing.T) {
	inHome(t, func(t *testing.T, h *home) {
		s := newStormyHome(h, nil, 3)
		voters := slices.Clone(s.nodes)
		far := h.machine("far", lan(99)) // a fourth node does not vote
		h.start(far)
		h.awaitWhole()
		for _, n := range voters {
			for _, pair := range [][2]*node{{n, far}, {far, n}} {
				pair[0].c.gossip.table.update(pair[1].id(), func(p *peer) { p.connection = Connection{Distant: true, samples: -1 << 30, pings: 1 << 30} })
			}
		}
		<-time.After(15 * time.Second)
		h.awaitWhole()
		leader := h.leader(voters...)
		if got, want := leader.c.patienceOf(far.id()), leader.c.cfg.Timing.distantTimeout(); got != want {
			t.Errorf("the distant node waits %v for its leader, want %v", got, want)
		}
		h.net.Block("", leader.name, 7947)
		if pause := s.longestPause(except(voters, leader), 20*time.Second); pause > 10*time.Second {
			t.Errorf("writes paused for %v, want at most 10 s", pause)
		}
	})
}
