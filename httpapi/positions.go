package httpapi

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// setPosition saves the caller's playback position. It reaches all nodes within seconds.
func (c *call) setPosition() error {
	var ask api.Progressed
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if ask.Dismissed == nil || ask.Seconds != nil || ask.Seen != nil {
		if err := c.Library().SavePosition(c.Param("ref"), ask.Seconds, ask.Seen); err != nil {
			return err
		}
	}
	if ask.Dismissed != nil {
		if err := c.Library().Dismiss(c.Param("ref"), *ask.Dismissed); err != nil {
			return err
		}
	}
	return c.SendJSON(api.Done{OK: true})
}

// personal returns the fields of an item that depend on the caller.
func (c *call) personal(m *state.Media) api.Personal {
	p, taste := c.Library().PositionOfItem(m), c.Library().RatingOf(m)
	taste.LaterAt = c.Library().LaterAt(taste)
	all := api.Personal{Owner: c.Library().OtherUserName(m.Owner), Position: p.Seconds, Seen: p.Seen, AwayAt: api.WireTime(c.absent(m).since), Taste: userDataOf(taste)}
	if c.view.UserDataWaits(c.UserID(), m.ID) {
		all.Waiting = api.WaitingChanges
	}
	if p.Seconds > 0 || p.Seen {
		all.WatchedAt = api.WireTime(p.At)
	}
	setVersions(&all, c.Library(), m)
	if m.Owner == c.UserID() {
		all.Path = c.view.PathOf(m)
	}
	return all
}

// setVersions sets the fields that say how an item relates to the other versions that a user may read.
func setVersions(p *api.Personal, u library.User, m *state.Media) {
	if n := len(u.Versions(m)); n > 1 {
		p.Versions = n
	}
	if id := u.ListedAs(m); id != m.ID {
		p.VersionOf = string(id)
	}
}

// itemOf converts an item to its API type, with the caller's personal fields.
func (c *call) itemOf(m *state.Media) api.Media {
	item := c.api.mediaOf(m)
	item.Personal = c.personal(m)
	return item
}
