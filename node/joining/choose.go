package joining

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// maxPortTries is how many ports a new node tries for each of its addresses.
const maxPortTries = 200

// A Newcomer is a node with an empty data directory.
type Newcomer struct {
	Name  string // from --name, or else the host name
	Named bool   // Name is from --name
	IP    netip.Addr
	Dir   string // absolute path of the data directory
}

// A Place is where a new node fits into a mesh.
type Place struct {
	Name     string
	Replaces Member // the member whose disk it replaces, and whose ports it prefers; may be zero
	reserved []int  // ports of the other members on its machine, which may only be stopped
}

// Place chooses a place among the members. A node takes a member's place only on the same machine,
// and only if it was given that name or has that data directory.
func (n Newcomer) Place(members []Member) Place {
	p := Place{Name: n.Name}
	var names []string
	for _, m := range members {
		names = append(names, m.Name)
		peer, _ := netip.ParseAddrPort(m.Peer)
		switch {
		case peer.Addr() != n.IP && !peer.Addr().IsLoopback():
		case n.Named && m.Name == n.Name, !n.Named && m.Dir == n.Dir:
			p.Name, p.Replaces = m.Name, m
		default:
			p.reserved = append(p.reserved, portOf(m.HTTP), portOf(m.Gossip), portOf(m.Peer))
		}
	}
	if !n.Named && p.Replaces.Name == "" && slices.Contains(names, n.Name) {
		p.Name = NextName(n.Name, n.Name, names)
	}
	return p
}

// Addresses returns the listen addresses to try in place of a default: the port of before, if it is
// set, and then every step-th port from the default on.
func (p Place) Addresses(usual, before string, step int) (all []string) {
	if before != "" {
		all = append(all, WithPortOf(usual, before))
	}
	for port := portOf(usual); len(all) < maxPortTries; port += step {
		if !slices.Contains(p.reserved, port) {
			all = append(all, WithPortOf(usual, fmt.Sprint(":", port)))
		}
	}
	return all
}

// NextName returns the first of host-2, host-3 and so on that comes after last and is not taken.
func NextName(host, last string, taken []string) string {
	const longest = 63 - len("-9999")
	stem := host[:min(len(host), longest)] + "-"
	n := 1
	if number, ok := strings.CutPrefix(last, stem); ok && last != host {
		n, _ = strconv.Atoi(number)
	}
	for n = max(n, 1) + 1; slices.Contains(taken, stem+strconv.Itoa(n)); {
		n++
	}
	return stem + strconv.Itoa(n)
}

// WithPortOf returns the host of addr with the port of other.
func WithPortOf(addr, other string) string {
	host, _, _ := net.SplitHostPort(addr)
	return net.JoinHostPort(host, strconv.Itoa(portOf(other)))
}

func portOf(addr string) int {
	_, text, _ := net.SplitHostPort(addr)
	port, _ := strconv.Atoi(text)
	return port
}
