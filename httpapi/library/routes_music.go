package library

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

func (s *Server) musicRoutes() endpoint.Group {
	return endpoint.Group{Name: "Music", Routes: []endpoint.Route{
		{
			Method: "PUT",
			Path:   "/albums/:id/taste",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.rateAlbum),
			Doc: doc{
				ID:    "setAlbumTaste",
				Text:  "Mark an album as a favourite, or rate it",
				Takes: api.TasteChange{Favourite: new(true)},
				Gives: api.Taste{},
			},
		},
		{
			Method: "PUT",
			Path:   "/artists/:id/taste",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.rateAlbum),
			Doc: doc{
				ID:    "setArtistTaste",
				Text:  "Mark an artist as a favourite, or rate them",
				Takes: api.TasteChange{Favourite: new(true)},
				Gives: api.Taste{},
			},
		},
		{
			Method: "GET",
			Path:   "/home",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.showHome),
			Doc: doc{
				ID:   "getHome",
				Text: "Get the shelves of the home page",
				More: "Each has a `name` and its `cards`: `continue` (started, and next episodes), " +
					"`later`, `new` (added this week; if nothing was, `recent`), `played` (albums you play), " +
					"`films`, `series` and `albums` (the newest of each), `forgotten` (albums you have not played for a " +
					"while) and `shared`. Empty shelves are left out.",
				Gives: api.Home{},
			},
		},
		{
			Method: "GET",
			Path:   "/sections",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listSections),
			Doc: doc{
				ID:   "listSections",
				Text: "List the sections of the library that have content",
				More: "They are `films`, `series`, `own` (home videos), `later`, `albums`, `artists`, `songs`, `books`, `playlists`, " +
					"`favourites`, `history` and `folders`. The page leaves the others out of its navigation.",
				Gives: api.SectionList{},
			},
		},
		{
			Method: "GET",
			Path:   "/search",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.search),
			Doc: doc{
				ID:   "search",
				Text: "Search everything",
				More: "The shelf `best` has the best match. `artists`, `series`, `films`, `albums`, `books`, `playlists`, " +
					"`songs`, `episodes` and `videos` have up to 18 results each, and their `total`.",
				With:  with{openapi.Query("q", "Words", "")},
				Gives: api.Home{},
			},
		},
		{
			Method: "GET",
			Path:   "/search/text",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.searchTexts),
			Doc: doc{
				ID:   "searchText",
				Text: "Search lyrics and subtitles",
				More: "Each request returns after about a second. Continue with `next`, even if there are no matches yet.",
				With: with{
					openapi.Query("q", "A phrase of at least three letters", ""),
					endpoint.CursorParam,
				},
				Gives: api.QuoteList{},
			},
		},
		{
			Method: "GET",
			Path:   "/albums",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listAlbums),
			Doc: doc{
				ID:   "listAlbums",
				Text: "List albums",
				More: "Each has `id`, `title`, `artist`, `year` and `count`.",
				With: with{
					wordsParam,
					openapi.Query("artist", "Only albums of the artist with this id", ""),
					openapi.Query("sort", "`artist` (default), `name` or `-created`. "+
						"`-plays`, `-played`, `-rating` and `-favourite` list only albums "+
						"that have such a value", []string{"artist", "name", "-created", "-plays", "-played", "-rating", "-favourite"}),
					letterParam,
					audiobookParam,
					favouriteParam,
					genreParam,
					whoseParam,
					endpoint.LimitParam,
					offsetParam,
					endpoint.CursorParam,
				},
				Gives: api.AlbumList{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/series/:id",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.editSeries),
			Doc: doc{
				ID:   "editSeries",
				Text: "Set the age rating of later episodes",
				More: "It replaces that of `tvshow.nfo` for episodes that are added to the folder of the series. " +
					"Edit the present ones with `PATCH /media`.",
				Takes: api.SeriesChange{AgeRating: new("12")},
				Gives: api.Series{},
			},
		},
		{
			Method: "PUT",
			Path:   "/series/:id/taste",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.rateSeries),
			Doc: doc{
				ID:    "setSeriesTaste",
				Text:  "Mark a series as a favourite, or rate it",
				Takes: api.TasteChange{Favourite: new(true)},
				Gives: api.Taste{},
			},
		},
		{
			Method: "GET",
			Path:   "/series",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listSeries),
			Doc: doc{
				ID:   "listSeries",
				Text: "List series",
				More: "`next` of a series is your next episode to watch.",
				With: with{
					openapi.Query("series", "Only the series with this id", ""),
					letterParam,
					wordsParam,
					openapi.Query("sort", "`name` (default), or `-created`: the latest episode first", []string{"name", "-created"}),
					favouriteParam,
					whoseParam,
					endpoint.LimitParam,
					offsetParam,
					endpoint.CursorParam,
				},
				Gives: api.SeriesList{},
			},
		},
		{
			Method: "GET",
			Path:   "/artists",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listArtists),
			Doc: doc{
				ID:   "listArtists",
				Text: "List artists",
				More: "Each has `id`, `name`, `albums` and `songs`.",
				With: with{
					wordsParam,
					letterParam,
					audiobookParam,
					favouriteParam,
					whoseParam,
					endpoint.LimitParam,
					offsetParam,
					endpoint.CursorParam,
				},
				Gives: api.ArtistList{},
			},
		},
		{
			Method: "GET",
			Path:   "/genres",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listGenres),
			Doc: doc{
				ID:   "listGenres",
				Text: "List genres",
				More: "Each has `name` and `count`.",
				With: with{
					whoseParam,
					openapi.Query("kind", "Only genres of `audio`, of `video`, or of a `film`", []string{"audio", "video", "film"}),
				},
				Gives: api.GenreList{},
			},
		},
		{
			Method: "GET",
			Path:   "/playlists",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listPlaylists),
			Doc: doc{
				ID:    "listPlaylists",
				Text:  "List playlists",
				Gives: api.PlaylistList{},
			},
		},
		{
			Method: "POST",
			Path:   "/playlists",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.addPlaylist),
			Doc: doc{
				ID:   "addPlaylist",
				Text: "Create a playlist",
				More: "`media` is a list of names, paths or ids. With `rules` instead, you get a smart playlist that " +
					"selects its songs each time you open it. You can also send a playlist file (M3U, PLS, XSPF, WPL or " +
					"ASX) as `audio/x-mpegurl`. `missing` lists the songs that were not found or are ambiguous.",
				With: with{openapi.Query("name", "Name for a playlist that is imported from a file", "")},
				Takes: []openapi.Body{
					{Kind: "application/json", Value: api.NewPlaylist{Name: "For the road", Media: []string{"song.mp3"}}},
					{Kind: "audio/x-mpegurl", Value: "song.mp3\n"},
				},
				Gives: api.Playlist{},
			},
		},
		{
			Method: "GET",
			Path:   "/playlists/:id",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.showPlaylist),
			Doc: doc{
				ID:    "getPlaylist",
				Text:  "Get a playlist with its entries",
				More:  "Each entry has an `id` and an `item`.",
				Gives: api.Playlist{},
			},
		},
		{
			Method: "GET",
			Path:   "/playlists/:id/m3u",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.exportPlaylist),
			Doc: doc{
				ID:    "exportPlaylist",
				Text:  "Export a playlist as M3U",
				Gives: openapi.Body{Kind: "audio/x-mpegurl", Value: ""},
			},
		},
		{
			Method: "PATCH",
			Path:   "/playlists/:id",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.changePlaylist),
			Doc: doc{
				ID:   "changePlaylist",
				Text: "Change a playlist",
				More: "`add` takes names, paths or ids of files; `move` and `remove` take entry ids. " +
					"Added and moved entries go `after` an entry, or `first`. `media` replaces all entries.",
				Takes: api.PlaylistChange{Name: new("For the way back"), Add: []string{"song.mp3"}, After: "first"},
				Gives: api.Playlist{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/playlists/:id",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.removePlaylist),
			Doc: doc{
				ID:   "removePlaylist",
				Text: "Delete a playlist",
				More: "The files are not deleted.",
			},
		},
	}}
}
