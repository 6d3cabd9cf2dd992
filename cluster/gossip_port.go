package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"malla/cluster/transport"
)

// A gossipPort is a port that is bound for TCP and UDP, as memberlist uses it.
type gossipPort interface {
	memberlist.NodeAwareTransport
	GetAutoBindPort() int
}

// bindGossip binds addr with the given sockets, or with memberlist's own if there are none.
func bindGossip(addr string, sockets transport.Sockets, log *slog.Logger) (port gossipPort, err error) {
	tcp, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("listen for gossip: %w", err)
	}
	host := ""
	if tcp.IP != nil {
		host = tcp.IP.String()
	}
	cfg := &memberlist.NetTransportConfig{BindAddrs: []string{host}, BindPort: tcp.Port, Logger: newStdLog(log)}
	// With port 0 the system picks a port that is free for TCP. It may be taken for UDP, so retry.
	for range 10 {
		if sockets == nil {
			port, err = memberlist.NewNetTransport(cfg)
		} else {
			port, err = newSocketPort(sockets, addr)
		}
		if err == nil {
			return port, nil
		}
		if tcp.Port != 0 {
			break
		}
	}
	return nil, fmt.Errorf("%w for gossip: %w", transport.ErrListen, err)
}

// A socketPort implements [gossipPort] with [transport.Sockets].
type socketPort struct {
	sockets transport.Sockets
	tcp     net.Listener
	udp     net.PacketConn
	streams chan net.Conn
	packets chan *memberlist.Packet
	closed  context.Context // ends with Shutdown
	close   context.CancelFunc
	readers sync.WaitGroup
}

func newSocketPort(sockets transport.Sockets, addr string) (*socketPort, error) {
	tcp, err := sockets.Listen(addr)
	if err != nil {
		return nil, err
	}
	udp, err := sockets.ListenPacket(tcp.Addr().String())
	if err != nil {
		return nil, errors.Join(err, tcp.Close())
	}
	p := &socketPort{sockets: sockets, tcp: tcp, udp: udp, streams: make(chan net.Conn), packets: make(chan *memberlist.Packet)}
	p.closed, p.close = context.WithCancel(context.Background())
	p.readers.Go(p.acceptStreams)
	p.readers.Go(p.readPackets)
	return p, nil
}

func (p *socketPort) acceptStreams() {
	for {
		conn, err := p.tcp.Accept()
		if err != nil {
			return
		}
		select {
		case p.streams <- conn:
		case <-p.closed.Done():
			conn.Close()
		}
	}
}

func (p *socketPort) readPackets() {
	buf := make([]byte, 64<<10)
	for {
		n, from, err := p.udp.ReadFrom(buf)
		if err != nil {
			return
		}
		if n == 0 { // memberlist expects at least the type of the message
			continue
		}
		select {
		case p.packets <- &memberlist.Packet{Buf: bytes.Clone(buf[:n]), From: from, Timestamp: time.Now()}:
		case <-p.closed.Done():
		}
	}
}

// GetAutoBindPort implements [gossipPort].
func (p *socketPort) GetAutoBindPort() int { return p.tcp.Addr().(*net.TCPAddr).Port }

// FinalAdvertiseAddr implements memberlist.Transport.
func (p *socketPort) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	addr, err := netip.ParseAddr(ip)
	return addr.AsSlice(), port, err
}

// PacketCh implements memberlist.Transport.
func (p *socketPort) PacketCh() <-chan *memberlist.Packet { return p.packets }

// StreamCh implements memberlist.Transport.
func (p *socketPort) StreamCh() <-chan net.Conn { return p.streams }

// WriteTo implements memberlist.Transport.
func (p *socketPort) WriteTo(b []byte, addr string) (time.Time, error) {
	to, err := netip.ParseAddrPort(addr)
	if err == nil {
		_, err = p.udp.WriteTo(b, net.UDPAddrFromAddrPort(to))
	}
	return time.Now(), err
}

// WriteToAddress implements memberlist.NodeAwareTransport.
func (p *socketPort) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	return p.WriteTo(b, a.Addr)
}

// DialTimeout implements memberlist.Transport.
func (p *socketPort) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(p.closed, timeout)
	defer cancel()
	return p.sockets.Dial(ctx, addr)
}

// DialAddressTimeout implements memberlist.NodeAwareTransport.
func (p *socketPort) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return p.DialTimeout(a.Addr, timeout)
}

// Shutdown implements memberlist.Transport. It may be called more than once.
func (p *socketPort) Shutdown() error {
	p.close()
	p.tcp.Close() // both fail only if they are closed already
	p.udp.Close()
	p.readers.Wait()
	return nil
}
