package library

import (
	"cmp"
	"errors"
	"slices"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// register gives the album, film or series of an item a record, so that its id lasts. It returns its works, or none if the
// mesh's format level has no such records.
func (u User) register(m *state.Media) (works []state.Work, err error) {
	const attempts = 3 // the leader may be doing the same
	if u.View().Level() < state.CatalogLevel {
		return nil, nil
	}
	for range attempts {
		var changes []state.UpdateCatalog
		if m = u.View().Item(m.ID); m == nil {
			return nil, errNoFile()
		}
		changes, works = catalog.GroupOf(u.View(), m).Register(u.View())
		for _, change := range changes {
			if _, err = u.Propose(change); err != nil {
				break
			}
		}
		if len(changes) == 0 {
			return works, nil
		}
		if !errors.Is(err, state.ErrStale) {
			return works, err
		}
		if err := u.Renew(); err != nil {
			return nil, err
		}
	}
	return nil, state.Errorf(state.Busy, "these files are still being sorted: try again in a moment")
}

// registerAll is like register for those of some items that the leader has not recorded yet.
func (u User) registerAll(items []state.MediaID) error {
	done := map[catalog.Group]bool{}
	for _, id := range items {
		m := u.View().Item(id)
		if m == nil || m.Listing.Work != 0 {
			continue
		}
		if g := catalog.GroupOf(u.View(), m); g.Key != "" && !done[g] {
			done[g] = true
			if _, err := u.register(m); err != nil {
				return err
			}
		}
	}
	return nil
}

// albumToShare returns the id and the songs for a link or grant of one of the user's albums.
func (u User) albumToShare(id string) (string, *state.SharedAlbum, error) {
	k, err := u.AlbumKey(id)
	if err != nil {
		return "", nil, err
	}
	v := u.View()
	a, ok := v.Album(k)
	if !ok || k.Owner != u.ID || k.Album == "" {
		return "", nil, state.Errorf(state.NotFound, "there is no such album in your library")
	}
	if v.Level() < state.CatalogLevel {
		return a.ID, nil, nil
	}
	shared := &state.SharedAlbum{Title: a.Title}
	for _, m := range songsThatStay(v, k, u.Now().Year()+1) {
		shared.Songs = append(shared.Songs, v.SharedSongOf(m))
	}
	_, err = u.register(a.Cover)
	return a.ID, shared, err
}

// songsThatStay returns the songs of an album, without new ones that will turn out to be another edition.
func songsThatStay(v *state.View, k state.AlbumKey, next int) []*state.Media {
	songs := catalog.Group{Kind: state.AlbumWork, Key: k.String()}.Items(v)
	edition, done := map[state.MediaID]string{}, map[state.FolderID]bool{"": true}
	for _, m := range songs {
		if m.Listing.Basis != 0 || done[m.Folder] {
			continue
		}
		done[m.Folder] = true
		for _, derived := range DeriveFolderTags(v, k.Owner, WholeFolder(v, k.Owner, v.PathOfFolder(m.Folder)), next) {
			edition[derived.ID] = derived.Tags.Get(state.EditionTag)
		}
	}
	editionOf := func(m *state.Media) string {
		if name, changes := edition[m.ID]; changes {
			return name
		}
		return m.Guessed.Get(state.EditionTag)
	}
	first := editionOf(slices.MinFunc(songs, func(a, b *state.Media) int { return cmp.Compare(a.Created, b.Created) }))
	return slices.DeleteFunc(songs, func(m *state.Media) bool { return editionOf(m) != first })
}

// refOfGrant returns the id under which the album of a new grant is already shared with its user, or else the grant's own.
// They differ after albums have merged.
func (u User) refOfGrant(g *state.Grant) string {
	v := u.View()
	album := v.MergedInto(state.RefOfWork(g.Ref))
	for old := range v.GrantsOf(u.ID) {
		if old.Album != nil && old.To == g.To && v.MergedInto(state.RefOfWork(old.Ref)) == album {
			return old.Ref
		}
	}
	return g.Ref
}

// SharedRef returns the current id of what a grant or link is for.
func SharedRef(v *state.View, g *state.Grant) string {
	if k, ok := v.SharedAlbumKey(g); ok {
		return v.AlbumID(k)
	}
	return g.Ref
}

// SharedAlbumTitle returns the title of the album that a grant or link is for.
func (u User) SharedAlbumTitle(g *state.Grant) string {
	if k, ok := u.View().SharedAlbumKey(g); ok {
		for m := range u.View().GrantedItems(g) {
			if m.StoredAlbumKey() == k {
				return m.Song().Album
			}
		}
	}
	if g.Album != nil {
		return g.Album.Title
	}
	return ""
}

// LeftOut returns the songs of a shared album that its grant or link does not include, because the owner has not put them
// there: malla has moved them to that album.
func LeftOut(v *state.View, g *state.Grant) (songs []*state.Media) {
	k, ok := v.SharedAlbumKey(g)
	if !ok || g.Album == nil {
		return nil
	}
	for m := range v.Songs(k) {
		if !m.Guest && m.Listing.Basis != 0 && !g.Album.Lists(m) {
			songs = append(songs, m)
		}
	}
	return songs
}

// LeftOutPaths returns the paths of the songs that are [LeftOut], or their names if they have none. Titles would not
// tell a private recording from the published one.
func LeftOutPaths(v *state.View, g *state.Grant) (paths []string) {
	for _, m := range LeftOut(v, g) {
		paths = append(paths, cmp.Or(v.PathOf(m), m.Name))
	}
	return paths
}

// CompleteLink adds the songs that one of the user's links leaves out.
func (u User) CompleteLink(link *state.Share) error {
	add := state.ShareSongs{Owner: u.ID, Link: link.ID, Ref: link.Ref}
	for _, m := range LeftOut(u.View(), link.AsGrant()) {
		add.Add.Songs = append(add.Add.Songs, u.View().SharedSongOf(m))
	}
	if len(add.Add.Songs) == 0 {
		return nil
	}
	for _, s := range link.Album.Songs {
		if s.AmongPrivate {
			s.AmongPrivate = false
			add.Add.Songs = append(add.Add.Songs, s)
		}
	}
	_, err := u.Propose(add)
	return err
}
