package library

import (
	"iter"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// Sections returns the names of the library's sections that have content for the user. It looks for the first entry of each, in
// the scope that the user's lists have by default.
func (u User) Sections() []string {
	whose := u.DefaultScope()
	videos := u.Videos(whose)
	hasMedia := func(q Query) bool {
		q.Whose, q.Limit, q.NoTotal = whose, 1, true
		page, _ := u.Media(q) // the queries are valid
		return len(page.Items) > 0
	}
	hasAlbums := func(q Query) bool {
		q.Whose, q.Limit = whose, 1
		albums, _, _ := u.Albums(q)
		return len(albums) > 0
	}
	hasArtists := func() bool {
		artists, _, _ := u.Artists(Query{Whose: whose, Audiobook: new(false), Limit: 1})
		return len(artists) > 0
	}
	hasSongs := hasMedia(Query{Kind: "audio", Audiobook: new(false)})

	names := []string{}
	add := func(name string, hasContent bool) {
		if hasContent {
			names = append(names, name)
		}
	}
	add("films", videos.Has(naming.Film))
	add("series", videos.Has(catalog.Series))
	add("own", videos.Has(naming.HomeVideo))
	add("later", hasAny(u.readable(u.savedForLater())))
	add("albums", hasSongs && hasAlbums(Query{Audiobook: new(false)}))
	add("artists", hasSongs && hasArtists())
	add("songs", hasSongs)
	add("books", hasAlbums(Query{Audiobook: new(true)}))
	add("playlists", hasAny(u.Playlists()))
	add("favourites", hasMedia(Query{Rules: state.Rules{Favourite: true}}))
	add("history", hasAny(u.readable(u.history())))
	add("folders", hasMedia(Query{}) || u.hasFolders())
	return names
}

// hasFolders reports whether the top folder lists something besides media items.
func (u User) hasFolders() bool {
	v := u.View()
	hasFiles := hasAny(v.SidecarsIn(u.ID, state.Root)) || hasAny(v.ItemsIn(u.ID, state.Root)) // a ladder is not among the media
	return hasAny(v.FoldersIn(u.ID, state.Root)) || hasFiles || len(v.LibrariesSharedWith(u.ID)) > 0
}

func hasAny[T any](things iter.Seq[T]) bool {
	for range things {
		return true
	}
	return false
}
