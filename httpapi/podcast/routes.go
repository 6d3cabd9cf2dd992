package podcast

import (
	"malla/httpapi/endpoint"
	"malla/httpapi/links"
	"malla/httpapi/openapi"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

type call struct{ links.Call }

// New returns the podcast routes, which are below those of public links.
func New(s *links.Server) endpoint.Group {
	handle := func(serve func(call) error) func(endpoint.Request) error {
		return func(c endpoint.Request) error { return serve(call{links.Call{Request: c, Server: s}}) }
	}
	return endpoint.Group{Name: "Links", PathParams: pathParams, Public: true, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/w/:token/feed",
			Handle: handle(call.serveFeed),
			Doc: doc{
				ID:     "getFeed",
				Text:   "Get a link as a podcast feed (RSS)",
				More:   "Send the link's password with HTTP Basic authentication and any user name.",
				With:   with{endpoint.RangeParam},
				Gives:  openapi.Body{Kind: "application/rss+xml", Value: ""},
				Ranges: true,
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/episodes/:name",
			Handle: handle(call.serveEpisode),
			Doc: doc{
				ID:     "getEpisode",
				Text:   "Download a podcast episode",
				More:   "MP3, M4A and MP4 files are sent unchanged. For other files you get the audio as MP3.",
				With:   with{endpoint.RangeParam},
				Gives:  openapi.Body{Kind: "*/*"},
				Ranges: true,
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/covers/:name",
			Handle: handle(call.serveCover),
			Doc: doc{
				ID:    "getCover",
				Text:  "Get a podcast cover, 1400 by 1400 pixels",
				Gives: openapi.Body{Kind: "image/jpeg"},
			},
		},
	}}
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"episodes": "File name from the podcast feed",
	"covers":   "Image name from the podcast feed",
}
