package webhooks

import (
	"context"
	"slices"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/pipeline"
)

const watchEvery = 500 * time.Millisecond

// watchNodes turns nodes that go down and come back into events, until ctx ends.
func (s sender) watchNodes(ctx context.Context) {
	var missing map[state.NodeID]time.Time // since when this leader has missed a node
	for range retry.Ticks(ctx, watchEvery) {
		v, before := s.State.View(), missing
		if missing = nil; !followsNodes(v) {
			continue
		}
		note := state.NoteNodes{At: s.Now().UTC()}
		missing = map[state.NodeID]time.Time{}
		for id, alive := range s.Alive() {
			if alive {
				note.Up = append(note.Up, id)
				continue
			}
			if missing[id] = before[id]; missing[id].IsZero() {
				missing[id] = time.Now()
			}
			if time.Since(missing[id]) >= s.Grace {
				note.Down = append(note.Down, id)
			}
		}
		if !v.NeedsNote(note) {
			continue
		}
		if err := pipeline.Commit(ctx, s.Proposer, note); err != nil && ctx.Err() == nil {
			s.Logger.Info("cannot queue the events of nodes for webhooks; will retry", "err", err)
		}
	}
}

func followsNodes(v *state.View) bool {
	for w := range v.AllWebhooks() {
		if slices.ContainsFunc(w.Events, state.EventType.ForAdmins) {
			return true
		}
	}
	return false
}
