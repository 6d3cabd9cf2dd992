package cluster

import (
	"bufio"
	"context"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// releaseConvertOnly runs on the leader. From [state.FilmLevel] on, it turns convert-only members into helpers as soon as
// they do not vote, whether they are running or not. They find out as any removed node does.
func (m *membership) releaseConvertOnly(ctx context.Context) {
	for {
		if view := m.cfg.State.View(); view.Level() >= state.FilmLevel {
			for id, role := range m.raft.roles() {
				if _, helper := view.Helper(id); role == Nonvoter && (helper || view.IsConvertOnly(id)) {
					if err := m.makeHelper(ctx, id); err != nil && ctx.Err() == nil {
						m.log.Debug("cannot take a convert-only node out of the log yet", "id", id, "err", err)
					}
				}
			}
		}
		if !retry.Sleep(ctx, m.cfg.Timing.Join) {
			return
		}
	}
}

func (m *membership) makeHelper(ctx context.Context, id state.NodeID) error {
	m.changes.Lock()
	defer m.changes.Unlock()
	if _, done := m.cfg.State.View().Helper(id); !done {
		entry, err := state.Encode("", state.MakeHelper{ID: id, At: time.Now().UTC()})
		if err == nil {
			_, err = m.raft.apply(ctx, entry)
		}
		if err != nil {
			return err
		}
		m.log.Info("a convert-only node no longer gets the log, but still knows the secret until it is rotated", "id", id)
	}
	return await(ctx, func() raft.Future { return m.raft.raft().RemoveServer(raft.ServerID(id), 0, tryTimeout) })
}

// A sharedPort is a gossip port that passes on connections that begin with an HTTP request. So a helper that was
// given a gossip address can use it.
type sharedPort struct {
	gossipPort
	streams chan net.Conn
	stop    context.CancelFunc
}

func sharePort(port gossipPort, serveHTTP func(net.Conn)) gossipPort {
	ctx, stop := context.WithCancel(context.Background())
	p := &sharedPort{port, make(chan net.Conn), stop}
	go func() {
		for {
			select {
			case conn := <-port.StreamCh():
				go p.route(ctx, conn, serveHTTP)
			case <-ctx.Done():
				return
			}
		}
	}()
	return p
}

func (p *sharedPort) route(ctx context.Context, conn net.Conn, serveHTTP func(net.Conn)) {
	const patience = time.Minute // memberlist has shorter limits of its own
	keep := context.AfterFunc(ctx, func() { conn.Close() })
	peeked := peekedConn{conn, bufio.NewReaderSize(conn, 16)}
	conn.SetReadDeadline(time.Now().Add(patience))
	first, err := peeked.from.Peek(1)
	conn.SetReadDeadline(time.Time{})
	switch {
	case !keep() || err != nil:
		conn.Close()
	case first[0] == 'G': // memberlist begins with the type of its label
		serveHTTP(peeked)
	default:
		select {
		case p.streams <- peeked:
		case <-ctx.Done():
			conn.Close()
		}
	}
}

// StreamCh implements memberlist.Transport.
func (p *sharedPort) StreamCh() <-chan net.Conn { return p.streams }

// Shutdown implements memberlist.Transport.
func (p *sharedPort) Shutdown() error {
	defer p.stop()
	return p.gossipPort.Shutdown()
}

// A peekedConn reads through a buffer.
type peekedConn struct {
	net.Conn
	from *bufio.Reader
}

func (c peekedConn) Read(b []byte) (int, error) { return c.from.Read(b) }
