package accounts

import (
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// listSessions lists the caller's sessions, the current one first.
func (c call) listSessions() error {
	mine := c.CurrentSession()
	if known, ok := c.View().Session(mine.ID); ok {
		mine.BeganAt = known.BeganAt
	}
	list := api.SessionList{Sessions: []api.SignedIn{signedIn(mine)}}
	list.Sessions[0].Current = true
	for s := range c.View().SessionsOf(c.Caller().User, c.Env.Now()) {
		if s.ID != mine.ID {
			list.Sessions = append(list.Sessions, signedIn(*s))
		}
	}
	return c.SendJSON(list)
}

func signedIn(s state.Session) api.SignedIn {
	return api.SignedIn{ID: string(s.ID), Client: s.Client, From: s.From, BeganAt: api.WireTime(s.BeganAt), SeenAt: api.WireTime(s.SeenAt)}
}

// endSession ends one of the caller's sessions on all nodes. The ID "current" means the session of
// the request.
func (c call) endSession() error {
	id, mine := state.SessionID(c.Param("id")), c.Caller().Session.SignIn
	if id == "current" {
		id = mine
	}
	if _, ok := c.View().Session(id); id != mine && !ok {
		if err := c.Refresh(); err != nil {
			return err
		}
	}
	if known, ok := c.View().Session(id); id != mine && (!ok || known.User != c.UserID() || !known.EndedAt.IsZero()) {
		return state.Errorf(state.NotFound, "no such session: it has already ended")
	}
	now, keep := c.Env.Now().UTC(), auth.SessionTime+time.Hour
	if c.View().OfflineMode() {
		keep += state.OfflineCutOff // its uploads may wait on some node for that long
	}
	if _, err := c.Propose(state.EndSession{ID: id, User: c.UserID(), At: now, Goes: now.Add(keep)}); err != nil {
		if id == mine && c.View().OfflineMode() {
			c.Cookies.Clear(c.W(), c.R()) // an outage can last for weeks, and others may use this browser
		}
		return err
	}
	if id == mine {
		c.Cookies.Clear(c.W(), c.R())
	}
	return c.SendJSON(api.Done{OK: true})
}

// endOtherSessions ends all other sessions. This one continues with the token in the response.
func (c call) endOtherSessions() error {
	if _, err := c.Propose(state.EndSessions{User: c.UserID()}); err != nil {
		return err
	}
	u, _ := c.View().User(c.UserID())
	token, err := c.Sessions.Renew(u, c.Caller().Session) // not a fresh sign-in: no password was given
	if err != nil {
		return err
	}
	return c.sendSession(u, token)
}
