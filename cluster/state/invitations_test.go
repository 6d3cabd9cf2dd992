package state

import (
	"fmt"
	"testing"
	"time"
)

// expectTickets checks which invitations and reset tokens are valid.
func (st *story) expectTickets(at time.Time, want string) {
	st.t.Helper()
	var ids []TicketID
	invitations := 0
	for x := range st.s.View().Tickets() {
		if _, valid := st.s.View().Ticket(x.ID, at); valid {
			if ids = append(ids, x.ID); x.User == "" {
				invitations++
			}
		}
	}
	expectWords(st.t, "valid tickets", ids, want)
	expectSame(st.t, "listed invitations", len(collect(st.s.View().Invitations(at))), invitations)
}

func resetTicket(id TicketID, user UserID) AddTicket {
	return AddTicket{ID: id, User: user, By: "root", For: time.Hour, At: now}
}

func TestTicketWorksOnceForItsPurposeUntilItExpires(t *testing.T) {
	for name, use := range map[TicketID]func(TicketID, time.Time) Command{
		"reset": func(id TicketID, at time.Time) Command { return UsePasswordTicket{Ticket: id, Password: "new", At: at} },
		"invitation": func(id TicketID, at time.Time) Command {
			return UseInvitation{AddUser{ID: "u9", Name: "new", Password: "phc", At: at}, id}
		},
		"single sign-on": func(id TicketID, at time.Time) Command {
			return JoinBy{MakeUser{ID: "u9", Name: "new", Role: Member, At: at}, Identity{Issuer: family, Subject: "9"}, id}
		},
	} {
		t.Run(string(name), func(t *testing.T) {
			st, end := at(t, Level), now.Add(time.Hour)
			right := TicketID(st.ok(AddTicket{ID: "invitation", Role: Viewer, By: "root", For: time.Hour, At: now}))
			wrong := TicketID(st.ok(resetTicket("reset", "u1")))
			if name == "reset" {
				right, wrong = wrong, right
			}
			st.expectTickets(end.Add(-1), "invitation reset")
			st.expectTickets(end, "")
			st.refused(use(wrong, now), NotFound)
			st.refused(use(right, end), NotFound)
			st.ok(use(right, end.Add(-1)))
			st.refused(use(right, now), NotFound)
			st.expectTickets(now, string(wrong))
			if name != "reset" {
				expectSame(t, "role", st.user("u9").Role, Viewer)
			}
			st.ok(RemoveTicket{wrong})
			st.expectTickets(now, "")
		})
	}
}

func TestTicketForAResetReplacesTheUsersEarlierOne(t *testing.T) {
	st := at(t, Level)
	st.ok(resetTicket("first", "u1"))
	st.ok(resetTicket("bobs", "u2"))
	st.ok(resetTicket("second", "u1"))
	st.expectTickets(now, "bobs second")
	st.refused(UsePasswordTicket{Ticket: "second", At: now}, Invalid)
	st.ok(UsePasswordTicket{Ticket: "second", Password: "new", At: now})
	expectSame(t, "password", st.user("u1").Password, "new")
}

func TestTicketRefusals(t *testing.T) {
	st := at(t, Level)
	const month = 30 * 24 * time.Hour
	for lasts, want := range map[time.Duration]bool{time.Minute - 1: false, time.Minute: true, month: true, month + 1: false} {
		_, err := st.do(AddTicket{ID: "t", Role: Member, By: "root", For: lasts, At: now})
		expectSame(t, fmt.Sprint("a ticket may last ", lasts), err == nil, want)
	}
	st.refused(AddTicket{ID: "t", Role: "king", By: "root", For: time.Hour, At: now}, Invalid)
	st.refused(resetTicket("t", "nobody"), NotFound)
}

func TestTicketNeedsAnActiveAdministrator(t *testing.T) {
	st := at(t, RevokeLevel-1)
	st.ok(AddTicket{ID: "old", Role: Admin, By: "boss", For: time.Hour, At: now})
	st.ok(ChangeUser{User: "boss", Locked: new(true), At: now})
	st.raise()
	st.expectTickets(now, "")
	for _, by := range []UserID{"boss", "u1", "nobody"} {
		st.refused(AddTicket{ID: "t", Role: Member, By: by, For: time.Hour, At: now}, Denied)
	}
}

func TestTicketRoleOutlastsTheProvidersClaim(t *testing.T) {
	for _, invited := range []Role{Admin, Member} {
		st := at(t, Level)
		st.ok(AddTicket{ID: "t", Role: invited, By: "root", For: time.Hour, At: now})
		st.ok(JoinBy{MakeUser{ID: "u9", Name: "new", Role: Admin, At: now}, Identity{Issuer: family, Subject: "9", Admin: true}, "t"})
		st.ok(FollowClaim{Issuer: family, Subject: "9", At: now})
		expectSame(t, "role", st.user("u9").Role, invited)
	}
}
