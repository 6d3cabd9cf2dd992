package organizer

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/pipeline"
)

// migrate brings what was stored below [state.CatalogLevel] into the catalog, as it is grouped now: before any tag is
// derived again. It does one thing at a time, and reports whether it has changed something. Then it must be called
// again with a newer view.
func (s *sorter) migrate(ctx context.Context, v *state.View) (again bool, err error) {
	if lists := listSharedSongs(v); len(lists) > 0 { // a node that lagged may add one at any time
		return true, pipeline.Commit(ctx, s.cfg.Proposer, lists...)
	}
	if s.migrated {
		return false, nil
	}
	var converted []state.Converted
	var changes []state.UpdateCatalog
	var ratings []state.RateSeries
	done := map[catalog.Group]bool{}
	for id := range s.items.Due(time.Now()) {
		m := v.Item(id)
		if m == nil {
			continue
		}
		if from := originalOf(v, m); from != "" {
			converted = append(converted, state.Converted{ID: m.ID, From: from})
		}
		if m.Listing.Work != 0 {
			continue
		}
		if g := catalog.GroupOf(v, m); g.Key != "" && !done[g] {
			some, works := g.Register(v)
			done[g], changes = true, append(changes, some...)
			if rating := ratingOfWholeSeries(v, g, works); rating != "" {
				ratings = append(ratings, state.RateSeries{Owner: m.Owner, Works: []state.WorkRef{works[0].Ref()}, AgeRating: rating})
			}
		}
	}
	if len(converted) > 0 && !s.converted {
		slices.SortFunc(converted, func(a, b state.Converted) int { return cmp.Compare(v.Item(a.ID).Created, v.Item(b.ID).Created) })
		for some := range slices.Chunk(converted, batchSize) {
			if err := pipeline.Commit(ctx, s.cfg.Proposer, state.SetOriginals{Items: some}); err != nil {
				return true, err
			}
		}
		s.converted = true
		return true, nil
	}
	if err := pipeline.Commit(ctx, s.cfg.Proposer, catalog.Batches(changes)...); err != nil {
		return true, err
	}
	if err := pipeline.Commit(ctx, s.cfg.Proposer, ratings...); err != nil {
		return true, err
	}
	s.migrated = true
	return len(changes) > 0, nil
}

// listSharedSongs returns the commands that give each link and grant of an album the list of the songs that it shows,
// and of those in the trash that it would show.
func listSharedSongs(v *state.View) (all []state.ShareSongs) {
	for u := range v.Users() {
		for _, share := range albumSharesOf(v, u.ID) {
			if share.Album != nil {
				continue
			}
			var songs []*state.Media
			k, ok := v.SharedAlbumKey(share.Grant)
			if ok {
				songs = catalog.Group{Kind: state.AlbumWork, Key: k.String()}.Items(v)
				for x := range v.TrashOf(u.ID) {
					if x.Media.Content.Kind == "audio" && !x.Media.HasCueTracks() && x.Media.AlbumKey() == k {
						songs = append(songs, &x.Media)
					}
				}
			}
			if ok && len(songs) == 0 {
				songs = formerSongs(v, k, share.created)
			}
			add := share.add(state.SharedAlbum{Since: v.Index()})
			for _, m := range songs {
				add.Add.Songs = append(add.Add.Songs, v.SharedSongOf(m))
			}
			if len(songs) > 0 {
				add.Add.Title = songs[0].Song().Album
				if now := songs[0].AlbumKey(); now.Album != "" {
					add.Album = v.AlbumID(now)
				}
			}
			all = append(all, add)
		}
	}
	return all
}

// formerSongs returns the songs that an empty share showed before derived tags gave them another key. That is certain if
// their own tags have its key, they existed when it was made, and they still form one album. A later edition does not count:
// it may be what is left after the shared one was deleted.
func formerSongs(v *state.View, k state.AlbumKey, shared time.Time) (songs []*state.Media) {
	for m := range v.MediaOf(k.Owner) {
		if m.Content.Kind != "audio" || m.Guessed == "" || m.Guest || m.CreatedAt.After(shared) {
			continue
		}
		if ownAlbumKey(m) != k {
			continue
		}
		if m.Guessed.Get(state.EditionTag) != "" || len(songs) > 0 && m.StoredAlbumKey() != songs[0].StoredAlbumKey() {
			return nil
		}
		songs = append(songs, m)
	}
	return songs
}

// originalOf returns what should become the [state.Derived.Original] of an item, or "". A song stays on its own album if
// the owner has retagged it or its input, because that album may be shared or a favourite.
func originalOf(v *state.View, m *state.Media) state.MediaID {
	id := inputOf(v, m)
	if id == "" || m.Content.Kind != "audio" {
		return id
	}
	input, own := v.Item(id), ownAlbumKey(m)
	if other := ownAlbumKey(input); input.Content.Kind == "audio" && own.Album != "" && other.Album != "" && own != other && own != input.AlbumKey() {
		return ""
	}
	return id
}

// ownAlbumKey returns the album of a song without its derived tags.
func ownAlbumKey(m *state.Media) state.AlbumKey {
	return (&state.Media{Owner: m.Owner, Content: m.Content, Edited: m.Edited}).AlbumKey()
}

// inputOf returns the item that an item without [state.Derived.Original] was converted from, or "". If the job is
// forgotten, the name and the length must leave no doubt.
func inputOf(v *state.View, m *state.Media) (found state.MediaID) {
	if m.From == "" || m.Original != "" || m.Guest {
		return ""
	}
	if j, ok := v.Job(m.From); ok {
		if input := v.Item(j.Input.Media); input != nil && input.Owner == m.Owner && input.ID != m.ID {
			return input.ID
		}
		return ""
	}
	i := strings.LastIndex(m.Name, "_converted")
	if i <= 0 {
		return ""
	}
	stem := m.Name[:i]
	for other := range v.MediaAfter(m.Owner, stem) {
		if !strings.HasPrefix(other.Name, stem) {
			break
		}
		isInput := strings.TrimSuffix(other.Name, path.Ext(other.Name)) == stem && other.Created < m.Created &&
			other.Content.Kind == m.Content.Kind && state.SameLength(other.Content.Duration, m.Content.Duration)
		if isInput && found != "" {
			return ""
		} else if isInput {
			found = other.ID
		}
	}
	return found
}

// ratingOfWholeSeries returns the age rating that the owner gave a series before it had a record, or "". That edit has
// changed all episodes that there were, and no later one. It may have meant only those, so it never lowers an age.
func ratingOfWholeSeries(v *state.View, g catalog.Group, works []state.Work) string {
	if g.Kind != state.SeriesWork || len(works) == 0 {
		return ""
	}
	if _, recorded := v.Work(works[0].Ref()); recorded {
		return ""
	}
	episodes := slices.DeleteFunc(g.Items(v), func(m *state.Media) bool { return m.From != "" })
	slices.SortFunc(episodes, func(a, b *state.Media) int { return cmp.Compare(a.Created, b.Created) })
	if len(episodes) == 0 {
		return ""
	}
	rating := episodes[0].Edited.Get(state.AgeRatingTag)
	if len(episodes) > 1 && episodes[1].Edited.Get(state.AgeRatingTag) != rating {
		return ""
	}
	return rating
}
