// Package library has the REST routes that list, search and edit a library: files, folders, albums, series, playlists,
// ratings and the trash. They only translate HTTP; the rules are in package malla/node/library.
package library

import (
	"context"

	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/items"
	"malla/httpapi/openapi"
	"malla/node/library"
	"malla/node/library/catalog"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// Config holds what a [Server] needs. The fields that httpapi.Config also has are documented there.
type Config struct {
	Env            endpoint.Env
	Items          *items.Presenter
	SearchTMDB     func(ctx context.Context, kind, title string) ([]library.Candidate, error)
	SearchTMDBPage func(ctx context.Context, s library.Subject, typed string, page int) (found []library.Candidate, more bool, err error)
	Preview        func(ctx context.Context, m *state.Media, part string) ([]byte, error) // reads a part of a preview pack
	Text           func(context.Context, *state.Media) ([]byte, error)                    // reads a small sidecar file
	Deleted        func()                                                                 // counts a deletion

	// DeleteWaiting answers a request to delete an upload that waits on this node, and reports whether the id is that of one.
	DeleteWaiting func(endpoint.Core, state.MediaID) (bool, error)
}

// A Server serves the library on one node.
type Server struct {
	Config
	texts    mediaJSONCache
	searched library.TextCache
}

// New returns a server.
func New(cfg Config) *Server {
	s := &Server{Config: cfg}
	s.texts.wire, s.texts.folderVersion = cfg.Items.Media, func() uint64 {
		v := cfg.Env.View()
		return max(v.PathsChanged(), v.WorksChanged(), catalog.Of(v).Version())
	}
	return s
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

// Routes returns the routes of the library.
func (s *Server) Routes() []endpoint.Group {
	return []endpoint.Group{s.fileRoutes(), s.folderRoutes(), s.musicRoutes(), s.trashRoutes()}
}

// Parameters of several lists.
var (
	wordsParam     = openapi.Query("q", "Search words. All of them must be in the name or the tags", "")
	favouriteParam = openapi.Query("favourite", "`true`: only your favourites", false)
	audiobookParam = openapi.Query("audiobook", "`true`: only audiobooks. `false`: no audiobooks", false)
	genreParam     = openapi.Query("genre", "Only songs and films of this genre", "")
	whoseParam     = openapi.Query("whose", "`shared`: files shared with you. `all`: those and your own", []string{"mine", "shared", "all"})
	offsetParam    = openapi.Query("offset", "Number of results to skip", 0)
	letterParam    = openapi.Query("letter", "Start at this letter, from `a` to `z`. The order must be by title or artist", "")
)

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"series":  "Id of a series",
	"artists": "Id of an artist",
	"folders": "Path of a folder, such as `Films/Heat (1995)`",
	"trash":   "Id or former path of a file in the trash",
}
