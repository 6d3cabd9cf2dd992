package durability

import (
	"net"
	"sync/atomic"
	"time"

	"malla/cluster/transport"
)

// slowSockets delay file data, but not the small messages of a commit, and drop what is in transit
// when a node is lost. Otherwise copies that nobody waits for would still arrive in time.
type slowSockets struct {
	transport.Sockets
	lost *atomic.Bool
}

func (s slowSockets) Listen(addr string) (net.Listener, error) {
	l, err := s.Sockets.Listen(addr)
	if err != nil {
		return nil, err
	}
	return slowListener{l, s.lost}, nil
}

type slowListener struct {
	net.Listener
	lost *atomic.Bool
}

func (l slowListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &slowConn{Conn: c, lost: l.lost}, nil
}

type slowConn struct {
	net.Conn
	lost       *atomic.Bool
	unanswered atomic.Int64 // bytes read since the last write
}

func (c *slowConn) Write(p []byte) (int, error) {
	c.unanswered.Store(0)
	return c.Conn.Write(p)
}

func (c *slowConn) Read(p []byte) (int, error) {
	const large = 16_000 // bytes; every file has more
	n, err := c.Conn.Read(p)
	if sum := int(c.unanswered.Add(int64(n))); sum >= large && sum-n < large && !c.lost.Load() {
		time.Sleep(1500 * time.Millisecond)
		if c.lost.Load() {
			return 0, net.ErrClosed
		}
	}
	return n, err
}
