package storage_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// TestTrashKeepsBytes deletes two files, one for a week and one for a second:
// the nodes collect the chunks of the second, and none of the first.
func TestTrashKeepsBytes(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2, nodetest.Looks, func(_ int, cfg *node.Config) {
			cfg.Timing.Sweep, cfg.Timing.RepairEvery, cfg.Timing.CollectAfter = 100*time.Millisecond, 100*time.Millisecond, 300*time.Millisecond
		})
		c := m.Node(0).User("ana")
		song := e2e.Generated(t, "song.mp3")
		kept := e2e.Upload(t, c, "kept.mp3", song)
		e2e.WaitPreviews(t, c, kept.ID) // which are a chunk, too
		nodetest.Eventually(t, "both nodes have it", func() error {
			if a, b := chunks(t, m.Node(0)), chunks(t, m.Node(1)); a == 0 || a != b {
				return fmt.Errorf("%d and %d chunks", a, b)
			}
			return nil
		})
		before := chunks(t, m.Node(0))
		e2e.Upload(t, c, "gone.mp3", append(bytes.Clone(song), 0))
		if n := chunks(t, m.Node(0)); n <= before {
			t.Fatalf("a second file made no chunk: %d after %d", n, before)
		}
		week, err := c.Delete(t.Context(), "kept.mp3")
		if err != nil || time.Until(week.GoesAt) < 6*24*time.Hour {
			t.Fatalf("deleted for a week: %+v, %v", week, err)
		}
		m.Node(1).Set(m.Node(0).Admin(), map[string]any{"trash_keep": 1})
		second, err := m.Node(1).User("ana").Delete(t.Context(), "gone.mp3")
		if err != nil || time.Until(second.GoesAt) > time.Second {
			t.Fatalf("deleted for a second: %+v, %v", second, err)
		}
		nodetest.Eventually(t, "what was deleted for a second is collected", func() error {
			if a, b := chunks(t, m.Node(0)), chunks(t, m.Node(1)); a != before || b != before {
				return fmt.Errorf("%d and %d chunks, want %d", a, b, before)
			}
			return nil
		})
		if list, err := c.Trash(t.Context(), httpapi.TrashQuery{}); err != nil || len(list.Items) != 1 || list.Items[0].ID != kept.ID {
			t.Errorf("in the trash: %+v, %v, want 1 Items and Items[0].ID %q", list, err, kept.ID)
		}
		if _, err := c.Restore(t.Context(), kept.ID); err != nil {
			t.Fatal(err)
		}
		if err := e2e.Download(c, "kept.mp3", song); err != nil {
			t.Error(err)
		}
		if _, err := c.Delete(t.Context(), "kept.mp3"); err != nil {
			t.Fatal(err)
		}
		list, err := c.Trash(t.Context(), httpapi.TrashQuery{Limit: 1})
		if err != nil {
			t.Fatal(err)
		}
		if n, err := c.EmptyTrash(t.Context(), list.Index); err != nil || n != 1 {
			t.Fatalf("emptied %d, %v, want n 1", n, err)
		}
		nodetest.Eventually(t, "an emptied trash is collected", func() error {
			if a, b := chunks(t, m.Node(0)), chunks(t, m.Node(1)); a+b != 0 {
				return fmt.Errorf("%d and %d chunks are left", a, b)
			}
			return nil
		})
	})
}
