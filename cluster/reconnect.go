package cluster

import (
	"context"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// maxContacts is how many addresses are tried in one round, of each kind: main addresses and other hints.
const maxContacts = 8

// reconnect keeps contacting known nodes that are missing. Memberlist forgets dead nodes within
// half a minute and never contacts them again, so a partition would not heal. While membership is
// changing, it also syncs with one live node: when many nodes join at once some miss updates,
// which memberlist repairs only after minutes.
func (g *gossip) reconnect(ctx context.Context) {
	var contacts sync.WaitGroup
	defer contacts.Wait()
	var trying sync.Map // addresses with an attempt in progress; one that is silent must not delay the others
	contact := func(addrs []string, done *sync.WaitGroup) {
		for _, addr := range addrs {
			if ip := ipOf(addr); g.detects() && g.mainIP().IsLoopback() && ip.IsValid() && !ip.IsLoopback() {
				continue // if the network has just come up, they must not learn this address
			}
			if _, busy := trying.LoadOrStore(addr, true); !busy {
				done.Go(func() { defer trying.Delete(addr); g.join([]string{addr}) })
			}
		}
	}
	for seen, quiet, first := 0, 0, true; ; first = false {
		var main, hints []string
		for _, addrs := range g.missing() {
			main, hints = append(main, addrs[0]), append(hints, addrs[1:]...)
		}
		targets := slices.Concat(sample(main, maxContacts), sample(hints, maxContacts), sample(g.seeds, 3))
		count, wait := g.table.count(), g.timing.Meet
		if quiet++; count != seen {
			seen, quiet = count, 0
		}
		idle := quiet >= 3 && len(main) == 0 && count > 1
		switch {
		case quiet < 3:
			targets = append(targets, g.randomPeer()...)
			wait = max(wait, wait*time.Duration(count)/100) // each sync carries all nodes
		case idle:
			wait *= 7
		}
		if first {
			var round sync.WaitGroup
			contact(targets, &round)
			contacts.Go(func() { round.Wait(); g.contacted.Store(true); g.table.changed.notify() })
		} else {
			contact(targets, &contacts)
		}
		for next, waits := time.After(wait/2+rand.N(wait)), true; waits; { // jitter, for nodes that were started together
			var changed <-chan struct{}
			if idle {
				changed = g.table.changed.wait()
			}
			select {
			case addr := <-g.found:
				contact([]string{addr}, &contacts)
			case <-changed:
				waits = len(g.missing()) == 0
			case <-g.hurried:
				waits = false
			case <-next:
				waits = false
			case <-ctx.Done():
				return
			}
		}
	}
}

// hurry starts the next round of [gossip.reconnect] at once.
func (g *gossip) hurry() {
	retry.Wake(g.hurried)
}

// join syncs the full gossip state with the nodes at addrs.
func (g *gossip) join(addrs []string) {
	var wg sync.WaitGroup
	for _, addr := range addrs {
		if addr == g.addr() {
			continue
		}
		wg.Go(func() {
			if _, err := g.list().Join([]string{addr}); err != nil {
				g.log.Debug("no answer from a node's gossip", "addr", addr, "err", err)
			}
		})
	}
	wg.Wait()
}

// randomPeer returns the gossip address of one random live node, if there is any.
func (g *gossip) randomPeer() []string {
	var addrs []string
	for _, p := range g.table.livePeers() {
		if p.meta.id != g.id {
			addrs = append(addrs, hostPort(p.host(), p.gossipPort()))
		}
	}
	return sample(addrs, 1)
}

// missing returns, for each known node that does not answer, every gossip address at which it may be:
// from gossip, the known peers and the replicated state. The most likely one is first.
func (g *gossip) missing() map[state.NodeID][]string {
	all, ip := map[state.NodeID][]string{}, g.mainIP()
	add := func(id state.NodeID, addrs ...string) {
		p, seen := g.table.get(id)
		if id == g.id || p.state == Alive && !p.unprobed() {
			return
		}
		if seen && all[id] == nil {
			for _, host := range append(distinct([]netip.Addr{p.host(), p.route.caller}), p.announced()...) {
				all[id] = append(all[id], hostPort(host, p.gossipPort()))
			}
		}
		if addrs = distinct(append(all[id], addrs...)); len(addrs) > 0 {
			all[id] = addrs
		}
	}
	for _, k := range g.known.all() {
		add(k.ID, k.addresses()...)
		if port, err := portOf(k.Gossip); k.Local && err == nil {
			add(k.ID, hostPort(ip, port))
		}
	}
	if g.state != nil {
		for _, n := range g.state.View().Nodes() {
			add(n.ID, n.Gossip)
		}
	}
	for _, p := range g.table.matching((*peer).unprobed) {
		add(p.meta.id)
	}
	return all
}

// sample returns at most n of all, in random order.
func sample(all []string, n int) []string {
	all = slices.Clone(all)
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all[:min(n, len(all))]
}
