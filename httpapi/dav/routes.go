package dav

import (
	"io"
	"net/http"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// Prefix is the URL path under which WebDAV is served.
const Prefix = "/dav"

// New returns the WebDAV routes.
func New(env endpoint.Env) endpoint.Group {
	s := &server{env, &Locks{Keys: env.Keys, Self: env.Self, Now: env.Now}, &JunkFiles{Now: env.Now}}
	destination := openapi.Header("Destination", "The new address")
	// Windows omits the trailing slash of the root and does not follow a redirect there.
	return endpoint.Group{Name: "Apps", Public: true, Foreign: true, Root: Prefix, Routes: []endpoint.Route{
		{
			Method: "OPTIONS",
			Path:   "/",
			Handle: serveRoot,
			Doc:    doc{Text: "Check for WebDAV, as Windows does before it opens `/dav/`"},
		},
		{
			Method: "PROPFIND",
			Path:   "/",
			Handle: serveRoot,
			Doc:    doc{Text: "Check for WebDAV, as Windows does before it opens `/dav/`"},
		},
		{
			Method: "OPTIONS",
			Path:   "/dav/*path",
			Handle: serveRoot,
			Doc:    doc{Text: "List supported WebDAV features"},
		},
		{
			Method: "GET",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc: doc{
				Text:  "Download a file, or list a folder as a web page",
				More:  "WebDAV (RFC 4918, class 2). Use HTTP Basic authentication with an app password. See `docs/apps.md` in the manual.",
				With:  with{endpoint.RangeParam},
				Gives: openapi.Body{Kind: "*/*"},
			},
		},
		{
			Method: "PROPFIND",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc: doc{
				Text:  "Get the properties of a file, or of a folder and its contents",
				More:  "`Depth` must be `0` or `1`.",
				Gives: openapi.Body{Kind: "text/xml"},
			},
		},
		{
			Method: "PUT",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc: doc{
				Text: "Write a file of any kind",
				More: "The app needs permission to change files, here and for all routes below.",
				With: with{
					openapi.Header("If-Match", "The expected `ETag`"),
					openapi.Header("If-None-Match", "`*`: only if there is no such file"),
				},
				Takes: openapi.Body{Kind: "*/*"},
			},
		},
		{
			Method: "DELETE",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc:    doc{Text: "Move a file or a folder to the trash"},
		},
		{
			Method: "MKCOL",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc:    doc{Text: "Create a folder"},
		},
		{
			Method: "COPY",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc: doc{
				Text: "Copy a file or a folder",
				With: with{destination},
			},
		},
		{
			Method: "MOVE",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc: doc{
				Text: "Move or rename a file or a folder",
				With: with{destination},
			},
		},
		{
			Method: "PROPPATCH",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc: doc{
				Text: "Set properties of a file or a folder",
				More: "Up to 8 KB.",
			},
		},
		{
			Method: "LOCK",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc:    doc{Text: "Lock a file or a folder on this node"},
		},
		{
			Method: "UNLOCK",
			Path:   "/dav/*path",
			Handle: s.serve,
			Doc:    doc{Text: "Unlock a file or a folder"},
		},
	}}
}

type server struct {
	env   endpoint.Env
	locks *Locks
	junk  *JunkFiles
}

// serveRoot handles the requests that clients send before they authenticate. Windows also queries every
// parent of the folder it was given.
func serveRoot(c endpoint.Request) error {
	Options(c.W().Header())
	if c.R().Method == http.MethodOptions {
		c.W().WriteHeader(http.StatusOK)
		return nil
	}
	c.W().Header().Set("Content-Type", "application/xml; charset=utf-8")
	c.W().WriteHeader(http.StatusMultiStatus)
	io.WriteString(c.W(), RootListing(Prefix, c.R().Header.Get("Depth"))) // fails only if the client has disconnected
	return nil
}

// serve authenticates and handles a WebDAV request.
func (s *server) serve(c endpoint.Request) error {
	if err := s.signIn(c); err != nil {
		return err
	}
	if err := c.Admit(); err != nil {
		return err
	}
	user, err := endpoint.PathLibrary(c)
	if err != nil {
		return err
	}
	answer := Call{
		User: user, W: c.W(), R: c.R(), Request: c, Locks: s.locks, Litter: s.junk,
		Elsewhere: func(node string) { c.Repeat(node, "Authorization", "Lock-Token") },
	}
	return answer.Answer()
}

// signIn authenticates the request with an app password, sent by HTTP Basic.
func (s *server) signIn(c endpoint.Request) error {
	name, password, given := c.R().BasicAuth()
	c.W().Header().Set("WWW-Authenticate", `Basic realm="malla", charset="UTF-8"`)
	if !given {
		return endpoint.Unauthorized("sign in with your user name and an app password, which you can create under Settings")
	}
	name = name[strings.LastIndexByte(name, '\\')+1:] // Windows prefixes the machine name
	right, err := c.SignIn(name+"\n"+password, s.env.AppByName(name, func(secret string) bool { return auth.ConstantTimeEqual(password, secret) }))
	if err == nil && !right {
		return endpoint.Unauthorized("wrong user name or password: apps need an app password, which you can create under Settings")
	}
	if err == nil {
		c.W().Header().Del("WWW-Authenticate")
	}
	return err
}

// receive stores the request body as a file.
func (c *Call) receive(one state.Arrival) (state.Media, error) {
	size := c.R.ContentLength
	if told, err := strconv.ParseInt(c.R.Header.Get("X-Expected-Entity-Length"), 10, 64); err == nil && size < 0 {
		size = told // macOS uses chunked encoding and announces the size in this header
	}
	return c.Request.Receive(one, size, c.Request.Body(), nil)
}
