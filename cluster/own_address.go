package cluster

import (
	"context"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"malla/blobs/files"
	"malla/blobs/retry"
	"malla/cluster/state"
)

// A node advertises one main address, and gossips the machine's other ones as hints. When the main
// address changes, the node begins a new epoch, so the others treat it like one that was restarted
// there; see moved_node.go.

const (
	// lookupEvery is how often a name in Config.Advertise is resolved again.
	lookupEvery = 20 * time.Second
	// arrivalMemory is how long a connection proves that an address works. Routes are checked more often.
	arrivalMemory = 2 * recheckEvery
)

// initialAddress returns the address to advertise at the start. A member must start even if its name
// cannot be resolved, because after a power cut the router comes up last.
func initialAddress(cfg *Config, known *knownPeers) (netip.Addr, error) {
	hints := Config{Advertise: cfg.Advertise, Gossip: cfg.Gossip, Sockets: cfg.Sockets, Join: slices.Concat(known.addresses(), cfg.Join)}
	ip, err := AdvertisedIP(hints)
	if err != nil && len(known.all()) > 0 {
		cfg.Logger.Warn("this node detects its address until the name in --advertise can be resolved", "err", err)
		hints.Advertise = ""
		return AdvertisedIP(hints)
	}
	return ip, err
}

// nextEpoch returns an epoch of at least least that is above all earlier ones of this node. The clock
// alone would not do: a machine without a battery starts with an old time.
func nextEpoch(dir string, least uint64) uint64 {
	path := filepath.Join(dir, "epoch")
	text, _ := os.ReadFile(path)
	last, _ := strconv.ParseUint(string(text), 10, 63)
	epoch := max(least, last+1)
	_ = files.Replace(path, strconv.AppendUint(nil, epoch, 10)) // a node must also start on a full disk
	return epoch
}

// arrivals records at which of this machine's addresses the nodes of other machines have connected.
type arrivals struct {
	mu sync.Mutex // guards the field below
	at map[netip.Addr]arrival
}

type arrival struct{ first, last time.Time }

func (a *arrivals) record(local netip.Addr) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.at == nil {
		a.at = map[netip.Addr]arrival{}
	}
	seen, now := a.at[local], time.Now()
	if now.Sub(seen.last) > arrivalMemory {
		seen.first = now
	}
	a.at[local] = arrival{seen.first, now}
}

func (a *arrivals) forget() {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.at)
}

// instead returns the address that the others use because they cannot reach main, which they try
// first, or else the zero value.
func (a *arrivals) instead(main netip.Addr) netip.Addr {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.at, func(_ netip.Addr, seen arrival) bool { return time.Since(seen.last) > arrivalMemory })
	if _, works := a.at[main]; works {
		return netip.Addr{}
	}
	for _, ip := range slices.SortedFunc(maps.Keys(a.at), netip.Addr.Compare) {
		if time.Since(a.at[ip].first) > checkTimeout { // the attempt at main may still have been on its way
			return ip
		}
	}
	return netip.Addr{}
}

// accepted learns from a connection that another node has opened.
func (g *gossip) accepted(id string, local, remote netip.Addr) {
	if local != remote && !local.IsLoopback() {
		g.arrivals.record(local)
	}
	g.table.update(state.NodeID(id), func(p *peer) {
		p.route.due = p.route.due || p.route.caller.IsValid() && p.route.caller != remote
		p.route.caller = remote
	})
}

// An addressWatcher follows changes of this machine's addresses.
type addressWatcher struct {
	*localNode
	has      []netip.Prefix // at the last look
	shunned  netip.Addr     // which the other nodes could not reach, since has last changed
	lookedUp time.Time      // when the name in Config.Advertise was last resolved
}

// watchAddress runs an [addressWatcher] until ctx ends.
func (s *localNode) watchAddress(ctx context.Context) {
	w := addressWatcher{localNode: s, has: s.gossip.sockets.Addresses()}
	w.warnIfOutdated()
	for !s.gossip.onLoopback() {
		if err := w.look(ctx); err != nil {
			s.fail(err)
			return
		}
		if !retry.Sleep(ctx, 2*s.cfg.Timing.Probe) {
			return
		}
	}
}

// look reacts to what has changed since the last look.
func (w *addressWatcher) look(ctx context.Context) error {
	g := w.gossip
	before, had := g.mainIP(), w.has
	w.has = g.sockets.Addresses()
	changed := !slices.Equal(had, w.has)
	if changed {
		w.shunned, w.lookedUp = netip.Addr{}, time.Time{}
		w.warnIfOutdated()
	}
	detected, routed := detectAddress(g.sockets, ipsOf(slices.Concat(g.known.addresses(), g.seeds)))
	g.noNetwork.Store(!routed)
	ip := before
	if g.detects() {
		ip = w.choose(detected)
	} else if g.localMeta().host != "" && time.Since(w.lookedUp) > lookupEvery {
		if found, err := resolveHost(ctx, w.cfg.Advertise, ip); err == nil {
			ip = found
		}
		w.lookedUp = time.Now()
	}
	if err := g.advertise(ip, w.has); err != nil || !changed && ip == before {
		return err
	}
	for _, old := range append(addressesIn(had), before) {
		if !isOwnAddress(g.sockets, old) {
			w.cfg.Link.DisconnectAt(old)
		}
	}
	if ip != before {
		w.cfg.Link.ResetConnections() // those that still work may be on the slower line
	}
	g.table.doubtRoutes()
	g.networkChanged.notify()
	g.hurry()
	return nil
}

// choose returns the address that this node should advertise if none is configured, given the one from
// [detectAddress]. While nodes on other machines are in touch, it leaves an address that works only for
// one that this machine prefers: two nodes that followed each other's choice might never settle.
func (w *addressWatcher) choose(detected netip.Addr) netip.Addr {
	g := w.gossip
	current, live := g.mainIP(), g.table.livePeers()
	isRemote := func(p peer) bool { return !isOwnAddress(g.sockets, ipOf(p.gossip)) }
	if !slices.ContainsFunc(live, isRemote) || current.IsLoopback() || !isOwnAddress(g.sockets, current) {
		return detected
	}
	if used := g.arrivals.instead(current); used.IsValid() && isOwnAddress(g.sockets, used) {
		w.shunned = current
		return used
	}
	for _, network := range w.has {
		if ip := w.addressToward(live, network); ip.IsValid() && ip != w.shunned {
			if ip != current {
				g.arrivals.forget() // the others must show that they reach it
			}
			return ip
		}
		if network.Contains(current) {
			break
		}
	}
	return current
}

// addressToward returns the address from which this machine reaches one of the nodes within a network,
// or the zero value. Of a cable and Wi-Fi in one network, the system's routes choose the better one.
func (w *addressWatcher) addressToward(nodes []peer, network netip.Prefix) netip.Addr {
	own := addressesIn(w.has)
	for _, p := range nodes {
		for _, ip := range p.announced() {
			if !network.Contains(ip) || slices.Contains(own, ip) {
				continue
			}
			if source, _ := w.gossip.sockets.Source(ip); network.Contains(source) && slices.Contains(own, source) {
				return source
			}
		}
	}
	return netip.Addr{}
}

// warnIfOutdated logs if the machine has another address in the network of the configured one. An
// address in a different network may well be forwarded to it.
func (w *addressWatcher) warnIfOutdated() {
	ip, _ := netip.ParseAddr(w.cfg.Advertise)
	if i := slices.IndexFunc(w.has, func(p netip.Prefix) bool { return p.Contains(ip) }); i >= 0 && !isOwnAddress(w.gossip.sockets, ip) {
		w.log.Warn(`this machine does not have the address in --advertise: unless that is forwarded here, start the node once with --advertise ""`,
			"advertise", ip, "address", w.has[i].Addr())
	}
}

// detects reports whether this node chooses its address itself.
func (g *gossip) detects() bool { return g.configured == "" && !g.bound.IsValid() }

// onLoopback reports whether this node was told to stay on its machine.
func (g *gossip) onLoopback() bool {
	ip, _ := netip.ParseAddr(g.configured)
	return g.bound.IsLoopback() || ip.IsLoopback() || g.configured == "localhost"
}

// otherAddresses returns the hints that this node gossips beside its main address.
func (g *gossip) otherAddresses(main netip.Addr, has []netip.Prefix) (others [maxOthers]netip.Addr) {
	if g.detects() {
		copy(others[:], slices.DeleteFunc(addressesIn(has), func(ip netip.Addr) bool { return ip == main || !ip.Is4() }))
	}
	return others
}

// advertise makes ip the main address of a machine that has the addresses has.
func (g *gossip) advertise(ip netip.Addr, has []netip.Prefix) error {
	g.updateMeta(func(m *meta) { m.others = g.otherAddresses(ip, has) })
	before := g.mainIP()
	if ip == before {
		return nil
	}
	g.log.Info("this node has a new address", "address", ip, "before", before)
	epoch := nextEpoch(g.dir, g.localMeta().epoch+1)
	return g.restart(func() { g.ip, g.self.epoch = ip, epoch })
}

// PeerAddrs returns the addresses of this node's link, the main one first.
func (s *localNode) PeerAddrs() (all []netip.AddrPort) {
	self := s.gossip.selfPeer()
	for _, ip := range self.announced() {
		all = append(all, netip.AddrPortFrom(ip, self.meta.peerPort))
	}
	return all
}

// IsLostAfterMove reports whether this node has had no leader since its address changed, and no other
// node is in touch. If they have all moved, only discovery can bring them together.
func (s *localNode) IsLostAfterMove() bool {
	record, member := s.cfg.State.View().Node(s.cfg.ID)
	_, led := s.Leader()
	return member && !led && s.hasOtherMembers() && !s.HasNoNetwork() && ipOf(record.Gossip) != s.gossip.mainIP() && s.gossip.table.count() == 1
}

// HasNoNetwork reports whether this machine has no route to any other node.
func (s *localNode) HasNoNetwork() bool { return s.gossip.noNetwork.Load() }
