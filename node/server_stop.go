package node

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"
)

// newConns holds the connections that were accepted, and whose first request has not been handled yet.
// [http.Server.Shutdown] drops such a request, and a proxy cannot know that it may be repeated.
type newConns struct {
	mu  sync.Mutex // guards the field below
	all map[net.Conn]bool
}

type connKey struct{}

// track makes the server report its connections.
func (c *newConns) track(s *http.Server) {
	c.all = map[net.Conn]bool{}
	s.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.all[conn] = true
		return context.WithValue(ctx, connKey{}, conn)
	}
	s.ConnState = func(conn net.Conn, now http.ConnState) {
		if now == http.StateClosed {
			c.remove(conn)
		}
	}
	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, _ := r.Context().Value(connKey{}).(net.Conn)
		c.remove(conn)
		next.ServeHTTP(w, r)
	})
}

func (c *newConns) remove(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.all, conn)
}

// await returns when there are none, or after the limit.
func (c *newConns) await(limit time.Duration) {
	for end := time.Now().Add(limit); time.Now().Before(end); {
		time.Sleep(5 * time.Millisecond) // first, because the server may just have accepted one
		c.mu.Lock()
		left := len(c.all)
		c.mu.Unlock()
		if left == 0 {
			return
		}
	}
}

// stopServer refuses new connections and lets short requests finish. Then it cancels long ones such as
// event streams, and finally closes the remaining connections.
func (n *Node) stopServer() error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	n.refusing.Store(true)
	drainBacklog(n.public, time.Second/4)
	n.public.Close() // the listener's own closer reports errors
	n.newConns.await(time.Second)
	long := time.AfterFunc(time.Second, n.endRequests)
	defer long.Stop()
	defer n.endRequests()
	if n.server.Shutdown(ctx) != nil && ctx.Err() != nil {
		return n.server.Close()
	}
	return nil
}
