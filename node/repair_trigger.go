package node

import (
	"context"
	"time"
)

// watchReferences requests a repair round when the referenced or pinned blobs, the settings or the
// number of draining nodes change, so that missing copies are made soon. It does the same when a file is marked as
// lost: its data may have arrived while a node was searching for it.
func (n *Node) watchReferences(ctx context.Context) error {
	pause := time.NewTicker(5 * time.Second)
	defer pause.Stop()
	last, emptied := uint64(0), 0
	for {
		view := n.state.View()
		settings, _ := view.Settings()
		draining := 0
		for _, rec := range view.Nodes() {
			if !rec.DrainingAt.IsZero() {
				draining++
			}
		}
		if now := max(view.BlobsChanged(), view.LossesChanged(), view.PinnedChanged(), settings.Changed); now != last || draining != emptied {
			last, emptied = now, draining
			n.replica.RequestRepair()
		}
		if !waitFor(ctx, view.Changed()) || !waitFor(ctx, pause.C) { // changes come in bursts
			return ctx.Err()
		}
	}
}

func waitFor[T any](ctx context.Context, c <-chan T) bool {
	select {
	case <-c:
		return true
	case <-ctx.Done():
		return false
	}
}
