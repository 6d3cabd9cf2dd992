// Package endpoint is the interface between httpapi and the packages that define routes: the
// protocols (WebDAV, S3, Subsonic, public links, podcasts) and parts of the REST API (accounts,
// jobs, nodes).
//
// Such a package returns a [Group] of routes and is registered with one line in httpapi/groups.go.
// Its handlers read the request, call the library and write the response. httpapi takes care of
// authorization, limits, consistency, logging, metrics and file transfer.
package endpoint

import (
	"context"
	"log/slog"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/openapi"
)

// A Group is a set of routes from one package.
type Group struct {
	Name   string // of their heading in /openapi.json
	Routes []Route
	// Public routes need no Right and no Scope: they authenticate callers themselves.
	Public bool
	// Foreign leaves the routes out of /openapi.json, which cannot describe their methods.
	Foreign bool
	// Root is a path that is also served with a trailing slash, without a redirect.
	Root string
	// SecretPaths lists path prefixes after which a path grants access. Only the prefix is logged.
	SecretPaths []string
	// PathParams describes path parameters for /openapi.json. Its keys are the path segments before them.
	PathParams map[string]string
}

// A Route is one method at one path. Every GET route also answers HEAD.
type Route struct {
	Method string
	Path   string     // httprouter pattern
	Right  auth.Right // who may call it
	Scope  auth.Scope // API token scopes that it accepts
	Handle func(Request) error
	Doc    openapi.Operation
	// Refuse writes an error in the protocol's own format and reports whether it did. Otherwise the
	// client gets a problem document. It may be nil.
	Refuse func(Request, *api.Problem) bool
}

// Env gives a package access to its node.
type Env struct {
	Version  string
	MeshID   string
	Self     func() string // ID of this node
	Now      func() time.Time
	Keys     func() [][]byte // secrets of the mesh; the first one signs
	Links    *auth.Links
	Sessions *auth.Sessions
	Codecs   func(state.Content) string // RFC 6381 codec string
	Logger   *slog.Logger

	// Settings returns the mesh's settings, or this node's flags if the view has none.
	Settings func(*state.View) state.Settings
	// View returns the latest state. Handlers use [Request.View] instead.
	View func() *state.View
	// Propose commits a command without affecting any response.
	Propose func(context.Context, state.Command) (state.Result, error)
	// Isolated returns an error if this node has been cut off for too long to trust the view.
	Isolated func(*state.View) error
	// Offline reports whether this node is cut off from the mesh for more than a moment.
	Offline func() bool
	// CountLater records an upload through a link as soon as the mesh can commit it.
	CountLater func(state.FillInbox)
	// EvenTime is the interval to which the time of an upload through a link is rounded up.
	EvenTime time.Duration
}

// Parameters shared by routes of several packages.
var (
	RangeParam  = openapi.Header("Range", "Part of the file, such as `bytes=0-1023`")
	LimitParam  = openapi.Query("limit", "Page size: up to 1000, for conversions up to 200", 0)
	CursorParam = openapi.Query("cursor", "`next` from the previous response, to get the next page", "")
	SaveParam   = openapi.Query("download", "`1`: download as an attachment, with the file's name and edited tags", []string{"1"})
	SizeParam   = openapi.Query("size", "Maximum length of the longer side in pixels: `160`, `320` (default), `640`, or `1280` for wide images",
		[]string{"160", "320", "640", "1280"})
	StreamParams = []openapi.Parameter{
		openapi.Query("burn", "Number of an image-based subtitle track to burn into the video", ""),
		openapi.Query("bitrate", "Leave out qualities above this many bits per second, except the lowest. For `master.m3u8`", 0),
		openapi.Query("sound", "Name of the default audio track, such as `a2`. For `master.m3u8`", ""),
		openapi.Query("captions", "Name of the default subtitle track, such as `s3`. For `master.m3u8`", ""),
	}
	// StreamBodies are the parts of an HLS stream.
	StreamBodies = []openapi.Body{{Kind: PlaylistType, Value: ""}, {Kind: "*/*"}}
)

// Await returns the first view for which done is true, or the current one after the time limit or when ctx ends.
func (e Env) Await(ctx context.Context, limit time.Duration, done func(*state.View) bool) *state.View {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		view := e.View()
		if done(view) || ctx.Err() != nil {
			return view
		}
		select {
		case <-view.Changed():
		case <-ctx.Done():
		}
	}
}
