package httpapi

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// A route is one method at one path, with everything that the router, the checks of rights
// and /openapi.json need to know. Every GET route also answers HEAD.
type route struct {
	method string
	path   string     // pattern of httprouter
	right  auth.Right // who may call it; handlers check access to individual items
	scope  auth.Scope // API token scopes that allow it
	handle func(*call) error
	doc    doc
}

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// A routeGroup holds the routes of one topic.
type routeGroup struct {
	name, text string
	routes     []route
}

// routeGroups returns all groups in documentation order, with the routes of this package.
func routeGroups() []routeGroup {
	return []routeGroup{
		{name: "Accounts", text: "Signing in, and your own account"}, {name: "Users", text: "All accounts, for administrators"},
		fileRoutes(), folderRoutes(), uploadRoutes(),
		{name: "Apps", text: "Music apps, file managers, players, and programs for sync and backups"},
		musicRoutes(), grantRoutes(), trashRoutes(), {name: "Conversions", text: "Files in other formats"},
		{name: "Automation", text: "Presets, rules and webhooks"},
		linkRoutes(), eventRoutes(), meshRoutes(), nodeRoutes(),
	}
}

// allRoutes returns the routes of all groups. In each group, those of other packages come last.
func allRoutes(others []endpoint.Group) (all []mounted) {
	for _, g := range routeGroups() {
		first := len(all)
		for _, rt := range g.routes {
			all = append(all, mounted{route: rt})
		}
		for _, other := range others {
			if other.Name == g.name {
				all = append(all, routesOf(other)...)
			}
		}
		for i := range all[first:] {
			all[first+i].doc.Group = g.name
		}
	}
	return all
}

// A mounted route is a route of this or another package.
type mounted struct {
	route
	foreign bool                                      // see [endpoint.Group]
	refuse  func(endpoint.Request, *api.Problem) bool // see [endpoint.Route]
}

// params holds the parameters shared by several routes.
var params = struct{ bytes, save, size, words, favourite, audiobook, genre, whose, offset, newest, tus, prefer openapi.Parameter }{
	bytes:     endpoint.RangeParam,
	save:      endpoint.SaveParam,
	size:      endpoint.SizeParam,
	words:     openapi.Query("q", "Search words. All of them must be in the name or the tags", ""),
	favourite: openapi.Query("favourite", "`true`: only your favourites", false),
	audiobook: openapi.Query("audiobook", "`true`: only audiobooks. `false`: no audiobooks", false),
	genre:     openapi.Query("genre", "Only songs and films of this genre", ""),
	whose:     openapi.Query("whose", "`shared`: files shared with you. `all`: those and your own", []string{"mine", "shared", "all"}),
	offset:    openapi.Query("offset", "Number of results to skip", 0),
	newest:    openapi.Query("consistency", "How up to date the response must be. `stale`: the node's current state, without waiting. `session`: at least as new as the `X-Malla-Index` that you send. `strong`: includes every change that any node has confirmed", []string{string(api.Stale), string(api.Session), string(api.Strong)}),
	prefer:    openapi.Header("Prefer", "`respond-async`: in offline mode, a node without a majority may keep the upload for later, and answer 202"),
	tus:       openapi.Header("Tus-Resumable", "Protocol version", "1.0.0"),
}

// pathParamTexts describes path parameters, keyed by the preceding path segment.
var pathParamTexts = map[string]string{
	"sessions": "Id of a session, or `current`", "tokens": "Name or id of a token", "users": "Name or id of a user", "invitations": "Id of an invitation", "join-codes": "Id of a join code",
	"media": "Name, path, id or id prefix of a file", "share": "Name, path, id or id prefix of a file", "thumbs": "Number of a sprite sheet, from the WebVTT index", "hls": "`master.m3u8`, or a file that it refers to",
	"rest": "Name of a call, such as `getAlbum.view`", "albums": "Id of an album", "series": "Id of a series", "artists": "Id of an artist", "playlists": "Id of a playlist", "sources": "Id of a served folder", "pins": "Id of a pin", "folders": "Path of a folder, such as `Films/Heat (1995)`", "grants": "Id of a grant", "trash": "Id or former path of a file in the trash", "files": "Id of an upload, from the `Location` header of the first response",
	"waiting-uploads": "Id from the response with status 202", "jobs": "Id or id prefix of a conversion", "shares": "Id of a link", "s": "Secret part of a link", "w": "Secret part of a link", "episodes": "File name from the podcast feed", "covers": "Image name from the podcast feed", "nodes": "Name or id of a node", "pprof": "`profile`, `trace`, `heap`, `goroutine` … Without a name: a page that lists them",
	"temp-files": "Id of a temporary file", "presets": "Name of a preset", "rules": "Id of a rule", "webhooks": "Id of a webhook", "deliveries": "Number of a delivery",
}

// mediaSorts lists the sort orders of GET /media.
var mediaSorts = []string{"name", "created", "size", "duration", "title", "artist", "year", "recorded", "plays", "played", "rating", "favourite", "random", "-name", "-created", "-size",
	"-duration", "-title", "-artist", "-year", "-recorded", "-plays", "-played", "-rating", "-favourite"}

const introduction = `You can send any request to any node of a mesh.

**Signing in.** ` + "`POST /auth/login`" + ` returns a token. Send it as ` + "`Authorization: Bearer TOKEN`" + `. For scripts, create an API token with ` + "`POST /auth/tokens`" + `.

**Bodies** are JSON in UTF-8. Times are RFC 3339 in UTC, sizes are in bytes, and durations in seconds. Later versions may add fields to responses, and values to enums. Every GET route also supports HEAD.

**Lists** are paginated. If there are more results, the response has ` + "`next`" + `: send it as ` + "`?cursor=`" + ` to get the next page.

**Errors** are problem documents (RFC 9457). ` + "`detail`" + ` is a human-readable message, ` + "`field`" + ` names the part of the request that is wrong. With 429 and 503, ` + "`Retry-After`" + ` says when to try again.`

// events documents the events of GET /events.
const events = `Each event has a name and JSON data. Without a token, you need ` + "`?public=1`" + `.

| event | meaning |
|---|---|
| ` + "`ready`, `reset`" + ` | the stream starts. After ` + "`reset`" + `, fetch everything again |
| ` + "`media`, `trash`" + ` | a file was added, changed or removed |
| ` + "`folders`" + ` | a folder or a non-media file changed |
| ` + "`shared`" + ` | others have started or stopped sharing something with you; only with ` + "`?whose=all`" + ` |
| ` + "`job`, `queue`" + ` | a conversion changed, or its place in the queue |
| ` + "`node`, `stats`" + ` | a node joined, left or changed its role; load of all nodes |
| ` + "`mesh`" + ` | this node cannot commit changes (the reason is in ` + "`stale`" + `), is ` + "`offline`" + `, has changes ` + "`waiting`" + ` or ` + "`uploads`" + ` to sync, or works normally again |`
