package cluster

import (
	"bytes"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// A narrowLine connects a Raft transport to itself. It buffers 256 KiB, and delivers rate bytes per
// second, or nothing if rate is 0.
type narrowLine struct {
	rate     int
	incoming chan net.Conn
}

func (l narrowLine) Addr() net.Addr { return &net.TCPAddr{} }
func (l narrowLine) Close() error   { close(l.incoming); return nil }

func (l narrowLine) Accept() (net.Conn, error) {
	if conn, ok := <-l.incoming; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l narrowLine) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	leader, near := net.Pipe()
	if l.rate == 0 {
		return &slowLineConn{Conn: leader}, nil
	}
	far, follower := net.Pipe()
	buffer := make(chan []byte, 16)
	go func() {
		defer close(buffer)
		for {
			b := make([]byte, 16<<10)
			n, err := near.Read(b)
			if err != nil {
				return
			}
			buffer <- b[:n]
		}
	}()
	go func() {
		defer far.Close()
		for b := range buffer {
			time.Sleep(time.Duration(len(b)) * time.Second / time.Duration(l.rate))
			far.Write(b)
		}
	}()
	go io.Copy(near, far)
	l.incoming <- follower
	return &slowLineConn{Conn: leader}, nil
}

func TestSlowLine(t *testing.T) {
	entries := func(n, size int) func(raft.Transport) error {
		req := &raft.AppendEntriesRequest{}
		for range n {
			req.Entries = append(req.Entries, &raft.Log{Data: make([]byte, size)})
		}
		return func(trans raft.Transport) error {
			return trans.AppendEntries("b", "b", req, &raft.AppendEntriesResponse{})
		}
	}
	snapshot := func(trans raft.Transport) error {
		const size = 2 << 20
		return trans.InstallSnapshot("b", "b", &raft.InstallSnapshotRequest{Size: size}, &raft.InstallSnapshotResponse{}, bytes.NewReader(make([]byte, size)))
	}
	for _, row := range []struct {
		name    string
		rate    int
		send    func(raft.Transport) error
		failsIn time.Duration // 0: it succeeds
	}{
		{"64 playlists arrive at 2 Mbit/s", 250_000, entries(64, 32<<10), 0},
		{"an entry that fits in the buffers arrives at 64 kbit/s", 8000, entries(1, maxEntry-1024), 0},
		{"a snapshot arrives at 64 kbit/s", 8000, snapshot, 0},
		{"a heartbeat on a dead line fails soon", 0, entries(0, 0), rpcTimeout + 100*time.Millisecond},
		{"entries on a dead line fail", 0, entries(8, maxEntry), maxInTransit},
	} {
		t.Run(row.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				trans := raft.NewNetworkTransport(narrowLine{row.rate, make(chan net.Conn)}, 0, rpcTimeout, io.Discard)
				defer trans.Close()
				go func() {
					select {
					case rpc := <-trans.Consumer():
						if rpc.Reader != nil {
							io.Copy(io.Discard, rpc.Reader)
						}
						rpc.Respond(struct{}{}, nil)
					case <-t.Context().Done():
					}
				}()
				began := time.Now()
				err := row.send(trans)
				if took := time.Since(began); (err == nil) != (row.failsIn == 0) || err != nil && took > row.failsIn {
					t.Errorf("got %v after %v", err, took)
				}
			})
		})
	}
}
