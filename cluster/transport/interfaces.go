package transport

import (
	"net"
	"net/netip"
	"slices"
	"strings"
)

// virtualPrefixes begin the names of interfaces that lead only to containers and virtual machines.
var virtualPrefixes = []string{"docker", "br-", "veth", "virbr", "vmnet", "vboxnet", "lxcbr", "lxdbr", "incusbr", "podman", "cni", "cali", "flannel"}

// Addresses implements [Sockets]. Those of home networks come before all others, such as tunnels.
func (System) Addresses() []netip.Prefix {
	interfaces, _ := net.Interfaces() // without them, the routes still give an address
	var local, others []netip.Prefix
	for _, i := range interfaces {
		isVirtual := slices.ContainsFunc(virtualPrefixes, func(prefix string) bool { return strings.HasPrefix(i.Name, prefix) })
		if i.Flags&net.FlagRunning == 0 || i.Flags&net.FlagLoopback != 0 || isVirtual {
			continue
		}
		addrs, _ := i.Addrs() // fails if the interface is gone
		for _, a := range addrs {
			switch prefix, err := netip.ParsePrefix(a.String()); {
			case err != nil || !prefix.Addr().IsGlobalUnicast():
			case i.Flags&net.FlagBroadcast != 0 && prefix.Addr().Is4() && prefix.Addr().IsPrivate():
				local = append(local, prefix)
			default:
				others = append(others, prefix)
			}
		}
	}
	return append(local, others...)
}

// Source implements [Sockets]. Nothing is sent.
func (System) Source(to netip.Addr) (netip.Addr, bool) {
	const anyPort = 9
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(to, anyPort)))
	if err != nil {
		return netip.Addr{}, false
	}
	defer conn.Close()
	return ipOf(conn.LocalAddr()), true
}
