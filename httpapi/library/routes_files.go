package library

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// MediaSorts lists the sort orders of GET /media.
var MediaSorts = []string{
	"name", "created", "size", "duration", "title", "artist", "year", "recorded", "plays", "played", "rating", "favourite",
	"random", "-name", "-created", "-size",
	"-duration", "-title", "-artist", "-year", "-recorded", "-plays", "-played",
	"-rating", "-favourite",
}

func (s *Server) fileRoutes() endpoint.Group {
	return endpoint.Group{Name: "Files", PathParams: pathParams, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/media",
			Right:  auth.User,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.listMedia),
			Doc: doc{
				ID:   "listMedia",
				Text: "List files in the library",
				More: "`objects` has only the names.",
				With: with{
					wordsParam,
					openapi.Query("kind", "Only `audio` or only `video`", []string{"audio", "video"}),
					openapi.Query("sort", "`name`, `created`, `size`, `duration`, `title`, `artist` (songs only), `year` "+
						"and `recorded` (with `shelf`), "+
						"`plays`, `played` (last played), `rating`, `favourite` (date added) or `random`. "+
						"A leading `-` reverses the order", MediaSorts),
					whoseParam,
					endpoint.LimitParam,
					offsetParam,
					endpoint.CursorParam,
					openapi.Query("album", "Only songs of the album with this id, in album order. `none`: only files without an album", ""),
					openapi.Query("artist", "Only the songs of the artist with this id", ""),
					openapi.Query("playlist", "Only files in the playlist with this id, in playlist order", ""),
					openapi.Query("continue", "`true`: only files that you started and did not finish, and the next "+
						"episodes of series, most recent first", false),
					openapi.Query("series", "Only the episodes of the series or season with this id, in their order", ""),
					openapi.Query("season", "With `series`: only this season. `0`: only specials", 0),
					openapi.Query("shelf", "Only videos of this kind, each once", []string{"film", "episode", "extra", "own"}),
					openapi.Query("unwatched", "With `shelf`, `true`: only videos that you have not watched to the end", false),
					letterParam,
					openapi.Query("film", "Only the versions and parts of the film with this id", ""),
					openapi.Query("versions", "`false`: each song and video once, without its conversions, other "+
						"versions and later parts", true),
					openapi.Query("age_problem", "`true`: only videos whose age rating cannot be read. Their `problem` says why", false),
					openapi.Query("later", "`true`: only files that you saved for later and have not watched since", false),
					openapi.Query("history", "`true`: only files that you started or finished, most recent first", false),
					openapi.Repeated(openapi.Query("ref", "Only files with this name, file name, path, id or id prefix. "+
						"Repeat it for several", "")),
					audiobookParam,
					favouriteParam,
					genreParam,
					openapi.Query("lost", "`true`: only lost files, parts of which are missing from all disks", false),
				},
				Gives: api.MediaList{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/media/:ref",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.deleteMedia),
			Doc: doc{
				ID:    "deleteMedia",
				Text:  "Delete a file",
				More:  "It stays in the trash until `goes_at`.",
				Gives: api.Deleted{},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/info",
			Right:  auth.User,
			Scope:  auth.Read | auth.Upload,
			Handle: s.handle(call.mediaInfo),
			Doc: doc{
				ID:   "getMedia",
				Text: "Get the details of a file",
				More: "`type` and `codecs` are for `canPlayType`.",
				With: with{
					openapi.Query("film", "If the file is gone, get another version instead. Send its `film_id`, or else its `id`", ""),
				},
				Gives: api.Media{},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/description",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.describe),
			Doc: doc{
				ID:    "getDescription",
				Text:  "Get plot, genres, people and ratings",
				More:  "From an `.nfo` file, or else from its tags.",
				With:  with{openapi.Query("of", "Describe its `series`, `season`, `album` or `artist`", describable)},
				Gives: api.Description{},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/matches",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.listMatches),
			Doc: doc{
				ID:    "listMatches",
				Text:  "Search TMDB for a film or an episode's series",
				Gives: api.MatchList{},
				More:  "Needs the setting `tmdb_key`. The most likely matches come first. A page may repeat earlier matches.",
				With: with{
					openapi.Query("q", "Title, or title and year such as `Home (2008)`. The default is that of the file", ""),
					openapi.Query("page", "The `next_page` of the previous response. The default is 1", 0),
				},
			},
		},
		{
			Method: "PUT",
			Path:   "/media/:ref/match",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.chooseMatch),
			Doc: doc{
				ID:    "chooseMatch",
				Text:  "Choose the TMDB match of a film or an episode's series",
				More:  "The description and images follow shortly. An empty `id` removes the match, and prevents automatic matching.",
				Takes: api.MatchChoice{ID: "949"},
				Gives: api.MatchChoice{},
			},
		},
		{
			Method: "GET",
			Path:   "/media/:ref/versions",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listVersions),
			Doc: doc{
				ID:    "listVersions",
				Text:  "List the versions of a song or video",
				More:  "The one that lists show comes first.",
				Gives: api.MediaList{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/media",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.editMany),
			Doc: doc{
				ID:    "editManyMedia",
				Text:  "Edit the tags of several files",
				More:  "`media` is a list of names, paths or ids. The response lists the files that exist.",
				Takes: api.MediaChanges{Media: []string{"song.mp3"}, Tags: map[string]*string{"album": new("One")}},
				Gives: api.MediaList{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/media/:ref",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.editMedia),
			Doc: doc{
				ID:   "editMedia",
				Text: "Rename or move a file, or edit its tags",
				More: "`path` is its new location in your folders. A string replaces the file's tag, `\"\"` hides it, and " +
					"`null` restores it. For a video, set `title`, `date`, `show` (its series), `season_number`, " +
					"`episode_sort` and `video_kind` (`film`, `extra` or `own`). " +
					"`guest`: `false` adds a received file to albums that others can see.",
				Takes: api.MediaChange{Name: "first song.mp3", Tags: map[string]*string{"title": new("First song"), "comment": nil}},
				Gives: api.Media{},
			},
		},
		{
			Method: "PUT",
			Path:   "/media/:ref/position",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.setPosition),
			Doc: doc{
				ID:   "setPosition",
				Text: "Save the playback position",
				More: "`seconds` is where to resume. `seen` marks the file as finished or unfinished. " +
					"`dismissed` removes it from Continue until you play it again.",
				Takes: api.Progressed{Seconds: new(1.5)},
			},
		},
		{
			Method: "GET",
			Path:   "/preferences",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.showPreferences),
			Doc: doc{
				ID:    "getPreferences",
				Text:  "Get your preferred languages",
				Gives: api.Preferences{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/preferences",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.changePreferences),
			Doc: doc{
				ID:   "setPreferences",
				Text: "Set your preferred languages",
				More: "`subtitle_mode` is `forced` (only subtitles for foreign lines), `foreign` (also if the audio is in " +
					"another language), `always` or `never`.",
				Takes: api.PreferencesChange{AudioLanguage: new("es")},
				Gives: api.Preferences{},
			},
		},
		{
			Method: "PUT",
			Path:   "/media/:ref/taste",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.rateMedia),
			Doc: doc{
				ID:    "setTaste",
				Text:  "Mark a file as a favourite, or rate it",
				More:  "`rating` is from 1 to 100; 0 removes it. `later` saves the file for later.",
				Takes: api.TasteChange{Favourite: new(true), Rating: new(80)},
				Gives: api.Taste{},
			},
		},
		{
			Method: "POST",
			Path:   "/media/:ref/plays",
			Right:  auth.User,
			Scope:  auth.All | auth.Play,
			Handle: s.handle(call.addPlay),
			Doc: doc{
				ID:   "addPlay",
				Text: "Record a play",
				More: "`at` is when playback started. Repeats of a request count once, so you can safely retry until you " +
					"get a response. `seconds` is how much you played: a song counts after half its length or four minutes, " +
					"and a film at its credits. Without `seconds`, the play always counts.",
				Takes: api.NewPlay{Seconds: new(180.0)},
				Gives: api.Taste{},
			},
		},
	}}
}
