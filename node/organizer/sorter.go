package organizer

import (
	"context"
	"errors"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/pipeline"
)

// A sorter derives tags from folders, and records the albums, films and series that result. It does both in one stage,
// because an item must not be recorded, nor shared, under tags that are about to change.
type sorter struct {
	*Organizer
	folders pipeline.Queue[place]         // whose tags may have changed
	scopes  map[place]scope               // of these folders
	items   pipeline.Queue[state.MediaID] // whose album, film or series may have changed
	groups  pipeline.Queue[catalog.Group] // that may have lost items
	last    *catalog.Catalog              // of the previous step

	converted, migrated bool // see [sorter.migrate]
}

// A place is a folder in a user's library.
type place struct {
	owner  state.UserID
	folder state.FolderID
}

func (o *Organizer) newSorter() pipeline.Stage {
	return &sorter{Organizer: o, scopes: map[place]scope{}}
}

func (s *sorter) Step(ctx context.Context, v *state.View, changes state.Changes) time.Duration {
	items, gone := catalog.Affected(v, changes)
	s.noteFolders(v, changes, items)
	records := v.Level() >= state.CatalogLevel
	if records {
		s.noteItems(v, items, gone)
		if again, err := s.migrate(ctx, v); err != nil && !errors.Is(err, state.ErrStale) {
			s.cfg.Logger.Info("cannot add files to the catalog; will retry", "err", err)
			return commitBackoff.Max
		} else if again {
			return 0
		}
	}
	unsettled, err := s.deriveTags(ctx, v)
	if err != nil {
		s.cfg.Logger.Info("cannot save tags derived from folders; will retry", "err", err)
		return commitBackoff.First
	}
	if !records {
		return pipeline.Idle
	}
	if catalog.Of(v).Version() > v.Index() {
		return 0 // the records would mix two states
	}
	if err := s.record(ctx, v, unsettled); errors.Is(err, state.ErrStale) {
		return shortPause
	} else if err != nil {
		s.cfg.Logger.Info("cannot update the catalog; will retry", "err", err)
		return commitBackoff.First
	}
	return pipeline.Idle // the new tags of unsettled items cause another step
}
