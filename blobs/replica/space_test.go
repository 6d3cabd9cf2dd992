package replica_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/replica"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestSpaceOfAFullDiskIsFreedSoon: what nobody names waits two days, but not where people
// deleted it to make room.
func TestSpaceOfAFullDiskIsFreedSoon(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t, 3, func(cfg *replica.Config) {
			cfg.CollectAfter, cfg.ShortAfter, cfg.Every = 48*time.Hour, 50*time.Millisecond, 20*time.Millisecond
		})
		_, deleted := m.nodes[0].store(blobstest.Bytes(5000, 1))
		wanted := m.nodes[0].put(blobstest.Bytes(1000, 2))
		poll.Until(t, "all copies are made", func() error { return m.lacking(append(deleted, wanted)) })
		m.held = []blobs.Ref{wanted}
		m.runAll()
		poll.Until(t, "the status tells when", func() error {
			if s := m.nodes[1].Status(); s.Freeing < 5000 || s.FreeIn < 47*time.Hour {
				return fmt.Errorf("%+v", s)
			}
			return nil
		})
		m.nodes[2].die()
		m.nodes[1].set(func(p *blobs.Peer) { p.Full = true })
		m.waitRounds(3)
		if have := m.having(deleted[0]); len(have) < 3 {
			t.Errorf("an upload at the node that is away may want it: only on %v", have)
		}
		m.nodes[2].set(func(p *blobs.Peer) { p.Alive = true })
		poll.Until(t, "the full disk has room again", func() error {
			for _, ref := range deleted {
				if have := m.having(ref); len(have) != 2 {
					return fmt.Errorf("%s is on %v", ref.Short(), have)
				}
			}
			return nil
		})
		if have := m.having(wanted); len(have) < 3 {
			t.Errorf("the chunk of an upload is only on %v, want length at least 3", have)
		}
	})
}

// TestDrainMovesUsedChunks: a copy that was used after it had been listed.
func TestDrainMovesUsedChunks(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t, 4, nil)
		ref, refs := m.nodes[0].store(blobstest.Bytes(5000, 1))
		m.name(ref)
		poll.Until(t, "all copies are made", func() error { return m.lacking(refs) })
		leaving := m.byID(m.having(refs[0])[0])
		for _, ref := range refs { // the listing is relied on from the beginning
			long := time.Now().Add(-time.Hour)
			leaving.setAge(ref, time.Hour)
			if err := os.Chtimes(filepath.Dir(leaving.file(ref)), long, long); err != nil {
				t.Fatal(err)
			}
		}
		var used atomic.Bool
		for _, nd := range m.nodes {
			nd.onRequest(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
				if r.URL.Path == "/chunks/keep" && nd != leaving && !used.Swap(true) {
					if _, err := leaving.disk.KeepFor(t.Context(), "", refs[0]); err != nil {
						t.Error(err)
					}
				}
				next.ServeHTTP(w, r)
			})
		}
		leaving.set(func(p *blobs.Peer) { p.Draining = true })
		m.runAll()
		poll.Until(t, "the node is empty", func() error {
			if s := leaving.Status(); !s.Emptied {
				return fmt.Errorf("%+v", s)
			}
			return nil
		})
		if !used.Load() {
			t.Error("nothing was used meanwhile")
		}
		if data, err := m.nodes[0].read(ref); err != nil || !bytes.Equal(data, blobstest.Bytes(5000, 1)) {
			t.Errorf("it reads %d bytes, %v", len(data), err)
		}
	})
}
