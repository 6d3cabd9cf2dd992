package replica_test

import (
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/replica"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestGCHoldKeepsUnreferencedChunks on all nodes, while one reads by an older state.
func TestGCHoldKeepsUnreferencedChunks(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t, 3, func(cfg *replica.Config) { cfg.CollectAfter = 50 * time.Millisecond })
		gone := m.nodes[0].put(blobstest.Bytes(1000, 2))
		poll.Until(t, "all copies are made", func() error { return m.lacking([]blobs.Ref{gone}) })
		ref, _ := m.nodes[0].store(blobstest.Bytes(5000, 3))
		m.name(ref)
		release := m.nodes[1].Hold(t.Context())
		m.runAll()
		m.waitRounds(6)
		if have := m.having(gone); len(have) != 3 {
			t.Errorf("what nobody names is only on %v, in spite of the hold, want length 3", have)
		}
		release()
	})
}

func TestHoldLastsOnAllNodesUntilItIsReleased(t *testing.T) {
	simulate(t, 3, unhurried, func(t *testing.T, m *mesh) {
		ref := m.nodes[0].put([]byte("in the backup"))
		time.Sleep(2 * time.Hour)
		for _, nd := range m.nodes {
			nd.set(func(p *blobs.Peer) { p.Full = true }) // so it collects after four minutes
		}
		m.runAll()
		time.Sleep(210 * time.Second)
		release := m.nodes[1].Hold(t.Context())
		time.Sleep(2 * time.Hour)
		m.wantCopies("during the hold", 3, ref)
		release()
		time.Sleep(11 * time.Minute)
		m.wantCopies("soon after the release", 3, ref)
		time.Sleep(20 * time.Minute)
		m.wantCopies("later", 0, ref)
	})
}

func TestHoldWhileRestartsTheObservation(t *testing.T) {
	simulate(t, 1, unhurried, func(t *testing.T, m *mesh) {
		var recovering atomic.Bool
		m.nodes[0].HoldWhile(recovering.Load)
		ref := m.nodes[0].unreferencedChunk("of a newer state")
		time.Sleep(72 * time.Hour)
		m.runAll()
		time.Sleep(45 * time.Minute)
		recovering.Store(true)
		time.Sleep(2 * time.Hour)
		recovering.Store(false)
		time.Sleep(59 * time.Minute)
		m.wantCopies("within an hour after the hold", 1, ref)
		time.Sleep(30 * time.Minute)
		m.wantCopies("later", 0, ref)
	})
}

func TestHoldStopsARunningCollection(t *testing.T) {
	simulate(t, 1, unhurried, func(t *testing.T, m *mesh) {
		one, two := m.nodes[0].unreferencedChunk("one"), m.nodes[0].unreferencedChunk("two")
		left := func() int { return len(m.having(one)) + len(m.having(two)) }
		m.nodes[0].HoldWhile(func() bool { return left() < 2 })
		time.Sleep(72 * time.Hour)
		m.runAll()
		time.Sleep(2 * time.Hour)
		if got := left(); got != 1 {
			t.Errorf("got %d chunks, want 1", got)
		}
	})
}
