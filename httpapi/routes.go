package httpapi

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// headings lists the groups of the OpenAPI document, in order.
var headings = []openapi.Group{
	{Name: "Accounts", Text: "Signing in, and your own account"},
	{Name: "Users", Text: "All accounts, for administrators"},
	{Name: "Files", Text: "The files in your library"},
	{Name: "Folders", Text: "The folders of your library. Paths are separated by slashes; an empty path is the top folder"},
	{Name: "Uploads", Text: "Resumable uploads: [tus 1.0.0](https://tus.io/protocols/resumable-upload)"},
	{Name: "Apps", Text: "Music apps, file managers, players, and programs for sync and backups"},
	{Name: "Music", Text: "Albums, artists and playlists"},
	{Name: "Grants", Text: "Sharing with other users, who can then view, play, download and convert the files"},
	{Name: "Trash", Text: "Deleted files that can be restored"},
	{Name: "Conversions", Text: "Files in other formats"},
	{Name: "Automation", Text: "Presets, rules and webhooks"},
	{Name: "Links", Text: "Public links, for people without an account"},
	{Name: "Events", Text: "Live updates"},
	{Name: "Nodes", Text: "The mesh"},
	{Name: "Node", Text: "The node that receives the request"},
}

// A routeTable holds the routes of all packages.
type routeTable struct {
	routes      []mounted         // in the order of the headings
	roots       map[string]bool   // the paths of [endpoint.Group.Root]
	secretPaths []string          // see [endpoint.Group]
	pathParams  map[string]string // see [endpoint.Group]
}

// A mounted route is a route with what its group says about it.
type mounted struct {
	endpoint.Route
	foreign bool // see [endpoint.Group]
}

func newRouteTable(groups []endpoint.Group) (routeTable, error) {
	t := routeTable{roots: map[string]bool{}, pathParams: maps.Clone(pathParamTexts)}
	place := func(g endpoint.Group) int {
		return slices.IndexFunc(headings, func(h openapi.Group) bool { return h.Name == g.Name })
	}
	slices.SortStableFunc(groups, func(a, b endpoint.Group) int { return cmp.Compare(place(a), place(b)) })
	for _, g := range groups {
		if place(g) < 0 {
			return t, fmt.Errorf("httpapi: the group %q is not among the headings", g.Name)
		}
		t.roots[g.Root] = g.Root != ""
		t.secretPaths = append(t.secretPaths, g.SecretPaths...)
		maps.Copy(t.pathParams, g.PathParams)
		for _, rt := range g.Routes {
			if g.Public {
				rt.Right, rt.Scope = auth.Anyone, auth.AnyScope
			}
			if rt.Right == auth.Unset || rt.Scope == 0 {
				return t, fmt.Errorf("httpapi: %s %s has no right or no scope", rt.Method, rt.Path)
			}
			rt.Doc.Group = g.Name
			t.routes = append(t.routes, mounted{rt, g.Foreign})
		}
	}
	return t, nil
}

// handle adapts a handler of this package, which needs more of a request than other packages get.
func handle(serve func(*call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(c.(*call)) }
}

// pathParamTexts describes the path parameters that several packages have: see [endpoint.Group].
var pathParamTexts = map[string]string{
	"media":     "Name, path, id or id prefix of a file",
	"thumbs":    "Number of a sprite sheet, from the WebVTT index",
	"hls":       "`master.m3u8`, or a file that it refers to",
	"albums":    "Id of an album",
	"playlists": "Id of a playlist",
	"pprof":     "`profile`, `trace`, `heap`, `goroutine` … Without a name: a page that lists them",
}

const introduction = `You can send any request to any node of a mesh.

**Signing in.** ` + "`POST /auth/login`" + ` returns a token. Send it as ` + "`Authorization: Bearer TOKEN`" +
	`. For scripts, create an API token with ` + "`POST /auth/tokens`" + `.

**Bodies** are JSON in UTF-8. Times are RFC 3339 in UTC, sizes are in bytes, and durations in seconds. ` +
	`Later versions may add fields to responses, and values to enums. Every GET route also supports HEAD.

**Lists** are paginated. If there are more results, the response has ` + "`next`" + `: send it as ` + "`?cursor=`" + ` to get the next page.

**Errors** are problem documents (RFC 9457). ` + "`detail`" + ` is a human-readable message, ` + "`field`" +
	` names the part of the request that is wrong. With 429 and 503, ` + "`Retry-After`" + ` says when to try again.`
