package certs

import (
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A DualListener accepts HTTPS and plain HTTP on the same port. Connections that do not start with a TLS
// handshake are passed to [DualListener.Plain], so that an address typed without https works too.
//
// It is a [net.Listener] for [net/http.Server.ServeTLS]. Its plain listener is closed
// separately, so that it still gets the connections that were accepted before.
type DualListener struct {
	net.Listener
	plain  chan net.Conn
	closed chan struct{}
	close  func() // closes the plain listener
}

// NewDualListener wraps l. Closing the result closes l.
func NewDualListener(l net.Listener) *DualListener {
	d := &DualListener{Listener: l, plain: make(chan net.Conn), closed: make(chan struct{})}
	d.close = sync.OnceFunc(func() { close(d.closed) })
	return d
}

// Accept implements [net.Listener].
func (d *DualListener) Accept() (net.Conn, error) {
	conn, err := d.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &sniffConn{Conn: conn, listener: d}, nil
}

// Plain returns the listener for connections that do not use TLS.
func (d *DualListener) Plain() net.Listener { return plainListener{d} }

type plainListener struct{ *DualListener }

// Accept implements [net.Listener].
func (p plainListener) Accept() (net.Conn, error) {
	select {
	case conn := <-p.plain:
		return conn, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

// Close implements [net.Listener].
func (p plainListener) Close() error {
	p.close()
	return nil
}

// A sniffConn is a connection that is expected to use TLS. Its first byte decides; the server's
// handshake timeout limits the wait for that byte.
type sniffConn struct {
	net.Conn
	listener  *DualListener
	sniffed   bool
	handedOff atomic.Bool // passed to the plain listener; Read and Close no longer touch it
}

const tlsHandshakeByte = 22 // the first byte of TLS (RFC 8446, section 5.1)

// Read implements [io.Reader].
func (c *sniffConn) Read(b []byte) (int, error) {
	if c.handedOff.Load() {
		return 0, io.EOF
	}
	n, err := c.Conn.Read(b)
	if c.sniffed || n == 0 {
		return n, err
	}
	c.sniffed = true
	if b[0] == tlsHandshakeByte {
		return n, err
	}
	c.handedOff.Store(true)
	c.Conn.SetDeadline(time.Time{}) // clear the handshake deadline
	taken := make(chan struct{})
	select {
	case c.listener.plain <- &replayConn{Conn: c.Conn, read: slices.Clone(b[:n]), take: sync.OnceFunc(func() { close(taken) })}:
		select { // so that a server that is about to stop always knows the connection as one or the other
		case <-taken:
		case <-c.listener.closed:
		}
	case <-c.listener.closed:
		c.Conn.Close()
	}
	return 0, io.EOF
}

// Close implements [io.Closer].
func (c *sniffConn) Close() error {
	if c.handedOff.Load() {
		return nil
	}
	return c.Conn.Close()
}

// replayConn is a connection that replays bytes that were already read from it.
type replayConn struct {
	net.Conn
	read []byte
	take func() // reports that its server has begun to read
}

// Read implements [io.Reader].
func (b *replayConn) Read(p []byte) (int, error) {
	if b.take(); len(b.read) == 0 {
		return b.Conn.Read(p)
	}
	n := copy(p, b.read)
	b.read = b.read[n:]
	return n, nil
}
