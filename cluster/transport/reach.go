package transport

import (
	"context"
	"fmt"
	"net"
	"net/netip"
)

// An Observer hears how the link's connections fare. Its functions must not block.
type Observer struct {
	// DialFailed is called when a node could not be dialed.
	DialFailed func(nodeID string)
	// Accepted is called when a node has connected from the address remote to the address local.
	Accepted func(nodeID string, local, remote netip.Addr)
}

// Observe sets the link's observer.
func (l *Link) Observe(o Observer) { l.dialer.observer.Store(&o) }

// Probe returns nil if the given node answers at addr and proves its identity.
func (l *Link) Probe(ctx context.Context, nodeID, addr string) error {
	conn, err := l.dialer.dialAddress(ctx, nodeID, addr, protocolPeer)
	if err != nil {
		return fmt.Errorf("probe node %s: %w", nodeID, err)
	}
	conn.Close() // the handshake was the answer
	return nil
}

// DisconnectFrom closes the connections to a node at the addresses for which stale returns true.
// Nothing resets a connection to an abandoned address, so its requests would wait for a timeout.
func (l *Link) DisconnectFrom(nodeID string, stale func(addr string) bool) {
	for _, c := range l.conns.all() {
		if to := c.dialed.Load(); to != nil && to.nodeID == nodeID && stale(to.addr) {
			c.Close()
		}
	}
}

// DisconnectAt closes the connections whose local address is one that this machine has lost.
func (l *Link) DisconnectAt(lost netip.Addr) {
	for _, c := range l.conns.all() {
		if ipOf(c.LocalAddr()) == lost {
			c.Close()
		}
	}
}

// CallerIP returns the address from which a request came over a link, given the request's context.
func CallerIP(ctx context.Context) netip.Addr {
	if c, ok := ctx.Value(peerKey{}).(*peerConn); ok {
		return ipOf(c.RemoteAddr())
	}
	return netip.Addr{}
}

func ipOf(addr net.Addr) netip.Addr {
	at, _ := netip.ParseAddrPort(addr.String())
	return at.Addr().Unmap()
}
