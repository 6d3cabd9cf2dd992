package nodetest

import (
	"context"
	"net"
	"net/netip"
	"testing"

	"malla/cluster/transport"
	"malla/node/ports"
)

// Listeners implements [transport.Sockets] for a node whose addresses must be known before it
// starts. It maps each address to a listener that is already open, and uses the system for the rest.
type Listeners map[string]net.Listener

// Open listens on a free loopback port for the node, and returns the address.
func (ls Listeners) Open(t testing.TB) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() }) // the node may have closed it
	ls[l.Addr().String()] = l
	return l.Addr().String()
}

// Listen implements [transport.Sockets].
func (ls Listeners) Listen(addr string) (net.Listener, error) {
	if l := ls[addr]; l != nil {
		return l, nil
	}
	return transport.System{}.Listen(addr)
}

// ListenPacket implements [transport.Sockets].
func (Listeners) ListenPacket(addr string) (net.PacketConn, error) {
	return transport.System{}.ListenPacket(addr)
}

// Dial implements [transport.Sockets].
func (Listeners) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return transport.System{}.Dial(ctx, addr)
}

// Addresses implements [transport.Sockets].
func (Listeners) Addresses() []netip.Prefix { return transport.System{}.Addresses() }

// Source implements [transport.Sockets].
func (Listeners) Source(to netip.Addr) (netip.Addr, bool) { return transport.System{}.Source(to) }

// ReserveAddr returns a loopback address that is reserved until the test ends; see package ports. It
// is for other programs, and for nodes that keep their address across restarts.
func ReserveAddr(t testing.TB) string {
	t.Helper()
	var reserved ports.Set
	t.Cleanup(func() { reserved.Close() })
	addr, err := reserved.Addr()
	if err != nil {
		t.Fatal(err)
	}
	return addr
}
