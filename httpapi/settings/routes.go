// Package settings has the routes that show and change the settings of the mesh.
package settings

import (
	"context"

	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// A Server serves these routes on one node.
type Server struct {
	Env       endpoint.Env
	Overruled func(context.Context) []api.Overruled // asks the nodes for flags that differ from the settings; may be nil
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
	return endpoint.Group{Name: "Nodes", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/settings",
			Right:  auth.User,
			Scope:  auth.All,
			Handle: s.handle(call.showSettings),
			Doc: doc{
				ID:   "getSettings",
				Text: "Get the settings of the mesh",
				More: "The names are those of `malla settings`, with underscores. Times are in seconds, and `null` means no limit. " +
					"A secret is shown as `(hidden)`, and stays unchanged if you send that back. " +
					"Administrators also see `overruled`: node flags that differ from the settings.",
				With:  with{openapi.Query("fields", "`true`: also describe each setting, for a form", false)},
				Gives: api.MeshSettings{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/settings",
			Right:  auth.Admin,
			Scope:  auth.Person,
			Handle: s.handle(call.changeSettings),
			Doc: doc{
				ID:    "changeSettings",
				Text:  "Change settings for all nodes",
				More:  "Send only the ones to change.",
				Takes: openapi.Body{Kind: "application/json", Value: settingsChange{}, Example: map[string]any{"trash_keep": 604800, "limit_jobs": nil}},
				Gives: api.MeshSettings{},
			},
		},
	}}
}
