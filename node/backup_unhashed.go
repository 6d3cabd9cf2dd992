package node

import (
	"context"
	"slices"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// backupHashWait is how long a backup waits for the hashes of files that belong into it.
const backupHashWait = time.Minute

// unhashedWithCopies returns the files that have no hash yet, in the folders of which the mesh keeps copies.
func unhashedWithCopies(view *state.View) (all []*state.Media) {
	for s := range view.Sources() {
		if s.Copies > 0 {
			all = append(all, view.UnhashedFiles(s)...)
		}
	}
	return all
}

// wantHashes has the first files hashed that wait for that, and reports whether there are any.
func (n *Node) wantHashes(ctx context.Context, view *state.View, files []*state.Media) (some bool) {
	var cmd state.WantHashes
	count := 0
	for _, m := range files {
		if !view.GetsHash(m, n.peers.alive) {
			continue
		}
		if s, _ := view.Source(m.Source); !slices.Contains(s.Wanted, m.Content.Blob.Ref) {
			cmd.Refs = append(cmd.Refs, m.Content.Blob.Ref)
		}
		if count++; count == state.MaxWanted {
			break
		}
	}
	if len(cmd.Refs) > 0 {
		if _, err := n.cluster.Propose(ctx, cmd); err != nil {
			return false
		}
	}
	return count > 0
}

// awaitHashes has those files hashed first, and waits a while for that. The backup lists the rest as missing.
func (n *Node) awaitHashes(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, backupHashWait)
	defer cancel()
	for {
		view := n.state.View()
		if !n.wantHashes(ctx, view, unhashedWithCopies(view)) {
			return
		}
		if !retry.Sleep(ctx, time.Second) {
			return
		}
	}
}
