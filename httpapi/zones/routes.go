// Package zones has the routes that show where files are stored, and that keep a copy in a zone.
package zones

import (
	"context"

	"malla/blobs"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/items"
	"malla/httpapi/nodes"
	"malla/httpapi/openapi"
)

type doc = openapi.Operation

// A Server serves these routes on one node.
type Server struct {
	Env   endpoint.Env
	Nodes *nodes.Server
	Items *items.Presenter

	// These are documented in httpapi.Config, and may be nil.
	TooFew    func(context.Context, []blobs.Blob) []blobs.Blob
	ZonesWith func(context.Context, blobs.Blob) ([]string, error)
}

// A call is one request to a route of this package.
type call struct {
	endpoint.Request
	*Server
	viewer *items.Viewer
}

func (s *Server) handle(serve func(call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(call{c, s, s.Items.For(c)}) }
}

// Routes returns the routes of this package.
func (s *Server) Routes() []endpoint.Group {
	return []endpoint.Group{{Name: "Files", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/media/:ref/copies",
			Right:  auth.User,
			Scope:  auth.Read | auth.Upload,
			Handle: s.handle(call.fileCopies),
			Doc: doc{
				ID:    "getCopies",
				Text:  "Check whether a file has enough copies",
				More:  "Asks the nodes that should have it. With several zones, `zones` lists those that have it.",
				Gives: api.FileLocations{},
			},
		},
	}}, {Name: "Nodes", PathParams: pathParams, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/zones",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listZones),
			Doc: doc{
				ID:   "listZones",
				Text: "List the zones, what each of them stores, and the connections to them",
				More: "`latency` and `loss` are measured by the node that answers. " +
					"Only administrators see the folders and pins of other users.",
				Gives: api.ZoneList{},
			},
		},
		{
			Method: "GET",
			Path:   "/pins",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listPins),
			Doc: doc{
				ID:    "listPins",
				Text:  "List the folders, albums and series of which a zone keeps a copy",
				More:  "Administrators see those of all users.",
				Gives: api.PinList{},
			},
		},
		{
			Method: "POST",
			Path:   "/pins",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.addPin),
			Doc: doc{
				ID:   "addPin",
				Text: "Keep a copy of a folder, an album or a series in a zone",
				More: "Send one of `folder`, `album` and `series`. Files that are added later are copied too. " +
					"`copying` in `GET /zones` says how much is left.",
				Takes: api.NewPin{Folder: new("")},
				Gives: api.Pin{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/pins/:id",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.removePin),
			Doc: doc{
				ID:   "removePin",
				Text: "Stop keeping a copy in a zone",
				More: "The files stay in the library.",
			},
		},
	}}}
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"pins": "Id of a pin",
}
