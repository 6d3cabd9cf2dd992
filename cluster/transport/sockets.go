package transport

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"time"
)

// ErrListen means that an address could not be bound.
var ErrListen = errors.New("cannot listen")

// Sockets opens a node's listeners and its connections to other nodes. Tests replace the system's
// with a network in memory.
type Sockets interface {
	// Listen binds a TCP address. Port 0 picks a free port.
	Listen(addr string) (net.Listener, error)
	// ListenPacket binds a UDP address.
	ListenPacket(addr string) (net.PacketConn, error)
	// Dial opens a TCP connection.
	Dial(ctx context.Context, addr string) (net.Conn, error)
	// Addresses returns the addresses at which other machines may reach this one, with the lengths of their
	// networks. The best comes first.
	Addresses() []netip.Prefix
	// Source returns this machine's address for traffic to another address, or false if there is no route.
	Source(to netip.Addr) (netip.Addr, bool)
}

// System implements [Sockets] with the operating system's network.
type System struct{}

// Listen implements [Sockets].
func (System) Listen(addr string) (net.Listener, error) {
	var c net.ListenConfig
	c.SetMultipathTCP(false) // such a listener takes no socket filter, which a node needs to stop without resetting connections
	return c.Listen(context.Background(), "tcp", addr)
}

// ListenPacket implements [Sockets].
func (System) ListenPacket(addr string) (net.PacketConn, error) { return net.ListenPacket("udp", addr) }

// Dial implements [Sockets]. The connection detects a dead peer within half a minute, whether it is
// sending or idle.
func (System) Dial(ctx context.Context, addr string) (net.Conn, error) {
	d := net.Dialer{
		KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: 10 * time.Second, Interval: 5 * time.Second, Count: 3},
		Control:         limitUnacknowledged,
	}
	return d.DialContext(ctx, "tcp", addr)
}

// OrSystem returns s, or [System] if s is nil.
func OrSystem(s Sockets) Sockets {
	if s == nil {
		return System{}
	}
	return s
}
