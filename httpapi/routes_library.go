package httpapi

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

func fileRoutes() endpoint.Group {
	return endpoint.Group{Name: "Files", Routes: []endpoint.Route{
		{Method: "GET", Path: "/media/:ref/copies", Right: auth.User, Scope: auth.Read | auth.Upload, Handle: handle((*call).fileCopies),
			Doc: doc{ID: "getCopies", Text: "Check whether a file has enough copies", More: "Asks the nodes that should have it. With several zones, `zones` lists those that have it.", Gives: api.FileLocations{}}},
	}}
}
