package httpapi

import (
	"malla/cluster/state"
	"malla/httpapi/api"
)

// setPosition saves the caller's playback position. It reaches all nodes within seconds.
func (c *call) setPosition() error {
	var ask Progressed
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
func (c *call) personal(m *state.Media) Personal {
	p, taste := c.Library().Position(m.ID), c.Library().RatingOf(m)
	taste.LaterAt = c.Library().LaterAt(taste)
	all := Personal{Owner: c.Library().OtherUserName(m.Owner), Position: p.Seconds, Seen: p.Seen, AwayAt: api.WireTime(c.absent(m).since), Taste: userDataOf(taste)}
	if c.view.UserDataWaits(c.UserID(), m.ID) {
		all.Waiting = api.WaitingChanges
	}
	if p.Seconds > 0 || p.Seen {
		all.WatchedAt = api.WireTime(p.At)
	}
	if m.Owner == c.UserID() {
		all.Path = c.view.PathOf(m)
	}
	return all
}

// itemOf converts an item to its API type, with the caller's personal fields.
func (c *call) itemOf(m *state.Media) Media {
	item := c.api.mediaOf(m)
	item.Personal = c.personal(m)
	return item
}
