package httpapi

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

func nodeRoutes() endpoint.Group {
	return endpoint.Group{Name: "Node", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/health",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: handle((*call).health),
			Doc: doc{
				ID:   "getHealth",
				Text: "Check whether this node can serve requests",
			},
		},
		{
			Method: "GET",
			Path:   "/ready",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: handle((*call).ready),
			Doc: doc{
				ID:   "getReady",
				Text: "Check whether this node can also accept changes",
			},
		},
		{
			Method: "GET",
			Path:   "/version",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: handle((*call).version),
			Doc: doc{
				ID:   "getVersion",
				Text: "Get the version and name of this node",
				More: "`mesh` is an id that all nodes of the mesh share. `signup_open` and `setup_needed` say whether " +
					"people can create an account, and whether the first administrator is missing. " +
					"`provider` is the name of the single sign-on provider.",
				Gives: api.VersionInfo{},
			},
		},
		{
			Method: "GET",
			Path:   "/metrics",
			Right:  auth.Scraper,
			Scope:  auth.AnyScope,
			Handle: handle((*call).scrape),
			Doc: doc{
				ID:    "getMetrics",
				Text:  "Get Prometheus metrics",
				More:  "They contain no user names or file names.",
				Gives: openapi.Body{Kind: "text/plain", Value: ""},
			},
		},
		{
			Method: "GET",
			Path:   "/debug/pprof/*profile",
			Right:  auth.Admin,
			Scope:  auth.All,
			Handle: handle((*call).profile),
			Doc: doc{
				ID:   "getProfile",
				Text: "Get a Go runtime profile (pprof)",
				More: "Without a name: a page that lists them.",
				With: with{
					openapi.Query("seconds", "How long to measure, for profiles over time", 0),
					openapi.Query("debug", "`1` or `2`: as text", 0),
				},
				Gives: openapi.Body{Kind: "*/*"},
			},
		},
		{
			Method: "GET",
			Path:   "/openapi.json",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: handle((*call).openAPI),
			Doc: doc{
				ID:    "getOpenAPI",
				Text:  "Get this API description as OpenAPI 3.1",
				Gives: map[string]any{},
			},
		},
	}}
}
