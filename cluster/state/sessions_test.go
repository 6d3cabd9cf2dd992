package state

import (
	"fmt"
	"testing"
	"time"
)

func TestSessionsAndTokensOfAUser(t *testing.T) {
	st := upgraded(t)
	session := func(id string, seen time.Duration) Session {
		return Session{ID: SessionID(id), User: "u1", Number: st.user("u1").Session, BeganAt: now, SeenAt: now.Add(seen), Goes: now.Add(seen + time.Hour)}
	}
	st.ok(EndSession{ID: "away", User: "u1", At: now, Goes: now.Add(time.Hour)})
	st.ok(NoteUses{Sessions: []Session{session("away", 1), session("here", 1)}})
	st.refused(EndSession{ID: "here", User: "u2", At: now}, NotFound)
	open := func() []Session { return collectValues(st.s.View().SessionsOf(st.user("u1"), now)) }
	if all := open(); len(all) != 1 || all[0].ID != "here" {
		t.Errorf("where one ended before it was told of, there are %+v, want length 1 and all[0].ID \"here\"", all)
	}
	for i := range maxListed {
		st.ok(NoteUses{Sessions: []Session{session(fmt.Sprint("s", i), time.Duration(i+2))}})
	}
	if all := open(); len(all) != maxListed || all[maxListed-1].ID != "s0" {
		t.Errorf("%d sessions are listed", len(all))
	}
	st.ok(AddToken{Token{ID: "t1", User: "u1", Name: "cron", Scopes: []TokenScope{TokenRead}, CreatedAt: now, ExpiresAt: now.Add(time.Minute)}})
	if c := (AddToken{Token{Scopes: []TokenScope{TokenBackup}}}); c.level() != 7 {
		t.Error("nodes of older versions refuse tokens for backups, and newer ones take them")
	}
	st.ok(EndSessions{User: "u1"})
	st.ok(NoteUses{Sessions: []Session{{ID: "late", User: "u1", Number: 1, SeenAt: now, Goes: now.Add(time.Hour)}}, Tokens: map[TokenID]time.Time{"t1": now, "none": now}})
	if x, _ := st.s.View().Token("t1"); len(open()) > 0 || !x.UsedAt.Equal(now) {
		t.Errorf("after all have ended there are %+v, and the token %+v", open(), x)
	}
	later := Sweep{Limit: 1000, At: now.Add(2 * time.Hour)}
	if st.ok(later); st.s.View().NeedsSweep(later) {
		t.Error("something stays for ever")
	}
	if _, there := st.s.View().Token("t1"); there {
		t.Error("a token that has expired stays")
	}
}

func collectValues[T any](seq func(func(*T) bool)) []T {
	var all []T
	for x := range seq {
		all = append(all, *x)
	}
	return all
}

func TestSessionRecordsOnlyLaterUsesByItsUser(t *testing.T) {
	st := upgraded(t)
	use := func(user UserID, after time.Duration) Session {
		at := now.Add(after)
		return Session{ID: "s", User: user, Number: st.user(user).Session, BeganAt: at, SeenAt: at, Goes: at.Add(time.Hour)}
	}
	revoked, want := use("u1", 9), use("u1", 5)
	revoked.Number, want.BeganAt = 0, now
	st.ok(NoteUses{Sessions: []Session{use("u1", 0), use("u1", 5), use("u1", 3), use("u2", 7), use("nobody", 8), revoked}})
	got, _ := st.s.View().Session("s")
	expectSame(t, "session", got, want)
	for at, n := range map[time.Time]int{want.Goes.Add(-1): 1, want.Goes: 0} {
		expectSame(t, fmt.Sprint("sessions at ", at), len(collect(st.s.View().SessionsOf(st.user("u1"), at))), n)
	}
}

func TestSessionStaysEndedUntilItsLastTokenExpires(t *testing.T) {
	st := upgraded(t)
	want := Session{ID: "s", User: "u1", Number: st.user("u1").Session, BeganAt: now, SeenAt: now, Goes: now.Add(time.Hour)}
	st.ok(NoteUses{Sessions: []Session{want}})
	later := want
	want.EndedAt, want.Goes = now.Add(time.Minute), now.Add(3*time.Hour)
	st.ok(EndSession{ID: "s", User: "u1", At: want.EndedAt, Goes: want.Goes})
	expectSame(t, "listed sessions", len(collect(st.s.View().SessionsOf(st.user("u1"), now))), 0)
	for i := range maxListed + 2 { // the session itself, and then enough others to fill the list
		later.SeenAt = later.SeenAt.Add(time.Second)
		st.ok(NoteUses{Sessions: []Session{later}})
		later.ID = SessionID(fmt.Sprint(i))
	}
	st.ok(Sweep{Limit: 1000, At: want.Goes.Add(-time.Second)})
	got, _ := st.s.View().Session("s")
	expectSame(t, "session", got, want)
}
