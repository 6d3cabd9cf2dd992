package organizer

import (
	"cmp"
	"context"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/pipeline"
)

// noteItems queues the items whose album, film or series may have changed, and the groups that they may have left.
func (s *sorter) noteItems(v *state.View, items []*state.Media, gone []state.Departure) {
	now := catalog.Of(v)
	before := cmp.Or(s.last, now)
	s.last = now
	for _, m := range items {
		s.items.Add(m.ID)
	}
	for _, left := range gone {
		if left.Album.Album != "" {
			s.groups.Add(catalog.Group{Kind: state.AlbumWork, Key: left.Album.String()})
		}
	}
	for g := range now.GroupsAround(videosOf(before, now, items, gone)) {
		s.groups.Add(g)
	}
}

// videosOf returns the videos among the results of [catalog.Affected], as they are in two catalogs.
func videosOf(before, now *catalog.Catalog, items []*state.Media, gone []state.Departure) (all []*catalog.Video) {
	for _, m := range items {
		if m.Content.Kind == "video" {
			all = append(all, before.Video(m.ID), now.Video(m.ID))
		}
	}
	for _, left := range gone {
		all = append(all, before.Video(left.File), now.Video(left.File))
	}
	return all
}

// record lists the queued items under their works, and adds the songs that the owner has put into shared albums to
// their links and grants. What is unsettled stays in the queues.
func (s *sorter) record(ctx context.Context, v *state.View, changing unsettled) error {
	var changes []state.UpdateCatalog
	var alone []state.MediaID
	for id := range s.items.Due(time.Now()) {
		m := v.Item(id)
		if changing.items[id] {
			continue
		}
		if m == nil {
			s.items.Done(id)
		} else if g := catalog.GroupOf(v, m); g.Key != "" {
			s.groups.Add(g)
			s.items.Done(id)
		} else {
			changes, alone = append(changes, withBasis(v, state.UpdateCatalog{Owner: m.Owner}, m)), append(alone, id)
		}
	}
	var additions []state.ShareSongs
	var groups []catalog.Group
	shared := sharedAlbums{view: v}
	for g := range s.groups.Due(time.Now()) {
		if changing.groups[g] {
			continue
		}
		change, _ := g.Record(v)
		if g.Kind == state.AlbumWork {
			songs := g.Items(v)
			change, additions = withBasis(v, change, songs...), append(additions, shared.additions(g.Key, songs)...)
		}
		changes, groups = append(changes, change), append(groups, g)
	}
	// The additions come first: once a song has its basis, it no longer counts as just put there.
	if err := pipeline.Commit(ctx, s.cfg.Proposer, additions...); err != nil {
		return err
	}
	if err := pipeline.Commit(ctx, s.cfg.Proposer, catalog.Batches(changes)...); err != nil {
		return err
	}
	for _, id := range alone {
		s.items.Done(id)
	}
	for _, g := range groups {
		s.groups.Done(g)
	}
	for _, change := range changes {
		for _, w := range change.Works {
			if old, ok := v.Work(w.Ref()); ok && old.Key != w.Key { // those that had merged into it may have stayed behind
				s.groups.Add(catalog.Group{Kind: old.Kind, Key: old.Key})
			}
		}
	}
	return nil
}

// isUnplaced reports whether a song waits for its folder, and so for the tags that tell its edition.
func isUnplaced(v *state.View, m *state.Media) bool { return v.ParentOf(m).Folder == "" }

// withBasis extends a change, so that it marks the songs among items as examined.
func withBasis(v *state.View, change state.UpdateCatalog, items ...*state.Media) state.UpdateCatalog {
	at := make(map[state.MediaID]int, len(change.Items))
	for i, one := range change.Items {
		at[one.ID] = i
	}
	for _, m := range items {
		if m.Content.Kind != "audio" || v.MainVersion(m) != m || isUnplaced(v, m) {
			continue
		}
		basis := v.BasisOf(m)
		if i, ok := at[m.ID]; ok {
			change.Items[i].Listing.Basis = basis
		} else if now := m.Listing; now.Basis != basis {
			now.Basis = basis
			change.Items = append(change.Items, state.ListedItem{ID: m.ID, Was: m.Listing, Listing: now})
		}
	}
	return change
}
