package library

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// A reader is a request that only reads a view.
type reader struct {
	endpoint.Request
	view *state.View
	user state.UserID
}

func (r reader) View() *state.View     { return r.view }
func (r reader) Library() library.User { return library.Reader(r.view, r.user) }

// PlaylistOf returns a playlist as the list of a user's playlists has it.
func PlaylistOf(view *state.View, user state.UserID, p *state.Playlist) api.Playlist {
	return call{Request: reader{view: view, user: user}}.playlistOf(p, false)
}
