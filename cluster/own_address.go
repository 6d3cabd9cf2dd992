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

	"malla/blobs/retry"
	"malla/cluster/raftlog"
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
	_ = raftlog.WriteFile(path, strconv.AppendUint(nil, epoch, 10)) // a node must also start on a full disk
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
	g.table.update(state.NodeID(id), func(p *peer) { p.route.caller = remote })
}

// chooseAddress returns the address that this node should advertise if none is configured, given the one
// from [detectAddress]. While nodes on other machines are in touch, it keeps an address that works: two
// nodes that followed each other's choice might never settle.
func (g *gossip) chooseAddress(detected netip.Addr) netip.Addr {
	current := g.mainIP()
	inTouch := slices.ContainsFunc(g.table.livePeers(), func(p peer) bool { return !isOwnAddress(g.sockets, ipOf(p.gossip)) })
	if !inTouch || current.IsLoopback() || !isOwnAddress(g.sockets, current) {
		return detected
	}
	if used := g.arrivals.instead(current); used.IsValid() && isOwnAddress(g.sockets, used) {
		return used
	}
	return current
}

// watchAddress follows changes of this machine's addresses until ctx ends.
func (s *localNode) watchAddress(ctx context.Context) {
	g := s.gossip
	var had []netip.Addr
	var lookedUp time.Time
	for !g.onLoopback() {
		before, has := g.mainIP(), g.sockets.Addresses()
		detected, routed := detectAddress(g.sockets, ipsOf(slices.Concat(g.known.addresses(), g.seeds)))
		g.noNetwork.Store(!routed)
		ip := before
		switch {
		case g.detects():
			ip = g.chooseAddress(detected)
		case g.localMeta().host != "" && (time.Since(lookedUp) > lookupEvery || !slices.Equal(had, has)):
			if found, err := resolveHost(ctx, s.cfg.Advertise, ip); err == nil {
				ip = found
			}
			lookedUp = time.Now()
		}
		for _, old := range append(had, before) {
			if (ip != before || !slices.Equal(had, has)) && !isOwnAddress(g.sockets, old) {
				s.cfg.Link.DisconnectAt(old)
			}
		}
		if err := g.advertise(ip, has); err != nil {
			s.fail(err)
			return
		}
		if had != nil && !slices.Equal(had, has) || ip != before {
			g.networkChanged.notify()
			g.hurry()
		}
		if had = append([]netip.Addr{}, has...); !retry.Sleep(ctx, 2*s.cfg.Timing.Probe) {
			return
		}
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
func (g *gossip) otherAddresses(main netip.Addr, has []netip.Addr) (others [maxOthers]netip.Addr) {
	if g.detects() {
		copy(others[:], slices.DeleteFunc(slices.Clone(has), func(ip netip.Addr) bool { return ip == main || !ip.Is4() }))
	}
	return others
}

// advertise makes ip the main address of a machine that has the addresses has.
func (g *gossip) advertise(ip netip.Addr, has []netip.Addr) error {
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

// HasNoNetwork reports whether this machine has no route to any other node.
func (s *localNode) HasNoNetwork() bool { return s.gossip.noNetwork.Load() }
