package playback

import (
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

// readableItem returns the requested item if the caller may read it, by token or by signed URL.
func (c call) readableItem() (state.Media, endpoint.SendOptions, error) {
	if c.Caller().Linked {
		return c.linkedItem()
	}
	m, err := c.Library().Item(c.Param("ref"))
	u, session := c.Caller().User, c.Caller().Session
	return m, endpoint.SendOptions{Allowed: func(view *state.View) bool {
		now, ok := view.Media(m.ID)
		return ok && view.MayRead(u.ID, &now) && !c.Env.Sessions.Ended(view, u, session)
	}}, err
}

func (c call) linkedItem() (state.Media, endpoint.SendOptions, error) {
	id, q := state.MediaID(c.Param("ref")), c.R().URL.Query()
	m, err := c.Env.Links.Verify(c.View(), id, q)
	return m, endpoint.SendOptions{Embed: true, Allowed: func(view *state.View) bool {
		_, err := c.Env.Links.Verify(view, id, q)
		return err == nil
	}}, err
}

// signMedia creates a URL that opens one item without credentials for ?minutes=. The default is the
// maximum, because playing a video takes many requests.
func (c call) signMedia() error {
	m, err := c.Library().Item(c.Param("ref"))
	if err != nil {
		return err
	}
	most := auth.LinkTime(m.Content.Duration)
	ttl := most
	if text := c.Query("minutes"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > int(most.Minutes()) {
			return state.InvalidField("minutes", "must be from 1 to %d", int(most.Minutes()))
		}
		ttl = time.Duration(n) * time.Minute
	}
	query, expires := c.Env.Links.SignFor(c.Caller(), m.ID, ttl)
	if c.View().Level() < state.RevokeLevel { // the player may reach a node that is not upgraded
		query, expires = c.Env.Links.Sign(c.Caller().User, m.ID, ttl)
	}
	path := "/media/" + string(m.ID) + "?" + query
	return c.SendJSON(api.SignedURL{URL: path, DeviceURL: c.DeviceURL() + path, ExpiresIn: int(ttl.Minutes()), ExpiresAt: api.WireTime(expires)})
}

// orApp fills in the access check for an app, if how has none.
func (c call) orApp(m *state.Media, how endpoint.SendOptions) endpoint.SendOptions {
	if how.Allowed == nil {
		how.Allowed = c.appMay(m.ID)
	}
	return how
}

// appMay returns a function that reports whether the caller's app may still read the item. It is
// checked throughout a response.
func (c call) appMay(id state.MediaID) func(*state.View) bool {
	user, app := c.UserID(), c.Caller().Session.Token
	return func(view *state.View) bool {
		now, there := view.File(id)
		_, lives := view.Token(app)
		u, _ := view.User(user)
		return there && lives && u.Active() && view.MayRead(user, &now)
	}
}
