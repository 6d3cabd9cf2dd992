package cluster

import (
	"context"
	"time"

	"golang.org/x/time/rate"

	"malla/cluster/state"
)

// targetLevel returns the format level that the mesh should use: the highest that all nodes
// support, unless the upgrade is on hold. Config.Hold is ignored in a mesh without an
// administrator, which is new and has no version to roll back to.
func (s *localNode) targetLevel(view *state.View) int {
	if view.LevelHeld() || s.cfg.Hold && view.HasAdmin() {
		return view.Level()
	}
	level := view.CommonLevel()
	if level > view.Level() {
		for _, n := range view.Nodes() {
			if n.ConvertOnly && s.isAlive(n.ID) { // one that is off must be upgraded before it returns
				level = min(level, n.Level)
			}
		}
	}
	return level
}

// LevelCommitted returns an error while a new mesh has not yet committed its format level. Anything
// uploaded before then would lack data that only newer levels store, such as file paths.
func (s *localNode) LevelCommitted() error {
	view := s.cfg.State.View()
	if view.Level() >= s.targetLevel(view) {
		return nil
	}
	for range view.Users() {
		return nil // not a new mesh, but an upgrade
	}
	return state.Errorf(state.NoLeader, "the nodes of this new mesh are agreeing on their version")
}

// raiseLevel runs on the leader and raises the format level to the highest that all nodes support.
// This completes an upgrade.
func (m *membership) raiseLevel(ctx context.Context) {
	noise := rate.Sometimes{First: 1, Interval: time.Minute}
	for {
		view := m.cfg.State.View()
		var recorded <-chan struct{} // a new node's record follows right after its configuration change
		if to := m.targetLevel(view); to > view.Level() && m.allRecorded(view) {
			_, err := m.Propose(ctx, state.RaiseLevel{To: to})
			if err == nil {
				m.log.Info("all nodes are upgraded: the features of the new version are enabled", "level", to)
			} else if ctx.Err() == nil {
				noise.Do(func() { m.log.Warn("could not raise the format level yet", "level", to, "err", err) })
			}
		} else if to > view.Level() {
			recorded = view.Changed()
		}
		select {
		case <-recorded:
		case <-time.After(m.cfg.Timing.Join):
		case <-ctx.Done():
			return
		}
	}
}

// allRecorded reports whether every node in the Raft configuration has a record. A node without one
// could be running any version.
func (m *membership) allRecorded(view *state.View) bool {
	for id := range m.raft.roles() {
		if _, ok := view.Node(id); !ok {
			return false
		}
	}
	return true
}
