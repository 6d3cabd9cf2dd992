package httpapi

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

var letterParam = openapi.Query("letter", "Start at this letter, from `a` to `z`. The order must be by title or artist", "")

func fileRoutes() endpoint.Group {
	return endpoint.Group{Name: "Files", Routes: []endpoint.Route{
		{Method: "GET", Path: "/media", Right: auth.User, Scope: auth.AnyScope, Handle: handle((*call).listMedia),
			Doc: doc{ID: "listMedia", Text: "List files in the library", More: "`objects` has only the names.", With: with{
				params.words, openapi.Query("kind", "Only `audio` or only `video`", []string{"audio", "video"}),
				openapi.Query("sort", "`name`, `created`, `size`, `duration`, `title`, `artist` (songs only), `year` and `recorded` (with `shelf`), "+
					"`plays`, `played` (last played), `rating`, `favourite` (date added) or `random`. A leading `-` reverses the order", mediaSorts),
				params.whose, endpoint.LimitParam, params.offset, endpoint.CursorParam, openapi.Query("album", "Only songs of the album with this id, in album order. `none`: only files without an album", ""), openapi.Query("artist", "Only the songs of the artist with this id", ""),
				openapi.Query("playlist", "Only files in the playlist with this id, in playlist order", ""), openapi.Query("continue", "`true`: only files that you started and did not finish, and the next episodes of series, most recent first", false),
				openapi.Query("series", "Only the episodes of the series or season with this id, in their order", ""), openapi.Query("season", "With `series`: only this season. `0`: only specials", 0),
				openapi.Query("shelf", "Only videos of this kind, each once", []string{"film", "episode", "extra", "own"}),
				openapi.Query("unwatched", "With `shelf`, `true`: only videos that you have not watched to the end", false), letterParam,
				openapi.Query("film", "Only the versions and parts of the film with this id", ""),
				openapi.Query("versions", "`false`: each song and video once, without its conversions, other versions and later parts", true),
				openapi.Query("age_problem", "`true`: only videos whose age rating cannot be read. Their `problem` says why", false),
				openapi.Query("later", "`true`: only files that you saved for later and have not watched since", false), openapi.Query("history", "`true`: only files that you started or finished, most recent first", false),
				openapi.Repeated(openapi.Query("ref", "Only files with this name, file name, path, id or id prefix. Repeat it for several", "")),
				params.audiobook, params.favourite, params.genre, openapi.Query("lost", "`true`: only damaged files, parts of which are missing from all disks", false),
			}, Gives: api.MediaList{}}},
		{Method: "DELETE", Path: "/media/:ref", Right: auth.User, Scope: auth.All, Handle: handle((*call).deleteMedia),
			Doc: doc{ID: "deleteMedia", Text: "Delete a file", More: "It stays in the trash until `goes_at`.", Gives: api.Deleted{}}},
		{Method: "GET", Path: "/media/:ref/info", Right: auth.User, Scope: auth.Read | auth.Upload, Handle: handle((*call).mediaInfo),
			Doc: doc{ID: "getMedia", Text: "Get the details of a file", More: "`type` and `codecs` are for `canPlayType`.",
				With: with{openapi.Query("film", "If the file is gone, get another version instead. Send its `film_id`, or else its `id`", "")}, Gives: api.Media{}}},
		{Method: "GET", Path: "/media/:ref/description", Right: auth.User, Scope: auth.Read, Handle: handle((*call).describe),
			Doc: doc{ID: "getDescription", Text: "Get plot, genres, people and ratings", More: "From an `.nfo` file, or else from its tags.", With: with{openapi.Query("of", "Describe its `series`, `season`, `album` or `artist`", describable)}, Gives: api.Description{}}},
		{Method: "GET", Path: "/media/:ref/matches", Right: auth.User, Scope: auth.All, Handle: handle((*call).listMatches),
			Doc: doc{ID: "listMatches", Text: "Search TMDB for a film or an episode's series", Gives: api.MatchList{},
				More: "Needs the setting `tmdb_key`. The most likely matches come first. A page may repeat earlier matches.",
				With: with{
					openapi.Query("q", "Title, or title and year such as `Home (2008)`. The default is that of the file", ""),
					openapi.Query("page", "The `next_page` of the previous response. The default is 1", 0),
				}}},
		{Method: "PUT", Path: "/media/:ref/match", Right: auth.User, Scope: auth.All, Handle: handle((*call).chooseMatch),
			Doc: doc{ID: "chooseMatch", Text: "Choose the TMDB match of a film or an episode's series", More: "The description and images follow shortly. An empty `id` removes the match, and prevents automatic matching.", Takes: api.MatchChoice{ID: "949"}, Gives: api.MatchChoice{}}},
		{Method: "GET", Path: "/media/:ref/copies", Right: auth.User, Scope: auth.Read | auth.Upload, Handle: handle((*call).fileCopies),
			Doc: doc{ID: "getCopies", Text: "Check whether a file has enough copies", More: "Asks the nodes that should have it. With several zones, `zones` lists those that have it.", Gives: api.FileLocations{}}},
		{Method: "GET", Path: "/media/:ref/versions", Right: auth.User, Scope: auth.Read, Handle: handle((*call).listVersions),
			Doc: doc{ID: "listVersions", Text: "List the versions of a song or video", More: "The one that lists show comes first.", Gives: api.MediaList{}}},
		{Method: "PATCH", Path: "/media", Right: auth.User, Scope: auth.All, Handle: handle((*call).editMany),
			Doc: doc{ID: "editManyMedia", Text: "Edit the tags of several files", More: "`media` is a list of names, paths or ids. The response lists the files that exist.", Takes: api.MediaChanges{Media: []string{"song.mp3"}, Tags: map[string]*string{"album": new("One")}}, Gives: api.MediaList{}}},
		{Method: "PATCH", Path: "/media/:ref", Right: auth.User, Scope: auth.All, Handle: handle((*call).editMedia),
			Doc: doc{ID: "editMedia", Text: "Rename or move a file, or edit its tags", More: "`path` is its new location in your folders. A string replaces the file's tag, `\"\"` hides it, and `null` restores it. For a video, set `title`, `date`, `show` (its series), `season_number`, `episode_sort` and `video_kind` (`film`, `extra` or `own`). `guest`: `false` adds a received file to albums that others can see.", Takes: api.MediaChange{Name: "first song.mp3", Tags: map[string]*string{"title": new("First song"), "comment": nil}}, Gives: api.Media{}}},
		{Method: "PUT", Path: "/media/:ref/position", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).setPosition),
			Doc: doc{ID: "setPosition", Text: "Save the playback position", More: "`seconds` is where to resume. `seen` marks the file as finished or unfinished. `dismissed` removes it from Continue until you play it again.", Takes: api.Progressed{Seconds: new(1.5)}}},
		{Method: "GET", Path: "/preferences", Right: auth.User, Scope: auth.Read, Handle: handle((*call).showPreferences),
			Doc: doc{ID: "getPreferences", Text: "Get your preferred languages", Gives: api.Preferences{}}},
		{Method: "PATCH", Path: "/preferences", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).changePreferences),
			Doc: doc{ID: "setPreferences", Text: "Set your preferred languages", More: "`subtitle_mode` is `forced` (only subtitles for foreign lines), `foreign` (also if the audio is in another language), `always` or `never`.", Takes: api.PreferencesChange{AudioLanguage: new("es")}, Gives: api.Preferences{}}},
		{Method: "PUT", Path: "/media/:ref/taste", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).rateMedia),
			Doc: doc{ID: "setTaste", Text: "Mark a file as a favourite, or rate it", More: "`rating` is from 1 to 100; 0 removes it. `later` saves the file for later.", Takes: api.TasteChange{Favourite: new(true), Rating: new(80)}, Gives: api.Taste{}}},
		{Method: "POST", Path: "/media/:ref/plays", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).addPlay),
			Doc: doc{ID: "addPlay", Text: "Record a play", More: "`at` is when playback started. Repeats of a request count once, so you can safely retry until you get a response. `seconds` is how much you played: a song counts after half its length or four minutes, and a film at its credits. Without `seconds`, the play always counts.", Takes: api.NewPlay{Seconds: new(180.0)}, Gives: api.Taste{}}},
	}}
}

func folderRoutes() endpoint.Group {
	return endpoint.Group{Name: "Folders", Routes: []endpoint.Route{
		{Method: "GET", Path: "/folders/*path", Right: auth.User, Scope: auth.AnyScope, Handle: handle((*call).listFolder),
			Doc: doc{ID: "listFolder", Text: "List the contents of a folder", More: "`items` are media files, and `files` are all others, such as covers, subtitles and booklets. `GET /media/:ref` downloads both.", With: with{
				openapi.Query("tree", "`true`: `files` has all files in this folder and its subfolders, including media, 10,000 at a time", false),
				openapi.Query("versions", "With `tree`, `false`: leave out conversions and other versions of the files that are listed", true),
				openapi.Query("owner", "Name of another user who shares their whole library with you, to list their folders. In your top folder, `libraries` lists these users", ""),
				endpoint.LimitParam, endpoint.CursorParam,
			}, Gives: api.FolderList{}}},
		{Method: "POST", Path: "/folders/*path", Right: auth.User, Scope: auth.All, Handle: handle((*call).makeFolder),
			Doc: doc{ID: "makeFolder", Text: "Create a folder", More: "Also creates missing parent folders.", Gives: api.FolderChange{}}},
		{Method: "PATCH", Path: "/folders/*path", Right: auth.User, Scope: auth.All, Handle: handle((*call).moveFolder),
			Doc: doc{ID: "moveFolder", Text: "Move or rename a folder with its contents, or set its type", More: "`kind` overrides the detected type of the folder and its subfolders: `series`, `films`, `videos` (home videos), `album` or `audiobook`. An empty string restores automatic detection.", Takes: api.FolderChange{Path: "Films/Old"}, Gives: api.FolderChange{}}},
		{Method: "DELETE", Path: "/folders/*path", Right: auth.User, Scope: auth.All, Handle: handle((*call).removeFolder),
			Doc: doc{ID: "removeFolder", Text: "Delete a folder and its contents", More: "Its files stay in the trash for a while."}},
	}}
}

func musicRoutes() endpoint.Group {
	return endpoint.Group{Name: "Music", Routes: []endpoint.Route{
		{Method: "PUT", Path: "/albums/:id/taste", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).rateAlbum),
			Doc: doc{ID: "setAlbumTaste", Text: "Mark an album as a favourite, or rate it", Takes: api.TasteChange{Favourite: new(true)}, Gives: api.Taste{}}},
		{Method: "PUT", Path: "/artists/:id/taste", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).rateAlbum),
			Doc: doc{ID: "setArtistTaste", Text: "Mark an artist as a favourite, or rate them", Takes: api.TasteChange{Favourite: new(true)}, Gives: api.Taste{}}},
		{Method: "GET", Path: "/home", Right: auth.User, Scope: auth.Read, Handle: handle((*call).showHome),
			Doc: doc{ID: "getHome", Text: "Get the shelves of the home page", More: "Each has a `name` and its `cards`: `continue` (started, and next episodes), " +
				"`later`, `new` (added this week; if nothing was, `recent`), `played` (albums you play), " +
				"`films`, `series` and `albums` (the newest of each), `forgotten` (albums you have not played for a while) and `shared`. Empty shelves are left out.", Gives: api.Home{}}},
		{Method: "GET", Path: "/search", Right: auth.User, Scope: auth.Read, Handle: handle((*call).search),
			Doc: doc{ID: "search", Text: "Search everything", More: "The shelf `best` has the best match. `artists`, `series`, `films`, `albums`, `books`, `playlists`, `songs`, `episodes` and `videos` have up to 18 results each, and their `total`.", With: with{openapi.Query("q", "Words", "")}, Gives: api.Home{}}},
		{Method: "GET", Path: "/search/text", Right: auth.User, Scope: auth.Read, Handle: handle((*call).searchTexts),
			Doc: doc{ID: "searchText", Text: "Search lyrics and subtitles", More: "Each request returns after about a second. Continue with `next`, even if there are no matches yet.", With: with{openapi.Query("q", "A phrase of at least three letters", ""), endpoint.CursorParam}, Gives: api.QuoteList{}}},
		{Method: "GET", Path: "/albums", Right: auth.User, Scope: auth.Read, Handle: handle((*call).listAlbums),
			Doc: doc{ID: "listAlbums", Text: "List albums", More: "Each has `id`, `title`, `artist`, `year` and `count`.",
				With: with{params.words, openapi.Query("artist", "Only albums of the artist with this id", ""), openapi.Query("sort", "`artist` (default), `name` or `-created`. "+
					"`-plays`, `-played`, `-rating` and `-favourite` list only albums that have such a value", []string{"artist", "name", "-created", "-plays", "-played", "-rating", "-favourite"}),
					letterParam, params.audiobook, params.favourite, params.genre, params.whose, endpoint.LimitParam, params.offset, endpoint.CursorParam}, Gives: api.AlbumList{}}},
		{Method: "PATCH", Path: "/series/:id", Right: auth.User, Scope: auth.All, Handle: handle((*call).editSeries),
			Doc: doc{ID: "editSeries", Text: "Set the age rating of later episodes", More: "It replaces that of `tvshow.nfo` for episodes that are added to the folder of the series. Edit the present ones with `PATCH /media`.", Takes: api.SeriesChange{AgeRating: new("12")}, Gives: api.Series{}}},
		{Method: "PUT", Path: "/series/:id/taste", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).rateSeries),
			Doc: doc{ID: "setSeriesTaste", Text: "Mark a series as a favourite, or rate it", Takes: api.TasteChange{Favourite: new(true)}, Gives: api.Taste{}}},
		{Method: "GET", Path: "/series", Right: auth.User, Scope: auth.Read, Handle: handle((*call).listSeries),
			Doc: doc{ID: "listSeries", Text: "List series", More: "`next` of a series is your next episode to watch.", With: with{
				openapi.Query("series", "Only the series with this id", ""), letterParam,
				params.words, openapi.Query("sort", "`name` (default), or `-created`: the latest episode first", []string{"name", "-created"}), params.favourite, params.whose, endpoint.LimitParam, params.offset, endpoint.CursorParam}, Gives: api.SeriesList{}}},
		{Method: "GET", Path: "/artists", Right: auth.User, Scope: auth.Read, Handle: handle((*call).listArtists),
			Doc: doc{ID: "listArtists", Text: "List artists", More: "Each has `id`, `name`, `albums` and `songs`.", With: with{
				params.words, letterParam, params.audiobook, params.favourite, params.whose, endpoint.LimitParam, params.offset, endpoint.CursorParam,
			}, Gives: api.ArtistList{}}},
		{Method: "GET", Path: "/genres", Right: auth.User, Scope: auth.Read, Handle: handle((*call).listGenres),
			Doc: doc{ID: "listGenres", Text: "List genres", More: "Each has `name` and `count`.", With: with{
				params.whose, openapi.Query("kind", "Only genres of `audio`, of `video`, or of a `film`", []string{"audio", "video", "film"}),
			}, Gives: api.GenreList{}}},
		{Method: "GET", Path: "/playlists", Right: auth.User, Scope: auth.Read, Handle: handle((*call).listPlaylists),
			Doc: doc{ID: "listPlaylists", Text: "List playlists", Gives: api.PlaylistList{}}},
		{Method: "POST", Path: "/playlists", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).addPlaylist),
			Doc: doc{ID: "addPlaylist", Text: "Create a playlist", More: "`media` is a list of names, paths or ids. With `rules` instead, you get a smart playlist that selects its songs each time you open it. You can also send a playlist file (M3U, PLS, XSPF, WPL or ASX) as `audio/x-mpegurl`. `missing` lists the songs that were not found or are ambiguous.", With: with{openapi.Query("name", "Name for a playlist that is imported from a file", "")}, Takes: []openapi.Body{{Kind: "application/json", Value: api.NewPlaylist{Name: "For the road", Media: []string{"song.mp3"}}}, {Kind: "audio/x-mpegurl", Value: "song.mp3\n"}}, Gives: api.Playlist{}}},
		{Method: "GET", Path: "/playlists/:id", Right: auth.User, Scope: auth.Read, Handle: handle((*call).showPlaylist),
			Doc: doc{ID: "getPlaylist", Text: "Get a playlist with its entries", More: "Each entry has an `id` and an `item`.", Gives: api.Playlist{}}},
		{Method: "GET", Path: "/playlists/:id/m3u", Right: auth.User, Scope: auth.Read, Handle: handle((*call).exportPlaylist),
			Doc: doc{ID: "exportPlaylist", Text: "Export a playlist as M3U", Gives: openapi.Body{Kind: "audio/x-mpegurl", Value: ""}}},
		{Method: "PATCH", Path: "/playlists/:id", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).changePlaylist),
			Doc: doc{ID: "changePlaylist", Text: "Change a playlist", More: "`add` takes names, paths or ids of files; `move` and `remove` take entry ids. Added and moved entries go `after` an entry, or `first`. `media` replaces all entries.", Takes: api.PlaylistChange{Name: new("For the way back"), Add: []string{"song.mp3"}, After: "first"}, Gives: api.Playlist{}}},
		{Method: "DELETE", Path: "/playlists/:id", Right: auth.User, Scope: auth.All | auth.Play, Handle: handle((*call).removePlaylist),
			Doc: doc{ID: "removePlaylist", Text: "Delete a playlist", More: "The files are not deleted."}},
	}}
}

func trashRoutes() endpoint.Group {
	return endpoint.Group{Name: "Trash", Routes: []endpoint.Route{
		{Method: "GET", Path: "/trash", Right: auth.User, Scope: auth.All, Handle: handle((*call).listTrash),
			Doc: doc{ID: "listTrash", Text: "List deleted files, most recent first", More: "Each has `deleted_at` and `goes_at`. `index` is for `DELETE /trash`.", With: with{endpoint.LimitParam, endpoint.CursorParam}, Gives: api.TrashList{}}},
		{Method: "DELETE", Path: "/trash", Right: auth.User, Scope: auth.All, Handle: handle((*call).emptyTrash),
			Doc: doc{ID: "emptyTrash", Text: "Empty the trash permanently", With: with{openapi.Required(openapi.Query("confirm", "`true`", []string{"true"})), openapi.Query("index", "`index` from `GET /trash`: files that were deleted later are kept", 0)}, Gives: api.Emptied{}}},
		{Method: "DELETE", Path: "/trash/:id", Right: auth.User, Scope: auth.All, Handle: handle((*call).purgeMedia),
			Doc: doc{ID: "purgeMedia", Text: "Delete a file permanently"}},
		{Method: "POST", Path: "/trash/:id/restore", Right: auth.User, Scope: auth.All, Handle: handle((*call).restoreMedia),
			Doc: doc{ID: "restoreMedia", Text: "Restore a file", More: "It may get another `name`.", Gives: api.Restored{}}},
	}}
}
