package httpapi

import (
	"time"

	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

// recordUse records that the caller's token or session was used.
func (c *call) recordUse() {
	switch s := c.caller.Session; {
	case s.Token != "":
		c.api.notes.UseToken(s.Token)
	case s.SignIn != "":
		c.api.notes.UseSession(s.SignIn, c.CurrentSession)
	}
}

// CurrentSession returns the caller's session as it is stored in the state.
func (c *call) CurrentSession() state.Session {
	now := c.api.cfg.Now().UTC()
	return state.Session{
		ID: c.caller.Session.SignIn, User: c.UserID(), Number: c.caller.User.Session,
		Client: auth.DescribeUserAgent(c.r.UserAgent()), From: c.Network(), BeganAt: c.caller.Session.Began.UTC(), SeenAt: now, Goes: now.Add(auth.SessionTime),
	}
}

func (c *call) renewCookie() error {
	token, err := c.api.sessions.Renew(c.caller.User, c.caller.Session)
	if err != nil {
		return err
	}
	c.api.cookies.Set(c.w, c.r, token)
	return nil
}

// Network returns the client's network, the key for rate limits.
func (c *call) Network() string { return auth.VisitorOf(c.r).Network }

// checkThrottle returns an error if key is being throttled.
func (c *call) checkThrottle(t interface {
	Wait(key string) time.Duration
}, key string) error {
	if wait := t.Wait(key); wait > 0 {
		return endpoint.TooManyAttempts(wait, "")
	}
	return nil
}

// setupOpen reports whether the mesh is waiting for its first administrator.
func (a *API) setupOpen(view *state.View) bool {
	return a.cfg.SetupToken != nil && !view.HasAdmin()
}

// AsGuest marks the rest of the call as work for a guest.
func (c *call) AsGuest(link *state.Share) {
	who := tracing.Guest{Link: string(link.ID), Visitor: c.api.links.NetworkPseudonym(&state.Share{}, c.Network())}
	c.r = c.r.WithContext(tracing.WithGuest(c.r.Context(), who))
}
