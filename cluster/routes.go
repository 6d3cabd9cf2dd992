package cluster

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"malla/cluster/state"
)

// The link and gossip use one address for each node, so a dead node fails fast. In the background, a
// node checks that this address works, and otherwise tries all others that it has heard of.

const (
	checkTimeout = 2 * time.Second // for all addresses of a node; longer for a distant one
	headStart    = checkTimeout / 4
	recheckEvery = 2 * time.Minute // for a route that works
)

// A route is what this node has found out about reaching another one in that node's current epoch.
type route struct {
	via      netip.Addr // where it last answered; zero if it has not yet
	caller   netip.Addr // from where it last connected
	checked  time.Time  // when the last check ended; zero if there was none
	failedAt time.Time  // when checks began to fail; zero if the last one passed
	ackAt    time.Time  // when it last answered a ping
	blocked  bool       // the last check failed, although the node had been heard since an earlier failure
	due      bool       // it has moved, or dialing it has failed
	busy     bool       // a check is running
}

// announced returns the addresses that the node gossips, the main one first.
func (p *peer) announced() []netip.Addr {
	return distinct(append([]netip.Addr{ipOf(p.gossip)}, p.meta.others[:]...))
}

// host returns the address at which to reach the node.
func (p *peer) host() netip.Addr {
	if p.route.via.IsValid() {
		return p.route.via
	}
	return ipOf(p.gossip)
}

func (p *peer) gossipPort() uint16 {
	port, _ := portOf(p.gossip)
	return port
}

// hostsOf returns every address at which a node may be, the main one first.
func (g *gossip) hostsOf(p peer) []netip.Addr {
	saved, _ := g.known.get(p.meta.id)
	return distinct(slices.Concat(p.announced()[:1], []netip.Addr{p.route.via}, p.announced(), []netip.Addr{p.route.caller}, ipsOf(saved.addresses())))
}

// redirect sends memberlist's traffic for a node's main address to the one that works. It returns an
// error for the address that a node has moved from. That may still answer, but memberlist accepts the
// new one only after the old one has failed.
func (g *gossip) redirect(a memberlist.Address) (memberlist.Address, error) {
	switch p, _ := g.table.get(state.NodeID(a.Name)); {
	case a.Addr == p.gossip && p.route.via.IsValid():
		a.Addr = hostPort(p.route.via, p.gossipPort())
	case a.Addr != p.gossip && a.Addr == p.probed && p.state == Alive:
		return a, errOutdated
	}
	return a, nil
}

// A checkResult says whether and where a node can be reached.
type checkResult struct {
	host          netip.Addr // at which its link answers; zero if at none
	gossipBlocked bool
}

func (r checkResult) passed() bool { return r.host.IsValid() && !r.gossipBlocked }

// check tries both ports of a node.
func (s *localNode) check(ctx context.Context, p peer) checkResult {
	timeout := checkTimeout
	if s.isSlow(p) {
		timeout *= 2
	}
	r := checkResult{host: s.findLink(ctx, p, timeout)}
	// A ping also passes a closed firewall, as an answer to the node's own packets. That is enough
	// for a node whose link works. Users of any other should open both ports.
	at := netip.AddrPortFrom(cmp.Or(r.host, ipOf(p.gossip)), p.gossipPort())
	r.gossipBlocked = !(r.host.IsValid() && s.gossip.answersPing(p.meta.id, at)) && !s.gossip.acceptsTCP(ctx, at, timeout/2)
	return r
}

// findLink returns the first of a node's addresses at which its link answers, or the zero value. The
// main address gets a head start, so that the others are not tried while it works.
func (s *localNode) findLink(ctx context.Context, p peer, timeout time.Duration) netip.Addr {
	var probes sync.WaitGroup
	defer probes.Wait()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	others, tryOthers := context.WithTimeout(ctx, headStart)
	defer tryOthers()
	hosts := s.gossip.hostsOf(p)
	answers := make([]chan bool, len(hosts))
	for i, host := range hosts {
		answers[i] = make(chan bool, 1)
		probes.Go(func() {
			if i > 0 {
				<-others.Done()
			}
			answers[i] <- ctx.Err() == nil && s.cfg.Link.Probe(ctx, string(p.meta.id), hostPort(host, p.meta.peerPort)) == nil
		})
	}
	for i, host := range hosts {
		if <-answers[i] {
			cancel()
			return host
		}
		tryOthers()
	}
	return netip.Addr{}
}

func (g *gossip) answersPing(id state.NodeID, at netip.AddrPort) bool {
	if g.current.Load() == nil {
		return false
	}
	_, err := g.list().Ping(string(id), net.UDPAddrFromAddrPort(at))
	return err == nil
}

func (g *gossip) acceptsTCP(ctx context.Context, at netip.AddrPort, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := g.sockets.Dial(ctx, at.String())
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// checkRoutes keeps the routes to the running nodes up to date until ctx ends.
func (s *localNode) checkRoutes(ctx context.Context) {
	ticker := time.NewTicker(s.cfg.Timing.Probe)
	defer ticker.Stop()
	var checks sync.WaitGroup
	defer checks.Wait()
	for routine := 0; ; {
		changed := s.Changed()
		for _, p := range s.gossip.takeDueRoutes(routine) {
			checks.Go(func() { s.checkRoute(ctx, p) })
		}
		s.reportUnreachable()
		select {
		case <-ticker.C:
			routine = 1 // so that a large mesh does not open all its connections at once
		case <-changed:
			routine = 0
		case <-ctx.Done():
			return
		}
	}
}

// takeDueRoutes returns the nodes whose routes are in doubt, and up to routine nodes that were not
// checked lately. It marks them as busy.
func (g *gossip) takeDueRoutes(routine int) (due []peer) {
	recent := g.runningWithin()
	g.table.mu.Lock()
	defer g.table.mu.Unlock()
	for id, p := range g.table.peers {
		r := &p.route
		switch age := time.Since(r.checked); {
		case id == g.id || r.busy || !p.isRunning(recent):
			continue
		case (r.due || !r.failedAt.IsZero() || p.state != Alive) && age >= g.timing.Meet:
		case routine > 0 && age >= recheckEvery:
			routine--
		default:
			continue
		}
		r.due, r.busy = false, true
		due = append(due, *p)
	}
	return due
}

// checkRoute checks the route to a node and records the result.
func (s *localNode) checkRoute(ctx context.Context, p peer) {
	began, r, current := time.Now(), s.check(ctx, p), false
	s.gossip.table.update(p.meta.id, func(now *peer) {
		if current = now.meta.epoch == p.meta.epoch && now.gossip == p.gossip; !current {
			return
		}
		now.route.busy, now.route.checked = false, time.Now()
		if r.host.IsValid() {
			now.route.via = r.host
		}
		if now.route.blocked = !r.passed() && p.heardSinceFailure(); r.passed() {
			now.route.failedAt = time.Time{}
		} else if now.route.failedAt.IsZero() {
			now.route.failedAt = began
		}
	})
	if !current || !r.host.IsValid() || r.host == p.route.via {
		return
	}
	// The addresses before the one that answered have failed. Later ones may still carry transfers.
	hosts := s.gossip.hostsOf(p)
	later := hosts[slices.Index(hosts, r.host)+1:]
	detour := false
	s.cfg.Link.DisconnectFrom(string(p.meta.id), func(addr string) bool {
		ip := ipOf(addr)
		spared := slices.Contains(later, ip) && slices.Contains(p.announced(), ip)
		detour = detour || spared
		return ip != r.host && !spared
	})
	if detour {
		s.cfg.Link.ResetConnections()
	}
	if r.host != ipOf(p.gossip) {
		s.log.Info("a node does not answer at its main address, but at another one", "other", p.meta.name, "main", ipOf(p.gossip), "address", r.host)
	}
	s.gossip.savePeers(s.registeredNodes())
}

// doubtRoutes has all routes checked soon.
func (t *peerTable) doubtRoutes() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.peers {
		p.route.due = true
	}
}

// dialFailed has the route to a node checked soon.
func (g *gossip) dialFailed(id string) {
	g.table.update(state.NodeID(id), func(p *peer) { p.route.due = true })
}
