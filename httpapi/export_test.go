package httpapi

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
)

// PacedWriter returns the writer that a long response would use.
func (a *API) PacedWriter(allowed func(*state.View) bool) *transfer.Writer {
	return (&call{api: a}).PacedWriter(allowed)
}

// AllRoutes returns the routes of a node.
func AllRoutes() (all []endpoint.Route) {
	for _, rt := range allRoutes(new(API).groups()) {
		all = append(all, endpoint.Route{Method: rt.method, Path: rt.path, Right: rt.right, Scope: rt.scope, Doc: rt.doc})
	}
	return all
}

// Sets of routes that get special treatment.
var (
	ServedWhenIsolated = servedWhenIsolated
	SameOriginRoutes   = sameOriginRoutes
)

// PlaylistOf returns a playlist as the list of a user's playlists has it.
func (a *API) PlaylistOf(user state.UserID, p *state.Playlist) api.Playlist {
	return (&call{api: a, view: a.cfg.State.View(), caller: auth.Caller{User: state.User{ID: user}}}).playlistOf(p, false)
}
