package transport

import (
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A connSet tracks open connections so that they can all be closed at once. The zero value is ready
// to use.
type connSet struct {
	mu     sync.Mutex // guards the fields below
	open   map[*trackedConn]struct{}
	closed bool
}

// A trackedConn leaves its set when it is closed.
type trackedConn struct {
	net.Conn
	set    *connSet
	dialed atomic.Pointer[destination] // nil for an incoming connection
}

// A destination is the node that a connection was opened to, and its address.
type destination struct{ nodeID, addr string }

// add adds c to the set, or closes c if the set is closed.
func (s *connSet) add(c net.Conn) (*trackedConn, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		c.Close()
		return nil, false
	}
	if s.open == nil {
		s.open = make(map[*trackedConn]struct{})
	}
	t := &trackedConn{Conn: c, set: s}
	s.open[t] = struct{}{}
	return t, true
}

func (t *trackedConn) Close() error {
	t.set.mu.Lock()
	delete(t.set.open, t)
	t.set.mu.Unlock()
	return t.Conn.Close()
}

// all returns the open connections.
func (s *connSet) all() []*trackedConn {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Keys(s.open))
}

// close closes all connections, including any that are added later.
func (s *connSet) close() {
	s.mu.Lock()
	open := s.open
	s.open, s.closed = nil, true
	s.mu.Unlock()
	for t := range open {
		t.Conn.Close()
	}
}

// A chanListener is a net.Listener that is fed connections from elsewhere.
type chanListener struct {
	addr  net.Addr
	conns chan net.Conn
	once  sync.Once
	done  chan struct{}
}

// newChanListener returns a listener that buffers a few connections. The buffer is bounded in case
// nobody calls Accept.
func newChanListener(addr net.Addr) *chanListener {
	return &chanListener{addr: addr, conns: make(chan net.Conn, 64), done: make(chan struct{})}
}

// deliver queues c without blocking and reports whether it succeeded.
func (q *chanListener) deliver(c net.Conn) bool {
	select {
	case <-q.done:
		return false
	default:
	}
	select {
	case q.conns <- c:
		return true
	default:
		return false
	}
}

func (q *chanListener) Accept() (net.Conn, error) {
	select {
	case c := <-q.conns:
		return c, nil
	case <-q.done:
		return nil, net.ErrClosed
	}
}

func (q *chanListener) Addr() net.Addr { return q.addr }

func (q *chanListener) Close() error {
	q.once.Do(func() { close(q.done) })
	return nil
}

// A requestTracker counts requests in progress and rejects new ones once it is closed. The zero
// value is open.
type requestTracker struct {
	mu     sync.Mutex // guards the fields below
	inside int
	shut   bool
	empty  chan struct{} // made by close; closed when the last request ends
}

func (g *requestTracker) enter() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.shut {
		return false
	}
	g.inside++
	return true
}

func (g *requestTracker) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inside--
	if g.shut && g.inside == 0 {
		close(g.empty)
	}
}

// close rejects new requests and waits, with a timeout, for those in progress. It must be called
// only once.
func (g *requestTracker) close(patience time.Duration) {
	g.mu.Lock()
	g.shut, g.empty = true, make(chan struct{})
	if g.inside == 0 {
		close(g.empty)
	}
	g.mu.Unlock()
	g.wait(patience)
}

// wait waits, with a timeout, for the requests still in progress after close.
func (g *requestTracker) wait(patience time.Duration) {
	select {
	case <-g.empty:
	case <-time.After(patience):
	}
}
