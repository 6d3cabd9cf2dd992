package cluster

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"malla/cluster/transport"
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// resolveHost returns the address of an IP literal or a DNS name. Of several, it prefers keep, and
// then IPv4, by which every node can be reached.
func resolveHost(ctx context.Context, host string, keep netip.Addr) (netip.Addr, error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.Unmap(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return netip.Addr{}, fmt.Errorf("the host to advertise: %w", err)
	}
	best := ips[0].Unmap()
	for _, ip := range ips {
		if ip = ip.Unmap(); ip == keep {
			return keep, nil
		} else if !best.Is4() && ip.Is4() {
			best = ip
		}
	}
	return best, nil
}

// advertisedName returns host if it is a DNS name, and otherwise "".
func advertisedName(host string) string {
	if _, err := netip.ParseAddr(host); err == nil {
		return ""
	}
	return host
}

// boundIP returns the address in a listen address, or the zero value if that means all addresses.
func boundIP(bind string) netip.Addr {
	if host, _, err := net.SplitHostPort(bind); err == nil && host != "" {
		if addr, err := net.ResolveIPAddr("ip", host); err == nil && !addr.IP.IsUnspecified() {
			ip, _ := netip.AddrFromSlice(addr.IP)
			return ip.Unmap()
		}
	}
	return netip.Addr{}
}

// AdvertisedIP returns the address that a new node would advertise. Of the configuration, it uses
// Advertise, Gossip, Join and Sockets.
func AdvertisedIP(cfg Config) (netip.Addr, error) {
	if cfg.Advertise != "" {
		return resolveHost(context.Background(), cfg.Advertise, netip.Addr{})
	}
	if ip := boundIP(cfg.Gossip); ip.IsValid() {
		return ip, nil
	}
	ip, _ := detectAddress(transport.OrSystem(cfg.Sockets), ipsOf(cfg.Join))
	return ip, nil
}

// outside holds documentation addresses, which only a default route leads to.
var outside = []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")}

// detectAddress returns the address of this machine at which the nodes at the addresses others most
// likely reach it: the one from which it reaches most of them. If it has no route to any, routed is
// false, and it returns that of the default route, or else any, or else loopback.
func detectAddress(sockets transport.Sockets, others []netip.Addr) (ip netip.Addr, routed bool) {
	const enough = 8
	votes, remote := map[netip.Addr]int{}, 0
	for _, other := range others {
		source, ok := sockets.Source(other)
		if other.IsLoopback() || source == other { // a node on this machine reaches all its addresses
			continue
		}
		if ok {
			if votes[source]++; votes[source] > votes[ip] {
				ip = source
			}
		}
		if remote++; remote == enough {
			break
		}
	}
	has := addressesIn(sockets.Addresses())
	routed = remote == 0 || ip.IsValid() && len(has) > 0 // a link that is down keeps its routes
	for _, other := range outside {
		if !ip.IsValid() {
			ip, _ = sockets.Source(other)
		}
	}
	if !ip.IsValid() {
		ip = cmp.Or(append(has, loopback)...)
	}
	return ip, routed
}

// addressesIn returns the addresses without the lengths of their networks.
func addressesIn(prefixes []netip.Prefix) (ips []netip.Addr) {
	for _, p := range prefixes {
		ips = append(ips, p.Addr())
	}
	return ips
}

// isOwnAddress reports whether this machine has that address at the moment.
func isOwnAddress(sockets transport.Sockets, ip netip.Addr) bool {
	source, _ := sockets.Source(ip)
	return ip.IsLoopback() || source == ip
}

// ipOf returns the IP address in host:port, or the zero value if the host is a name.
func ipOf(addr string) netip.Addr {
	at, _ := netip.ParseAddrPort(addr)
	return at.Addr().Unmap()
}

// ipsOf returns the IP addresses in a list of host:port.
func ipsOf(addrs []string) (ips []netip.Addr) {
	for _, addr := range addrs {
		ips = append(ips, ipOf(addr))
	}
	return distinct(ips)
}

// distinct returns all without zero values and repetitions.
func distinct[T comparable](all []T) (kept []T) {
	var zero T
	for _, x := range all {
		if x != zero && !slices.Contains(kept, x) {
			kept = append(kept, x)
		}
	}
	return kept
}

// hostPort returns the text form of an address.
func hostPort(ip netip.Addr, port uint16) string { return netip.AddrPortFrom(ip, port).String() }

// portOf returns the port of an address whose host may be empty.
func portOf(addr string) (uint16, error) {
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return 0, fmt.Errorf("address %q: %w", addr, err)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return 0, fmt.Errorf("address %q: %q is not a port", addr, port)
	}
	return uint16(n), nil
}
