package node

import (
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
	"testing"
	"time"

	"malla/cluster/transport"
)

func TestBacklogIsAcceptedBeforeAListenerCloses(t *testing.T) {
	t.Parallel()
	l, err := transport.System{}.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	const clients = 8
	var all, connected sync.WaitGroup
	connected.Add(clients)
	for range clients {
		all.Go(func() {
			done := sync.OnceFunc(connected.Done)
			defer done()
			for {
				conn, err := net.Dial("tcp", l.Addr().String())
				if errors.Is(err, syscall.ECONNREFUSED) {
					return
				}
				if done(); err == nil {
					_, err = io.ReadFull(conn, make([]byte, 1))
					conn.Close()
				}
				if err != nil {
					t.Errorf("got %v, want an answer or a refusal", err)
					return
				}
			}
		})
	}
	connected.Wait()
	all.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			conn.Write([]byte{1})
			conn.Close()
		}
	})
	drainBacklog(l, time.Minute)
	l.Close()
	all.Wait()
}
