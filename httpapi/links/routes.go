// Package links serves public links to people without an account: the page of a link, its files and
// streams, previews for chat programs, and uploads into its owner's library.
package links

import (
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// A Server serves public links on one node.
type Server struct {
	Env         endpoint.Env
	visitors    auth.Seen // recently counted visitors, so that repeated requests do not fill the Raft log
	otherFamily firstCome // the first network of the other IP family that used each visit token
}

// A Call is one request whose URL contains a link token.
type Call struct {
	endpoint.Request
	*Server
}

func (s *Server) handle(serve func(Call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(Call{c, s}) }
}

// Routes returns the routes of public links.
func (s *Server) Routes() endpoint.Group {
	return endpoint.Group{Name: "Links", PathParams: pathParams, Public: true, SecretPaths: []string{"/s/", endpoint.LinkPath}, Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/s/:token",
			Handle: s.handle(Call.serveDownload),
			Doc: doc{
				ID:     "downloadShared",
				Text:   "Download the contents of a link",
				More:   "Several files come as one zip file. Send the link's password with HTTP Basic authentication and any user name.",
				With:   with{endpoint.RangeParam, endpoint.SaveParam},
				Gives:  openapi.Body{Kind: "*/*"},
				Ranges: true,
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token",
			Handle: s.handle(Call.linkPage),
			Refuse: errorPage,
			Doc: doc{
				ID:    "getLinkPage",
				Text:  "Get the web page of a link",
				More:  "Chat apps use it for link previews.",
				Gives: openapi.Body{Kind: "text/html", Value: ""},
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token" + PlayerPath,
			Handle: s.handle(Call.player),
			Refuse: playerErrorPage,
			Doc: doc{
				ID:    "getLinkPlayer",
				Text:  "Get the small player of a link",
				More:  "Other sites may show it in a frame. The link must have `embed`.",
				Gives: openapi.Body{Kind: "text/html", Value: ""},
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/media/:ref",
			Handle: s.handle(Call.serveItem),
			Doc: doc{
				ID:     "downloadLinked",
				Text:   "Download one file of a link",
				With:   with{endpoint.RangeParam, endpoint.SaveParam},
				Gives:  openapi.Body{Kind: "*/*"},
				Ranges: true,
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/media/:ref/poster",
			Handle: s.handle(withItem(Call.poster)),
			Doc: doc{
				ID:    "getLinkedPoster",
				Text:  "Get the cover or video poster of a shared file",
				With:  with{endpoint.SizeParam},
				Gives: openapi.Body{Kind: "image/jpeg"},
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/media/:ref/thumbs.vtt",
			Handle: s.handle(withItem(Call.thumbs)),
			Doc: doc{
				ID:    "getLinkedThumbs",
				Text:  "Get the thumbnail index of a shared video",
				Gives: openapi.Body{Kind: "text/vtt", Value: ""},
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/media/:ref/thumbs/:n",
			Handle: s.handle(withItem(Call.thumbs)),
			Doc: doc{
				ID:    "getLinkedThumb",
				Text:  "Get a sprite sheet of up to 100 thumbnails",
				Gives: openapi.Body{Kind: "image/jpeg"},
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/media/:ref/waveform.json",
			Handle: s.handle(withItem(Call.SendWaveform)),
			Doc: doc{
				ID:    "getLinkedWaveform",
				Text:  "Get the waveform of a shared file",
				Gives: api.Waveform{},
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/media/:ref/hls/*part",
			Handle: s.handle(Call.hls),
			Doc: doc{
				ID:     "streamLinked",
				Text:   "Stream a shared file as HLS",
				More:   "Start with `master.m3u8`. A ladder has all its files here, also `manifest.mpd`.",
				With:   append(endpoint.StreamParams, endpoint.RangeParam),
				Gives:  endpoint.StreamBodies,
				Ranges: true,
			},
		},
		{
			Method: "GET",
			Path:   "/w/:token/archive",
			Handle: s.handle(Call.serveArchive),
			Doc: doc{
				ID:    "downloadLinkedArchive",
				Text:  "Download all files of a link as one zip file",
				Gives: openapi.Body{Kind: "application/zip"},
			},
		},
		{
			Method: "POST",
			Path:   "/w/:token/password",
			Handle: s.handle(Call.submitPassword),
			Doc: doc{
				ID:    "unlockLink",
				Text:  "Unlock a link with its password",
				More:  "The response sets a cookie that gives access to the link.",
				Takes: api.ShownPassword{Password: "correct horse"},
			},
		},
		{
			Method: "POST",
			Path:   "/w/:token/files",
			Handle: s.handle(Call.receiveFile),
			Doc: doc{
				ID:    "sendFile",
				Text:  "Send a file to the owner of a link",
				More:  "The body is the file. The link must be one for receiving files.",
				With:  with{openapi.Required(openapi.Query("name", "Name of the file", ""))},
				Takes: openapi.Body{Kind: "*/*"},
				Gives: api.Brought{},
			},
		},
		{
			Method: "GET",
			Path:   "/oembed",
			Handle: s.handle(Call.oEmbed),
			Doc: doc{
				ID:   "getEmbed",
				Text: "Get embed data for a link ([oEmbed](https://oembed.com))",
				More: "If the link has `embed`, `html` is a frame with its small player.",
				With: with{
					openapi.Required(openapi.Query("url", "Address of the link's page or player", "")),
					openapi.Query("format", "`json`", []string{"json"}),
					openapi.Query("maxwidth", "Maximum width", 0),
					openapi.Query("maxheight", "Maximum height", 0),
				},
				Gives: api.Embedded{},
			},
		},
	}}
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"s": "Secret part of a link",
	"w": "Secret part of a link",
}
