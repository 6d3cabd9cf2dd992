package state

import (
	"testing"
	"time"
)

func TestJoinCodeWorksForAnHour(t *testing.T) {
	st := agreed(t)
	st.ok(AddJoinCode{ID: "c", By: Shell, At: now})
	st.ok(UseJoinCode{ID: "c", At: now})
	st.ok(UseJoinCode{ID: "c", At: now.Add(time.Hour - time.Second)})
	st.refused(UseJoinCode{ID: "c", At: now.Add(time.Hour)}, NotFound)
	if all := collect(st.s.View().JoinCodes(now)); len(all) != 1 || all[0].Uses != 2 {
		t.Errorf("codes: %+v, want length 1 and all[0].Uses 2", all)
	}
	st.ok(RevokeJoinCode{ID: "c"})
	st.refused(UseJoinCode{ID: "c", At: now}, NotFound)
}

func TestJoinCodeIsNoOtherTicket(t *testing.T) {
	st := agreed(t)
	st.refused(AddJoinCode{ID: "c", By: "nobody", At: now}, Denied)
	st.ok(AddJoinCode{ID: "c", By: Shell, At: now})
	st.refused(UsePasswordTicket{Ticket: "c", Password: "hash", At: now}, NotFound)
	st.refused(UseInvitation{AddUser: AddUser{ID: "u9", Name: "eve", Password: "hash", At: now}, Ticket: "c"}, NotFound)
	for _, other := range []AddTicket{{ID: "invitation", Role: Member}, {ID: "reset", User: "u1"}} {
		other.By, other.For, other.At = Shell, time.Hour, now
		st.ok(other)
		st.refused(UseJoinCode{ID: other.ID, At: now}, NotFound)
		st.refused(RevokeJoinCode{ID: other.ID}, NotFound)
	}
	st.ok(UseJoinCode{ID: "c", At: now})
	st.ok(RevokeJoinCode{ID: "c"})
	st.ok(UsePasswordTicket{Ticket: "reset", Password: "hash", At: now})
	st.ok(UseInvitation{AddUser: AddUser{ID: "u9", Name: "eve", Password: "hash", At: now}, Ticket: "invitation"})
}

func TestJoinCodeEndsWithARotation(t *testing.T) {
	st := agreed(t)
	st.ok(AddJoinCode{ID: "c", By: Shell, At: now})
	st.ok(BeginRotation{Current: "a", Next: "b", By: "n1", Without: []NodeID{"n1", "n2", "n3"}, At: now})
	st.refused(UseJoinCode{ID: "c", At: now}, NotFound)
	st.refused(AddJoinCode{ID: "d", By: Shell, At: now}, Busy)
}
