package settings

import (
	"strings"

	"malla/cluster/state"
)

// Values of the televisions setting.
const (
	televiseNothing  = "off"
	televiseHouse    = "house"
	televiseUser     = "user:"
	televisePlaylist = "playlist:"
)

// formatTelevisions formats the televisions setting. A deleted user or playlist becomes "off".
func formatTelevisions(view *state.View, t state.Televisions) string {
	switch {
	case t.House:
		return televiseHouse
	case t.User != "":
		if u, ok := view.User(t.User); ok {
			return televiseUser + u.Name
		}
	case t.Playlist != "":
		if _, ok := view.Playlist(t.Playlist); ok {
			return televisePlaylist + string(t.Playlist)
		}
	}
	return televiseNothing
}

// parseTelevisions parses the televisions setting. A playlist is given by id or name, and the
// administrator must be able to read it.
func (c call) parseTelevisions(text string) (state.Televisions, error) {
	name, isUser := strings.CutPrefix(text, televiseUser)
	list, isList := strings.CutPrefix(text, televisePlaylist)
	switch {
	case text == televiseNothing:
		return state.Televisions{}, nil
	case text == televiseHouse && !c.View().HasHousehold(c.UserID()):
		return state.Televisions{}, state.InvalidField("televisions", "there is no family library yet: choose one under Users, or with malla users house NAME")
	case text == televiseHouse:
		return state.Televisions{House: true}, nil
	case isUser:
		u, ok := c.View().UserByName(name)
		if !ok {
			return state.Televisions{}, state.InvalidField("televisions", "%q has no account here", state.Shorten(name))
		}
		return state.Televisions{User: u.ID}, nil
	case isList:
		var named []state.PlaylistID
		for p := range c.Library().Playlists() {
			if string(p.ID) == list {
				return state.Televisions{Playlist: p.ID}, nil
			}
			if p.Name == list {
				named = append(named, p.ID)
			}
		}
		switch len(named) {
		case 0:
			return state.Televisions{}, state.InvalidField("televisions", "you have no playlist %q", state.Shorten(list))
		case 1:
			return state.Televisions{Playlist: named[0]}, nil
		}
		return state.Televisions{}, state.InvalidField("televisions", "you have %d playlists with that name: use an id from GET /playlists", len(named))
	}
	return state.Televisions{}, state.InvalidField("televisions", "%q: must be off, house, user:NAME or playlist:NAME", state.Shorten(text))
}
