package sharing

import (
	"encoding/base64"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

func (c call) grantMedia() error { return c.addGrant(state.OneItem, c.Param("ref")) }

func (c call) grantAlbum() error { return c.addGrant(state.OneAlbum, c.Param("id")) }

func (c call) grantPlaylist() error { return c.addGrant(state.OnePlaylist, c.Param("id")) }

func (c call) grantLibrary() error { return c.addGrant(state.WholeLibrary, "") }

func (c call) addGrant(scope state.Scope, ref string) error {
	var ask api.Opening
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	g, err := c.Library().Grant(state.Grant{Scope: scope, Ref: ref, AnyVersion: ask.AnyVersion}, ask.User)
	if err != nil {
		return err
	}
	return c.SendJSON(c.grantOf(&g))
}

func (c call) grantOf(g *state.Grant) api.Grant {
	wire := api.Grant{
		ID:        base64.RawURLEncoding.EncodeToString([]byte(g.LastingID())),
		Scope:     string(g.Scope),
		Ref:       library.SharedRef(c.View(), g),
		User:      library.Everyone,
		CreatedAt: api.WireTime(g.CreatedAt),
	}
	if g.To != "" {
		u, _ := c.View().User(g.To)
		wire.User = u.Name
	}
	switch g.Scope {
	case state.OneItem:
		m, _ := c.View().Media(state.MediaID(g.Ref))
		if x, ok := c.View().Trashed(state.MediaID(g.Ref)); ok {
			m = x.Media
		}
		wire.Name, wire.AnyVersion = m.Name, g.AnyVersion
	case state.OnePlaylist:
		p, _ := c.View().Playlist(state.PlaylistID(g.Ref))
		wire.Name = p.Name
	case state.OneAlbum:
		wire.Name, wire.LeftOutFiles = c.Library().SharedAlbumTitle(g), library.LeftOutPaths(c.View(), g)
		wire.LeftOut = len(wire.LeftOutFiles)
	}
	return wire
}

// grantList lists what the caller shares with other users.
type grantList struct {
	Grants []api.Grant `json:"grants"`
}

func (c call) listGrants() error {
	list := grantList{[]api.Grant{}}
	for g := range c.View().GrantsOf(c.UserID()) {
		list.Grants = append(list.Grants, c.grantOf(g))
	}
	return c.SendJSON(list)
}

func (c call) removeGrant() error {
	for g := range c.View().GrantsOf(c.UserID()) {
		if base64.RawURLEncoding.EncodeToString([]byte(g.LastingID())) != c.Param("id") {
			continue
		}
		if err := c.Library().Unshare(*g); err != nil {
			return err
		}
		return c.SendJSON(api.Done{OK: true})
	}
	return state.Errorf(state.NotFound, "this is not shared with anyone")
}
