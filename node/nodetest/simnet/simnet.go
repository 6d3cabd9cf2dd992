// Package simnet runs tests in simulated time, on a network in memory. Their outcome then does not
// depend on how busy the machine is, and waiting costs no real time.
//
// The clock is that of [testing/synctest]. It advances only while every goroutine of the test waits
// for a channel, a timer or this network. So computing, disk access and child processes take no
// simulated time, and a loop that never waits stops the clock. So does a real socket, or a mutex
// that is held while its owner waits for the clock.
package simnet

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"strconv"
	"sync"
	"syscall"
)

// A Network connects hosts. They share the address 127.0.0.1 and one range of ports, unless they
// were given addresses. Data arrives at once, unless the route is cut. Its methods are safe for concurrent use.
type Network struct {
	client *http.Client

	mu        sync.Mutex // guards the fields below
	lastPort  int
	dials     int
	listeners map[endpoint]*listener   // TCP port -> its listener
	inboxes   map[endpoint]*packetConn // UDP port -> its socket
	dialed    map[*conn]path           // open connections
	cut       map[route]bool

	machines   map[string][]netip.Prefix // host -> its addresses; see [Network.SetAddresses]
	blocks     []block
	hidden     []netip.Addr
	listenings map[*listening]bool
	changed    chan struct{} // closed when addresses or blocks change
}

// firstClientPort begins the upper half of the ports, from which connections are opened.
const firstClientPort = 1 << 15

// A route leads from one host to another.
type route struct{ from, to string }

// New returns a network without listeners.
func New() *Network {
	n := &Network{
		lastPort: 1000, listeners: map[endpoint]*listener{}, inboxes: map[endpoint]*packetConn{}, dialed: map[*conn]path{}, cut: map[route]bool{},
		machines: map[string][]netip.Prefix{}, listenings: map[*listening]bool{}, changed: make(chan struct{}),
	}
	n.client = &http.Client{Transport: &http.Transport{
		DialContext:         func(ctx context.Context, _, addr string) (net.Conn, error) { return n.Host("client").Dial(ctx, addr) },
		MaxIdleConnsPerHost: 16,
	}}
	return n
}

// Cut closes the connections that one host opened to another, refuses new ones, and drops its
// packets. The opposite direction still works, including the answers on its connections.
func (n *Network) Cut(from, to string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut[route{from, to}] = true
	for c, r := range n.dialed {
		if n.cut[r.route] {
			c.reset()
			delete(n.dialed, c)
		}
	}
}

// Heal undoes all cuts and blocks.
func (n *Network) Heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.cut)
	n.blocks = nil
	n.updateConns()
}

// claim returns the port of addr, or an unused one for port 0. n.mu must be held.
func (n *Network) claim(host, addr string) (endpoint, error) {
	port, err := portOf(addr)
	for err == nil && port == 0 {
		if n.lastPort++; n.listeners[n.endpointOf(host, n.lastPort)] == nil && n.inboxes[n.endpointOf(host, n.lastPort)] == nil {
			port = n.lastPort
		}
	}
	return n.endpointOf(host, port), err
}

func portOf(addr string) (int, error) {
	_, text, err := net.SplitHostPort(addr)
	if err != nil {
		return 0, err
	}
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0, fmt.Errorf("address %s: invalid port", addr)
	}
	return int(port), nil
}

func tcpAddr(port int) *net.TCPAddr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port} }

// opError returns the error that package net gives for a failed system call.
func opError(op string, errno syscall.Errno) error {
	return &net.OpError{Op: op, Net: "tcp", Err: os.NewSyscallError(op, errno)}
}

// A Host is one machine on the network. It implements transport.Sockets.
type Host struct {
	net  *Network
	name string
}

// Host returns the machine with that name.
func (n *Network) Host(name string) Host { return Host{n, name} }

// Listen binds a TCP port. Port 0 picks one that was never used.
func (h Host) Listen(addr string) (net.Listener, error) {
	h.net.mu.Lock()
	defer h.net.mu.Unlock()
	port, err := h.net.claim(h.name, addr)
	if err != nil {
		return nil, err
	}
	if h.net.listeners[port] != nil {
		return nil, opError("listen", syscall.EADDRINUSE)
	}
	l := &listener{host: h, port: port, backlog: make(chan *conn, 4096), closed: make(chan struct{})}
	h.net.listeners[port] = l
	return l, nil
}

// Dial opens a connection. It fails at once if nobody listens or the route is cut, and waits while
// no machine has the address or it is blocked.
func (h Host) Dial(ctx context.Context, addr string) (net.Conn, error) {
	target, err := parseTarget(addr)
	for err == nil && ctx.Err() == nil {
		c, again, err := h.connect(target)
		if again == nil {
			return c, err
		}
		select {
		case <-again:
		case <-ctx.Done():
		}
	}
	return nil, &net.OpError{Op: "dial", Net: "tcp", Err: cmp.Or(err, ctx.Err())}
}

// parseTarget reads an address. Every name means loopback.
func parseTarget(addr string) (netip.AddrPort, error) {
	if at, err := netip.ParseAddrPort(addr); err == nil {
		return netip.AddrPortFrom(at.Addr().Unmap(), at.Port()), nil
	}
	port, err := portOf(addr)
	return netip.AddrPortFrom(loopback, uint16(port)), err
}

// connect makes one attempt. If nothing answers, it returns a channel that is closed when another may do better.
func (h Host) connect(target netip.AddrPort) (c net.Conn, again <-chan struct{}, err error) {
	n := h.net
	n.mu.Lock()
	defer n.mu.Unlock()
	source, routed := n.source(h.name, target.Addr())
	if !routed {
		return nil, nil, opError("dial", syscall.ENETUNREACH)
	}
	machine, found := n.owner(h.name, target.Addr())
	if !found || n.isBlocked(route{h.name, machine}, int(target.Port())) {
		return nil, n.changed, nil
	}
	l := n.listeners[endpoint{machine, int(target.Port())}]
	if l == nil || len(l.backlog) == cap(l.backlog) {
		return nil, nil, opError("dial", syscall.ECONNREFUSED)
	}
	if machine == "" {
		target = netip.AddrPortFrom(loopback, target.Port())
	}
	way := path{route{h.name, l.host.name}, source, target}
	if n.cut[way.route] {
		return nil, nil, opError("dial", syscall.EHOSTUNREACH)
	}
	n.dials++
	near, far := newConns(net.TCPAddrFromAddrPort(netip.AddrPortFrom(source, uint16(firstClientPort+n.dials%firstClientPort))), net.TCPAddrFromAddrPort(target))
	near.onClose = func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.dialed, near)
	}
	n.dialed[near] = way
	l.backlog <- far
	return near, nil, nil
}

// A listener implements [net.Listener].
type listener struct {
	host    Host
	port    endpoint
	backlog chan *conn
	closed  chan struct{}
}

func (l *listener) Addr() net.Addr { return tcpAddr(l.port.port) }

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.backlog:
		return c, nil
	case <-l.closed:
		return nil, &net.OpError{Op: "accept", Net: "tcp", Err: net.ErrClosed}
	}
}

func (l *listener) Close() error {
	n := l.host.net
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.listeners[l.port] != l {
		return &net.OpError{Op: "close", Net: "tcp", Err: net.ErrClosed}
	}
	delete(n.listeners, l.port)
	close(l.closed)
	for {
		select {
		case c := <-l.backlog:
			c.reset()
		default:
			return nil
		}
	}
}
