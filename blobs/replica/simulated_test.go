package replica_test

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/replica"
	"malla/node/nodetest/logfile"
)

// simulate runs f with a mesh of n nodes that have neither disks nor sockets, and whose times
// are the defaults. Its clock is that of [synctest]: Sleep moves it on, and no time passes.
func simulate(t *testing.T, n int, change func(cfg *replica.Config), f func(t *testing.T, m *mesh)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := &mesh{t: t, stored: map[blobs.Ref]blobs.Blob{}, copies: map[blobs.Ref]blobs.Copies{}}
		for i := range n {
			nd := &node{mesh: m, id: fmt.Sprintf("n%d", i), dir: t.TempDir(), local: new(blobstest.Memory)}
			nd.peer = blobs.Peer{Holder: blobs.Holder{ID: nd.id, Weight: 1}, Alive: true}
			cfg := replica.Config{
				Self: nd.id, Local: nd.local, Peers: nd, Logger: logfile.New(t, nd.id).Logger(),
				Referenced: m.eachReferenced, Held: m.eachHeld, Newest: m.newest,
			}
			if change != nil {
				change(&cfg)
			}
			var err error
			if nd.Replica, err = replica.New(cfg); err != nil {
				t.Fatal(err)
			}
			nd.handler = nd.Handler()
			m.nodes = append(m.nodes, nd)
		}
		defer func() {
			for _, nd := range m.nodes {
				nd.stopRunning()
				if err := nd.Close(); err != nil {
					t.Error(err)
				}
			}
		}()
		f(t, m)
	})
}

// TestRepairGraceTimeMayEndDuringARound: the next round must not wait until it is due, since that is
// long, and files have too few copies meanwhile.
func TestRepairGraceTimeMayEndDuringARound(t *testing.T) {
	var slow atomic.Bool
	simulate(t, 4, func(cfg *replica.Config) {
		names := cfg.Referenced
		cfg.Referenced = func(yield func(blobs.Blob, blobs.Copies) bool) {
			if slow.Load() {
				time.Sleep(90 * time.Second) // the grace time is a minute
			}
			names(yield)
		}
	}, func(t *testing.T, m *mesh) {
		ref, refs := m.nodes[0].store(blobstest.Bytes(5000, 1))
		m.name(ref)
		m.runAll()
		time.Sleep(61 * time.Minute) // the next round is due in nine
		slow.Store(true)
		m.byID(m.holders(refs[0], 3)[0]).die()
		time.Sleep(5 * time.Minute)
		if err := m.lacking(refs); err != nil {
			t.Error(err)
		}
	})
}

// TestRepairRetriesAFailedFetchSoon: a damaged copy is made again though no other node could send
// the chunk when the damage was found.
func TestRepairRetriesAFailedFetchSoon(t *testing.T) {
	simulate(t, 3, nil, func(t *testing.T, m *mesh) {
		data := blobstest.Bytes(5000, 1)
		ref, refs := m.nodes[0].store(data)
		m.name(ref)
		m.runAll()
		time.Sleep(61 * time.Minute) // the next round is due in nine
		sick := m.nodes[1]
		for _, nd := range []*node{m.nodes[0], m.nodes[2]} {
			nd.onRequest(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
				http.Error(w, "busy", http.StatusServiceUnavailable)
			})
		}
		sick.local.(*blobstest.Memory).Corrupt(refs[0])
		if _, err := sick.read(ref); err == nil {
			t.Error("it reads what no node could send")
		}
		time.Sleep(3 * time.Second)
		for _, nd := range m.nodes {
			nd.onRequest(nil)
		}
		time.Sleep(time.Minute)
		if err := m.lacking(refs); err != nil {
			t.Error(err)
		}
	})
}
