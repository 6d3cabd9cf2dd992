package simnet

import (
	"bytes"
	"errors"
	"net"
	"net/netip"
	"syscall"
	"time"
)

// A packetConn is a UDP socket. It implements [net.PacketConn], without deadlines.
type packetConn struct {
	host   Host
	port   endpoint
	inbox  chan packet
	closed chan struct{}
}

type packet struct {
	data []byte
	from net.Addr
}

// ListenPacket binds a UDP port. Port 0 picks one that was never used.
func (h Host) ListenPacket(addr string) (net.PacketConn, error) {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	port, err := h.net.claim(h.name, addr)
	if err != nil {
		return nil, err
	}
	if h.net.inboxes[port] != nil {
		return nil, opError("listen", syscall.EADDRINUSE)
	}
	c := &packetConn{host: h, port: port, inbox: make(chan packet, 1024), closed: make(chan struct{})}
	h.net.inboxes[port] = c
	return c, nil
}

func (c *packetConn) LocalAddr() net.Addr {
	return &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: c.port.port}
}

func (c *packetConn) ReadFrom(b []byte) (int, net.Addr, error) {
	select {
	case p := <-c.inbox:
		return copy(b, p.data), p.from, nil
	case <-c.closed:
		return 0, nil, &net.OpError{Op: "read", Net: "udp", Err: net.ErrClosed}
	}
}

// WriteTo drops the packet without an error if it cannot be delivered.
func (c *packetConn) WriteTo(b []byte, addr net.Addr) (int, error) {
	target, err := parseTarget(addr.String())
	if err != nil {
		return 0, err
	}
	n := c.host.net
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.inboxes[c.port] != c {
		return 0, &net.OpError{Op: "write", Net: "udp", Err: net.ErrClosed}
	}
	source, routed := n.source(c.host.name, target.Addr())
	if !routed {
		return 0, opError("write", syscall.ENETUNREACH)
	}
	machine, found := n.owner(c.host.name, target.Addr())
	to := n.inboxes[endpoint{machine, int(target.Port())}]
	if !found || to == nil || len(to.inbox) == cap(to.inbox) {
		return len(b), nil
	}
	if way := (route{c.host.name, to.host.name}); !n.cut[way] && !n.isBlocked(way, to.port.port) {
		to.inbox <- packet{bytes.Clone(b), net.UDPAddrFromAddrPort(netip.AddrPortFrom(source, uint16(c.port.port)))}
	}
	return len(b), nil
}

func (c *packetConn) Close() error {
	n := c.host.net
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.inboxes[c.port] != c {
		return &net.OpError{Op: "close", Net: "udp", Err: net.ErrClosed}
	}
	delete(n.inboxes, c.port)
	close(c.closed)
	return nil
}

func (c *packetConn) SetDeadline(time.Time) error      { return errors.ErrUnsupported }
func (c *packetConn) SetReadDeadline(time.Time) error  { return errors.ErrUnsupported }
func (c *packetConn) SetWriteDeadline(time.Time) error { return errors.ErrUnsupported }
