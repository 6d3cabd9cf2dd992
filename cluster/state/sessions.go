package state

import (
	"time"

	"malla/cluster/memdb"
)

// SessionLevel is the first format level at which sessions are listed and can be ended
// individually.
const SessionLevel = 5

// maxListed is how many sessions of a user are listed. Older ones stay valid, unlisted, until all
// sessions are ended.
const maxListed = 100

// A SessionID is shared by all tokens of one sign-in.
type SessionID string

// A Session is a sign-in that has been used. Tokens are valid without a record, so that users can
// sign in while the mesh has no quorum. The state only has to know which sessions have ended.
type Session struct {
	ID      SessionID `json:"id"`
	User    UserID    `json:"user"`
	Number  uint64    `json:"number"`           // [User.Session] of its tokens; sessions with an older number have ended
	Client  string    `json:"client,omitempty"` // app and operating system, as reported by the client
	From    string    `json:"from,omitempty"`   // client network
	BeganAt time.Time `json:"began_at"`
	SeenAt  time.Time `json:"seen_at"` // may lag by a few hours
	EndedAt time.Time `json:"ended_at,omitzero"`
	Goes    time.Time `json:"goes"` // when its last token expires
}

var sessions = table[Session]{Table: memdb.Table[Session]{
	Name: "sessions",
	Indexes: memdb.Indexes[Session]{
		"id":   memdb.Unique(func(s *Session) string { return key(string(s.ID)) }),
		"user": memdb.Sorted(func(s *Session) string { return key(string(s.User), uint64(s.SeenAt.UnixNano())) }),
		"goes": memdb.Sorted(func(s *Session) string { return key(uint64(s.Goes.Unix())) }),
	},
}}

// NoteUses records the use of sessions and API tokens. It ignores those that have ended in the
// meantime.
type NoteUses struct {
	Sessions []Session             `json:"sessions,omitempty"`
	Tokens   map[TokenID]time.Time `json:"tokens,omitempty"` // time of last use
}

func (NoteUses) level() int { return SessionLevel }

func (c NoteUses) apply(t *tx) (string, error) {
	for _, s := range c.Sessions {
		t.noteSession(s)
	}
	for id, at := range c.Tokens {
		if old := tokens.Get(t.records, "id", key(string(id))); old != nil && at.After(old.UsedAt) {
			x := *old
			x.UsedAt = at
			tokens.put(t, &x)
		}
	}
	return "", nil
}

func (t *tx) noteSession(s Session) {
	u := users.Get(t.records, "id", key(string(s.User)))
	if u == nil || !u.Active() || u.Session != s.Number {
		return
	}
	if old := sessions.Get(t.records, "id", key(string(s.ID))); old != nil {
		if old.User != s.User || !old.EndedAt.IsZero() || !s.SeenAt.After(old.SeenAt) {
			return
		}
		s.BeganAt = old.BeganAt
	}
	sessions.put(t, &s)
	var open []*Session
	for s := range sessions.Each(t.records, "user", key(string(s.User))) {
		if s.EndedAt.IsZero() {
			open = append(open, s)
		}
	}
	if len(open) > maxListed {
		sessions.drop(t, open[0])
	}
}

// EndSession revokes all tokens of one sign-in, on every node.
type EndSession struct {
	ID   SessionID `json:"id"`
	User UserID    `json:"user"`
	At   time.Time `json:"at"`
	Goes time.Time `json:"goes"` // when its last token expires
}

func (EndSession) level() int { return SessionLevel }

func (c EndSession) apply(t *tx) (string, error) {
	s := Session{ID: c.ID, User: c.User, BeganAt: c.At, SeenAt: c.At}
	if old := sessions.Get(t.records, "id", key(string(c.ID))); old != nil {
		if old.User != c.User {
			return "", Errorf(NotFound, "no such session")
		}
		s = *old
	}
	s.EndedAt, s.Goes = c.At, c.Goes
	sessions.put(t, &s)
	return string(s.ID), nil
}

// Session returns the session with the given ID, if it was recorded.
func (v *View) Session(id SessionID) (Session, bool) {
	return deref(sessions.Get(v.records, "id", key(string(id))))
}

// SessionsOf yields a user's active sessions, most recently used first.
func (v *View) SessionsOf(u User, now time.Time) func(yield func(*Session) bool) {
	return func(yield func(*Session) bool) {
		for s := range sessions.EachBackward(v.records, "user", key(string(u.ID))) {
			if s.EndedAt.IsZero() && s.Number == u.Session && now.Before(s.Goes) && !yield(s) {
				return
			}
		}
	}
}
