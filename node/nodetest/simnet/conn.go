package simnet

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// window is how many bytes a connection buffers in each direction before a write blocks.
const window = 256 << 10

// A pipe is one direction of a connection.
type pipe struct {
	mu      sync.Mutex // guards the fields below
	changed sync.Cond  // signalled after each change
	data    bytes.Buffer
	broken  bool // the connection was reset
	silent  bool // nothing arrives for now
	reader  pipeEnd
	writer  pipeEnd
}

// A pipeEnd is the state of the reader or the writer of a pipe.
type pipeEnd struct {
	closed   bool
	deadline time.Time
	alarm    *time.Timer // wakes the end at its deadline; may be nil
}

// err returns why this end cannot be used now, or nil.
func (e *pipeEnd) err(op string) error {
	switch {
	case e.closed:
		return &net.OpError{Op: op, Net: "tcp", Err: net.ErrClosed}
	case !e.deadline.IsZero() && !time.Now().Before(e.deadline):
		return &net.OpError{Op: op, Net: "tcp", Err: os.ErrDeadlineExceeded}
	}
	return nil
}

func newPipe() *pipe {
	p := &pipe{}
	p.changed.L = &p.mu
	return p
}

// change calls f under the lock, and wakes both ends.
func (p *pipe) change(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
	p.changed.Broadcast()
}

func (p *pipe) setDeadline(end *pipeEnd, t time.Time) {
	p.change(func() {
		if end.alarm != nil {
			end.alarm.Stop()
		}
		end.deadline, end.alarm = t, nil
		if wait := time.Until(t); wait > 0 && !end.closed {
			end.alarm = time.AfterFunc(wait, func() { p.change(func() {}) })
		}
	})
}

func (p *pipe) read(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		switch err := p.reader.err("read"); {
		case err != nil:
			return 0, err
		case p.broken:
			return 0, opError("read", syscall.ECONNRESET)
		case p.silent:
		case p.data.Len() > 0 || len(b) == 0:
			p.changed.Broadcast()
			return p.data.Read(b)
		case p.writer.closed:
			return 0, io.EOF
		}
		p.changed.Wait()
	}
}

func (p *pipe) write(b []byte) (n int, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		if err := p.writer.err("write"); err != nil {
			return n, err
		}
		if p.broken || p.reader.closed && !p.silent {
			return n, opError("write", syscall.EPIPE)
		}
		if room := min(window-p.data.Len(), len(b)-n); room > 0 {
			p.data.Write(b[n : n+room])
			n += room
			p.changed.Broadcast()
		}
		if n == len(b) {
			return n, nil
		}
		p.changed.Wait()
	}
}

// A conn is one end of a TCP connection. It implements [net.Conn].
type conn struct {
	in, out       *pipe
	local, remote net.Addr
	onClose       func()      // may be nil
	giveUp        *time.Timer // runs while the connection is silent; guarded by the network's lock
}

// newConns returns both ends of a connection between two addresses.
func newConns(a, b net.Addr) (atA, atB *conn) {
	there, back := newPipe(), newPipe()
	return &conn{in: back, out: there, local: a, remote: b}, &conn{in: there, out: back, local: b, remote: a}
}

func (c *conn) Read(b []byte) (int, error)  { return c.in.read(b) }
func (c *conn) Write(b []byte) (int, error) { return c.out.write(b) }
func (c *conn) LocalAddr() net.Addr         { return c.local }
func (c *conn) RemoteAddr() net.Addr        { return c.remote }

// CloseWrite ends the sending direction, like that of [net.TCPConn].
func (c *conn) CloseWrite() error {
	c.out.change(func() { c.out.writer.closed = true })
	return nil
}

// Close lets the other end read what was written before.
func (c *conn) Close() error {
	c.in.change(func() { c.in.reader.closed, c.in.data = true, bytes.Buffer{} })
	c.CloseWrite()
	c.SetDeadline(time.Time{}) // frees the timers
	if c.onClose != nil {
		c.onClose()
	}
	return nil
}

// setSilent holds back everything in both directions, or ends that.
func (c *conn) setSilent(silent bool) {
	switch {
	case silent == (c.giveUp != nil):
		return
	case silent:
		c.giveUp = time.AfterFunc(silenceLimit, c.reset)
	default:
		c.giveUp.Stop()
		c.giveUp = nil
	}
	for _, p := range []*pipe{c.in, c.out} {
		p.change(func() { p.silent = silent })
	}
}

// reset makes both ends fail, and discards what they have not read.
func (c *conn) reset() {
	for _, p := range []*pipe{c.in, c.out} {
		p.change(func() { p.broken = true })
	}
}

func (c *conn) SetDeadline(t time.Time) error {
	c.SetReadDeadline(t)
	return c.SetWriteDeadline(t)
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.in.setDeadline(&c.in.reader, t)
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.out.setDeadline(&c.out.writer, t)
	return nil
}
