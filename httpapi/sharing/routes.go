// Package sharing has the routes with which owners share files: with other users, and by public links.
// Package links serves those links.
package sharing

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
	"malla/node/library"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// A Server serves these routes on one node.
type Server struct {
	Env       endpoint.Env
	Passwords *auth.Passwords // hashes the passwords of links
}

// A call is one request to a route of this package.
type call struct {
	endpoint.Request
	*Server
}

func (s *Server) handle(serve func(call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(call{c, s}) }
}

// Routes returns the routes of this package.
func (s *Server) Routes() []endpoint.Group {
	return []endpoint.Group{{Name: "Grants", PathParams: pathParams, Routes: []endpoint.Route{
		{
			Method: "POST",
			Path:   "/media/:ref/grants",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.grantMedia),
			Doc: doc{
				ID:    "openMedia",
				Text:  "Share a file",
				Takes: api.Opening{User: library.Everyone},
				Gives: api.Grant{},
			},
		},
		{
			Method: "POST",
			Path:   "/albums/:id/grants",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.grantAlbum),
			Doc: doc{
				ID:    "openAlbum",
				Text:  "Share an album",
				Takes: api.Opening{User: library.Everyone},
				Gives: api.Grant{},
			},
		},
		{
			Method: "POST",
			Path:   "/playlists/:id/grants",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.grantPlaylist),
			Doc: doc{
				ID:    "openPlaylist",
				Text:  "Share a playlist",
				Takes: api.Opening{User: library.Everyone},
				Gives: api.Grant{},
			},
		},
		{
			Method: "GET",
			Path:   "/grants",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.listGrants),
			Doc: doc{
				ID:    "listGrants",
				Text:  "List what you share, and with whom",
				Gives: grantList{},
			},
		},
		{
			Method: "GET",
			Path:   "/recipients",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.listRecipients),
			Doc: doc{
				ID:    "listRecipients",
				Text:  "List users to share with",
				With:  with{openapi.Query("q", "Part of a name", "")},
				Gives: api.RecipientList{},
				More: "While anyone can sign up, only administrators see all users. " +
					"The others see those with whom they already share something.",
			},
		},
		{
			Method: "POST",
			Path:   "/grants",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.grantLibrary),
			Doc: doc{
				ID:    "openLibrary",
				Text:  "Share your whole library with a user, or with `everyone`",
				Takes: api.Opening{User: library.Everyone},
				Gives: api.Grant{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/grants/:id",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.removeGrant),
			Doc: doc{
				ID:   "removeGrant",
				Text: "Stop sharing",
				More: "Cancels unfinished conversions of the shared files. Finished ones stay with their owners.",
			},
		},
	}}, {Name: "Links", Routes: []endpoint.Route{
		{
			Method: "POST",
			Path:   "/share/:ref",
			Right:  auth.User,
			Scope:  auth.All | auth.PublicLinks,
			Handle: s.handle(call.share),
			Doc: doc{
				ID:    "shareMedia",
				Text:  "Create a link to a file",
				More:  "Only this response has `url`, the direct link to the file, and `page`, the link to its web page. A token needs `read` too.",
				With:  with{openapi.Query("minutes", "Minutes until it expires: 1 to 10080, 60 by default", 0)},
				Gives: api.Shared{},
			},
		},
		{
			Method: "GET",
			Path:   "/shares",
			Right:  auth.User,
			Scope:  auth.All | auth.PublicLinks,
			Handle: s.handle(call.listShares),
			Doc: doc{
				ID:    "listShares",
				Text:  "List your active links",
				More:  "`used` counts the visitors who played or downloaded something.",
				Gives: api.ShareList{},
			},
		},
		{
			Method: "POST",
			Path:   "/shares",
			Right:  auth.User,
			Scope:  auth.All | auth.PublicLinks,
			Handle: s.handle(call.makeShare),
			Doc: doc{
				ID:   "addShare",
				Text: "Create a link of any kind",
				More: "Send `media` (names, paths or ids), `album` or `playlist` (an id), or `inbox`: `true` to receive files. " +
					"Only this response has `page`, `url`, `feed` for podcast apps, and `player`, `stream`, `manifest` and `poster` for web sites. " +
					"A token needs `read` too, or `upload` for an `inbox`.",
				Takes: api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Title: new("For Carl"), Downloads: new(3)}},
				Gives: api.Share{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/shares/:id",
			Right:  auth.User,
			Scope:  auth.All | auth.PublicLinks,
			Handle: s.handle(call.changeShare),
			Doc: doc{
				ID:    "changeShare",
				Text:  "Change the settings of a link",
				Takes: api.ShareTerms{ExpiresAt: new("never")},
				Gives: api.Share{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/shares/:id",
			Right:  auth.User,
			Scope:  auth.All | auth.PublicLinks,
			Handle: s.handle(call.unshare),
			Doc: doc{
				ID:   "removeShare",
				Text: "Revoke a link",
			},
		},
	}}}
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"grants": "Id of a grant",
	"shares": "Id of a link",
	"share":  "Name, path, id or id prefix of a file",
}
