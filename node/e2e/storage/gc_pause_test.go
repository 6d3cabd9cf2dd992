package storage_test

import (
	"errors"
	"testing"
	"time"

	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// TestGCKeepsChunksThatAnOlderStateLacks: a song was confirmed while the node was away of
// which the mesh was made anew. The one that has it is back, and the log that it put aside
// still names it.
func TestGCKeepsChunksThatAnOlderStateLacks(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		const keep = 15 * time.Second
		m := nodetest.New(t, 3)
		older, has := m.Node(2), m.Node(0)
		ana := has.User("ana")
		older.Stop()
		song := e2e.Generated(t, "song.mp3")
		e2e.Upload(t, ana, "song.mp3", song)
		before := len(e2e.ChunkFiles(t, has))
		if before == 0 {
			t.Fatal("the song is not on the node that took it")
		}
		m.Node(1).Stop()
		has.Stop()
		began := time.Now()
		if _, err := (node.Recover{Data: older.Data(), Keep: keep}).Run(); err != nil {
			t.Fatal(err)
		}
		hasty := func(cfg *node.Config) {
			cfg.Join = nil
			cfg.Timing.CollectAfter, cfg.Timing.RepairEvery = 50*time.Millisecond, 100*time.Millisecond
		}
		older.Change(hasty)
		older.Restart()
		has.Change(hasty)
		has.Change(func(cfg *node.Config) { cfg.Join, cfg.Rejoin = []string{older.GossipAddr()}, true })
		has.Restart()
		nodetest.Eventually(t, "the node says why it deletes nothing", func() error {
			if len(has.Logged("restored from an older state", "until=", "why=")) == 0 && time.Since(began) < keep {
				return errors.New("it does not")
			}
			return nil
		})
		nodetest.Eventually(t, "what nobody names is deleted in the end", func() error {
			if len(e2e.ChunkFiles(t, has)) == before {
				return errors.New("it is there")
			}
			return nil
		})
		if took := time.Since(began); took < keep {
			t.Errorf("it was deleted after %v, want at least %v", took, keep)
		}
	})
}
