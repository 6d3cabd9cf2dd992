package items

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/node/library"
)

// Item converts an item to its API type, with the caller's personal fields.
func (c *Viewer) Item(m *state.Media) api.Media {
	item := c.presenter.Media(m)
	item.Personal = c.Personal(m)
	return item
}

// Personal returns the fields of an item that depend on the caller.
func (c *Viewer) Personal(m *state.Media) api.Personal {
	p, taste := c.Library().PositionOfItem(m), c.Library().RatingOf(m)
	taste.LaterAt = c.Library().LaterAt(taste)
	all := api.Personal{
		Owner:    c.Library().OtherUserName(m.Owner),
		Position: p.Seconds,
		Seen:     p.Seen,
		AwayAt:   api.WireTime(c.Absent(m).Since),
		Taste:    UserData(taste),
	}
	if c.View().UserDataWaits(c.UserID(), m.ID) {
		all.Waiting = api.WaitingChanges
	}
	if p.Seconds > 0 || p.Seen {
		all.WatchedAt = api.WireTime(p.At)
	}
	SetVersions(&all, c.Library(), m)
	if m.Owner == c.UserID() {
		all.Path = c.View().PathOf(m)
	}
	return all
}

// SetVersions sets the fields that say how an item relates to the other versions that a user may read.
func SetVersions(p *api.Personal, u library.User, m *state.Media) {
	if n := len(u.Versions(m)); n > 1 {
		p.Versions = n
	}
	if id := u.ListedAs(m); id != m.ID {
		p.VersionOf = string(id)
	}
}

// UserData converts a rating to its API type.
func UserData(x state.Rating) api.Taste {
	return api.Taste{FavouriteAt: api.WireTime(x.FavouriteAt), Rating: x.Rating, Plays: x.Plays, PlayedAt: x.PlayedAt(), LaterAt: api.WireTime(x.LaterAt)}
}

// InScope returns the file of the request, or else a version of the film, if one is given.
// For another user's file, a token needs the scope read.
func (c *Viewer) InScope(film string) (state.Media, error) {
	m, err := c.Library().ItemOrVersion(c.Param("ref"), film)
	if err == nil && m.Owner != c.UserID() {
		err = c.Caller().CheckScope(auth.Read)
	}
	return m, err
}
