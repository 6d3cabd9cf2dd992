package cluster

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"malla/cluster/state"
)

// A node whose data disk is not mounted finds an empty directory and creates a new mesh there. It
// has the same secret and address as before, so the other nodes find it. Such an accidental mesh
// must stop before users and new nodes mistake it for the real one.

// checkAccidentalMesh returns an error if this node's mesh was created by accident: it has no
// accounts, and another mesh with a leader is larger or was there first. Nodes visible for less
// than seen are ignored, since they may be new members whose records have not arrived yet.
func (b *memberCheck) checkAccidentalMesh(ctx context.Context, seen time.Duration) error {
	for range b.cfg.State.View().Users() {
		return nil
	}
	if b.Ready() != nil {
		return nil
	}
	var others []peer
	_, strangers := b.meshPeers()
	for _, p := range strangers {
		if time.Since(p.since) >= seen {
			others = append(others, p)
		}
	}
	own := len(b.raft.roles())
	first := own == 1 && len(others) == 1 && others[0].meta.epoch < b.gossip.localMeta().epoch
	if len(others) <= own && !first || !b.hasLeader(ctx, others[0].meta.id) {
		return nil
	}
	return fmt.Errorf(
		"this node created a new mesh because it found no data in %s, but node %s has the same secret and is in another mesh. If the data disk is not mounted, mount it and start again; to join that mesh, start with an empty data directory and --join %s",
		filepath.Dir(b.cfg.Dir), others[0].meta.name, others[0].gossip)
}

// checkAcceptsJoins rejects joining nodes while this mesh may be accidental. They then ask another
// node.
func (b *memberCheck) checkAcceptsJoins(ctx context.Context) error {
	if err := b.checkAccidentalMesh(ctx, 0); err != nil {
		return state.Errorf(state.Busy, "node %s is not in the same mesh as the other nodes", b.cfg.Name)
	}
	return nil
}
