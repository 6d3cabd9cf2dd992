package organizer

import (
	"context"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/library"
	"malla/node/pipeline"
)

// PlaceItems gives a path to the items that have none, because they were uploaded without a folder or
// before folders existed. Unless an item brings a valid path, one is built from its tags.
func (o *Organizer) PlaceItems(ctx context.Context) {
	for ctx.Err() == nil {
		view := o.cfg.State.View()
		if view.Level() < state.PlaceLevel {
			return
		}
		owners := map[state.UserID]*state.PlaceFiles{}
		n := 0
		for m := range view.Unplaced() {
			if n++; n > batchSize {
				break
			}
			cmd := owners[m.Owner]
			if cmd == nil {
				cmd = &state.PlaceFiles{Owner: m.Owner, Shelve: true}
				owners[m.Owner] = cmd
			}
			where := library.PathOf(m.Path)
			if where == "" || state.CheckPath(where) != nil {
				where = library.DefaultPath(m)
			}
			cmd.Files = append(cmd.Files, state.Placement{ID: m.ID, Path: where})
		}
		for _, cmd := range owners {
			if err := pipeline.Commit(ctx, o.cfg.Proposer, *cmd); err != nil {
				o.cfg.Logger.Info("cannot assign paths to items; will retry", "items", len(cmd.Files), "err", err)
				return
			}
		}
		if n <= batchSize {
			return
		}
		retry.Sleep(ctx, placePause)
	}
}

// placePause is the pause between two entries, which lets other commands through.
const placePause = 50 * time.Millisecond
