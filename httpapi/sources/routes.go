// Package sources has the routes with which administrators make nodes serve folders of their machines.
package sources

import (
	"context"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/nodes"
	"malla/httpapi/openapi"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// A Server serves these routes on one node.
type Server struct {
	Env   endpoint.Env
	Nodes *nodes.Server

	// These are documented in httpapi.Config, and may be nil.
	Uncopied      func(context.Context, state.SourceID) (api.Uncopied, error)
	Browse        func(ctx context.Context, node state.NodeID, dir string) (api.Directory, error)
	CheckWritable func(context.Context, state.Source) error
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
func (s *Server) Routes() endpoint.Group {
	return endpoint.Group{Name: "Nodes", PathParams: pathParams, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/sources",
			Right:  auth.Admin,
			Scope:  auth.All | auth.Shell,
			Handle: s.handle(call.listSources),
			Doc: doc{
				ID:    "listSources",
				Text:  "List served folders",
				More:  "`away_at` is when the folder was disconnected, and `looked_at` is the time of the last scan.",
				Gives: api.SourceList{},
			},
		},
		{
			Method: "POST",
			Path:   "/sources",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.addSource),
			Doc: doc{
				ID:   "addSource",
				Text: "Serve an existing folder from a node",
				More: "Nothing is copied, unless `copies` says how many other nodes also store the files. " +
					"With `follow`, files that have been missing from the folder for 30 days go to the trash. " +
					"malla does not write to the folder until you set `allow_replace`.",
				Takes: api.NewSource{Dir: "/mnt/nas/music", As: new("Music")},
				Gives: api.Source{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/sources/:id",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.changeSource),
			Doc: doc{
				ID:   "changeSource",
				Text: "Change the settings of a served folder",
				More: "With `follow`, files that have been missing from the folder for 30 days go to the trash. " +
					"If many files disappear at once (`asks_at`), malla waits until you confirm the deletion with `gone`: `true`. " +
					"`allow_replace` lets all of the owner's rules with `replace` replace its files. It is refused if the node cannot write there.",
				Takes: api.SourceChange{Copies: new(1)},
				Gives: api.Source{},
			},
		},
		{
			Method: "GET",
			Path:   "/sources/:id/uncopied",
			Right:  auth.Admin,
			Scope:  auth.All | auth.Shell,
			Handle: s.handle(call.uncopiedOf),
			Doc: doc{
				ID:    "listUncopied",
				Text:  "List files that exist only in a served folder",
				More:  "`files` have no other copy. `copying` are being copied to other nodes: repeat the request until there are none.",
				Gives: api.Uncopied{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/sources/:id",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.removeSource),
			Doc: doc{
				ID:   "removeSource",
				Text: "Stop serving a folder",
				More: "Its files are removed from the library. With `copies`, they stay, as if you had uploaded them.",
				With: with{
					openapi.Query("force", "`false`: fail with 409 while some files have no other copy. "+
						"Otherwise those files are lost", false),
				},
			},
		},
		{
			Method: "GET",
			Path:   "/directories",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.listDirectory),
			Doc: doc{
				ID:   "listDirectory",
				Text: "List the subfolders of a folder on a node's machine",
				More: "Hidden folders and those of the system are left out.",
				With: with{
					openapi.Query("node", "Name or id of the node. The default is the one that receives the request", ""),
					openapi.Query("path", "Full path of the folder. Without it, you get the places where media usually is", ""),
				},
				Gives: api.Directory{},
			},
		},
	}}
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"sources": "Id of a served folder",
}
