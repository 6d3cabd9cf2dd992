package library

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

func (s *Server) folderRoutes() endpoint.Group {
	return endpoint.Group{Name: "Folders", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/folders/*path",
			Right:  auth.User,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.listFolder),
			Doc: doc{
				ID:   "listFolder",
				Text: "List the contents of a folder",
				More: "`items` are media files, and `files` are all others, such as covers, subtitles and booklets. " +
					"`GET /media/:ref` downloads both.",
				With: with{
					openapi.Query("tree", "`true`: `files` has all files in this folder and its subfolders, including "+
						"media, 10,000 at a time", false),
					openapi.Query("versions", "With `tree`, `false`: leave out conversions and other versions of the "+
						"files that are listed", true),
					openapi.Query("owner", "Name of another user who shares their whole library with you, to list their folders. "+
						"In your top folder, `libraries` lists these users", ""),
					endpoint.LimitParam,
					endpoint.CursorParam,
				},
				Gives: api.FolderList{},
			},
		},
		{
			Method: "POST",
			Path:   "/folders/*path",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.makeFolder),
			Doc: doc{
				ID:    "makeFolder",
				Text:  "Create a folder",
				More:  "Also creates missing parent folders.",
				Gives: api.FolderChange{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/folders/*path",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.moveFolder),
			Doc: doc{
				ID:   "moveFolder",
				Text: "Move or rename a folder with its contents, or set its type",
				More: "`kind` overrides the detected type of the folder and its subfolders: `series`, `films`, `videos` " +
					"(home videos), `album` or `audiobook`. An empty string restores automatic detection.",
				Takes: api.FolderChange{Path: "Films/Old"},
				Gives: api.FolderChange{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/folders/*path",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.removeFolder),
			Doc: doc{
				ID:   "removeFolder",
				Text: "Delete a folder and its contents",
				More: "Its files stay in the trash for a while.",
			},
		},
	}}
}

func (s *Server) trashRoutes() endpoint.Group {
	return endpoint.Group{Name: "Trash", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/trash",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.listTrash),
			Doc: doc{
				ID:   "listTrash",
				Text: "List deleted files, most recent first",
				More: "Each has `deleted_at` and `goes_at`. `index` is for `DELETE /trash`. A file with `held` does not expire: " +
					"a rule has replaced it with one whose audio may be worse. Restore or delete it.",
				With:  with{endpoint.LimitParam, endpoint.CursorParam},
				Gives: api.TrashList{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/trash",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.emptyTrash),
			Doc: doc{
				ID:   "emptyTrash",
				Text: "Empty the trash permanently",
				More: "Files with `held` stay: delete them by their id.",
				With: with{
					openapi.Required(openapi.Query("confirm", "`true`", []string{"true"})),
					openapi.Query("index", "`index` from `GET /trash`: files that were deleted later are kept", 0),
				},
				Gives: api.Emptied{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/trash/:id",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.purgeMedia),
			Doc: doc{
				ID:   "purgeMedia",
				Text: "Delete a file permanently",
			},
		},
		{
			Method: "POST",
			Path:   "/trash/:id/restore",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.restoreMedia),
			Doc: doc{
				ID:    "restoreMedia",
				Text:  "Restore a file",
				More:  "It may get another `name`.",
				Gives: api.Restored{},
			},
		},
	}}
}
