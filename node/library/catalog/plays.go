package catalog

import "malla/cluster/state"

// PlaysByAlbum returns the sum of a user's plays for each album of which they have played a song, whether or not they may
// still read it. Songs in the given libraries are looked up in the index, which is several times faster than reading them.
func PlaysByAlbum(v *state.View, user state.UserID, owners []state.UserID) map[state.AlbumKey]*state.Rating {
	all, known := map[state.AlbumKey]*state.Rating{}, map[ownedDoc]*state.Rating{}
	sumOf := func(k state.AlbumKey) *state.Rating {
		if all[k] == nil {
			all[k] = &state.Rating{}
		}
		return all[k]
	}
	x := lock(v)
	defer x.mu.Unlock()
	for played := range v.Ratings(user) {
		if played.Plays == 0 {
			continue
		}
		if a, ok := x.albumOf(owners, played.Of); ok {
			if known[a] == nil {
				known[a] = sumOf(x.library(a.owner).album(a.owner, a.doc))
			}
			known[a].AddPlays(*played)
		} else if m := v.Item(state.MediaID(played.Of)); m != nil && m.Content.Kind == "audio" {
			sumOf(m.StoredAlbumKey()).AddPlays(*played)
		}
	}
	return all
}

// albumOf returns the album of a song that is in one of the libraries and is not a conversion.
func (x *index) albumOf(owners []state.UserID, song string) (ownedDoc, bool) {
	for _, owner := range owners {
		l := x.library(owner)
		if doc := l.lookUp(song); l.kinds[doc] == SongDoc || l.kinds[doc] == ChapterDoc {
			return ownedDoc{owner, l.docs[doc].parent}, true
		}
	}
	return ownedDoc{}, false
}
