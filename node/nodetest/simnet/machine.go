package simnet

import (
	"context"
	"net/netip"
	"slices"
	"time"
)

// A host that was given addresses is a machine, with its own ports and its own loopback. Machines reach
// each other only within a prefix. As on a real network, nothing says that an address is abandoned or
// blocked: packets vanish, dialing hangs, and open connections fall silent.

// silenceLimit is after how long a silent connection is reset, as the system's keep-alive does.
const silenceLimit = 30 * time.Second

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// An endpoint is a port of a machine, or one that the other hosts share if machine is "".
type endpoint struct {
	machine string
	port    int
}

// A path is the way of one connection or packet.
type path struct {
	route
	source netip.Addr
	target netip.AddrPort
}

// A block drops what one host sends to a port of another. "" means every host, and 0 every port.
type block struct {
	route
	port int
}

// SetAddresses makes a host a machine with these addresses, such as "192.168.1.7/24". The first has the
// default route. Without any, it has no network. The first call must come before the host opens a port.
func (n *Network) SetAddresses(host string, prefixes ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.machines[host] = []netip.Prefix{}
	for _, text := range prefixes {
		n.machines[host] = append(n.machines[host], netip.MustParsePrefix(text))
	}
	n.updateConns()
}

// Block is like [Network.Cut], but silent, like a firewall. from may be "" for all hosts, and port 0
// for all ports. [Network.Heal] ends it.
func (n *Network) Block(from, to string, port int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.blocks = append(n.blocks, block{route{from, to}, port})
	n.updateConns()
}

// Hide makes addresses unreachable from other machines, as if each were behind a router of its own.
func (n *Network) Hide(addresses ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, text := range addresses {
		n.hidden = append(n.hidden, netip.MustParseAddr(text))
	}
	n.updateConns()
}

// updateConns silences the connections whose path is broken, and no others. n.mu must be held.
func (n *Network) updateConns() {
	for c, p := range n.dialed {
		c.setSilent(!n.isOpen(p))
	}
	close(n.changed)
	n.changed = make(chan struct{})
}

// endpointOf returns where a host binds a port. n.mu must be held.
func (n *Network) endpointOf(host string, port int) endpoint {
	if n.machines[host] == nil {
		return endpoint{"", port}
	}
	return endpoint{host, port}
}

// source returns a host's address for traffic to another address. n.mu must be held.
func (n *Network) source(host string, to netip.Addr) (netip.Addr, bool) {
	own := n.machines[host]
	if own == nil || to.IsLoopback() {
		return loopback, true
	}
	if len(own) == 0 || !to.Is4() {
		return netip.Addr{}, false
	}
	if slices.ContainsFunc(own, func(p netip.Prefix) bool { return p.Addr() == to }) {
		return to, true
	}
	return own[max(0, slices.IndexFunc(own, func(p netip.Prefix) bool { return p.Contains(to) }))].Addr(), true
}

// owner returns the machine that a host reaches at an address, or false if there is none. n.mu must be held.
func (n *Network) owner(host string, to netip.Addr) (machine string, found bool) {
	own := n.machines[host]
	if own == nil {
		return "", true
	}
	if to.IsLoopback() {
		return host, true
	}
	isNear := slices.ContainsFunc(own, func(o netip.Prefix) bool { return o.Contains(to) })
	for name, prefixes := range n.machines {
		for _, p := range prefixes {
			if p.Addr() == to && (name == host || !slices.Contains(n.hidden, to)) && isNear {
				return name, true
			}
		}
	}
	return "", false
}

// isOpen reports whether data passes on a path. n.mu must be held.
func (n *Network) isOpen(p path) bool {
	source, _ := n.source(p.from, p.target.Addr())
	machine, found := n.owner(p.from, p.target.Addr())
	return source == p.source && found && (machine == "" || machine == p.to) && !n.isBlocked(p.route, int(p.target.Port()))
}

// isBlocked reports whether a firewall is in the way. n.mu must be held.
func (n *Network) isBlocked(r route, port int) bool {
	return r.from != r.to && slices.ContainsFunc(n.blocks, func(b block) bool {
		return (b.from == "" || b.from == r.from) && b.to == r.to && (b.port == 0 || b.port == port)
	})
}

// Addresses returns a machine's addresses.
func (h Host) Addresses() []netip.Prefix {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	return slices.Clone(h.net.machines[h.name])
}

// Source returns the host's address for traffic to another address, or false if it has no network.
func (h Host) Source(to netip.Addr) (netip.Addr, bool) {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	return h.net.source(h.name, to)
}

// A listening is one call of [Multicast.Listen].
type listening struct {
	host  string
	heard func(from netip.Addr, text string)
}

// A Multicast carries texts between the machines of a prefix. It implements cluster.LocalNetwork.
type Multicast Host

// Call sends text(from) from each address of the machine.
func (m Multicast) Call(text func(from netip.Addr) string) error {
	for _, prefix := range Host(m).Addresses() {
		from := prefix.Addr()
		var hearers []*listening
		m.net.mu.Lock()
		for l := range m.net.listenings {
			if machine, _ := m.net.owner(l.host, from); machine == m.name && !m.net.isBlocked(route{m.name, l.host}, 0) {
				hearers = append(hearers, l)
			}
		}
		m.net.mu.Unlock()
		said := text(from)
		for _, l := range hearers {
			l.heard(from, said)
		}
	}
	return nil
}

// Listen passes calls to heard until ctx ends.
func (m Multicast) Listen(ctx context.Context, heard func(from netip.Addr, text string)) error {
	l := &listening{m.name, heard}
	m.net.mu.Lock()
	m.net.listenings[l] = true
	m.net.mu.Unlock()
	<-ctx.Done()
	m.net.mu.Lock()
	defer m.net.mu.Unlock()
	delete(m.net.listenings, l)
	return nil
}
