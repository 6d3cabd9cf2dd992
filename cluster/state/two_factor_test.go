package state

import (
	"testing"
)

func TestSecondFactorCodesWorkOnce(t *testing.T) {
	st := upgraded(t)
	st.ok(SetSecondFactor{User: "u1", Second: SecondFactor{Secret: "S", Recovery: []string{"a", "b", "c"}, Step: 10}})
	st.refused(UseCode{User: "u1", Step: 10}, Invalid)
	st.refused(UseCode{User: "u1", Step: 11, Recovery: "wrong"}, Invalid)
	st.refused(UseCode{User: "u2", Recovery: "a"}, Invalid)
	for _, c := range []UseCode{{Step: 11}, {Step: 15}, {Recovery: "b"}, {Recovery: "a"}, {Recovery: "c"}} {
		c.User = "u1"
		st.ok(c)
		st.refused(c, Invalid)
	}
	st.refused(UseCode{User: "u1", Step: 14}, Invalid)
}

func TestSecondFactorStaysOnUntilItIsTurnedOff(t *testing.T) {
	for _, off := range []Command{SetSecondFactor{User: "u1", Before: "S"}, ChangeUser{User: "u1", NoCode: true}} {
		st := at(t, Level)
		st.ok(SetSecondFactor{User: "u1", Second: SecondFactor{Secret: "S", Recovery: []string{"a"}}})
		st.refused(SetSecondFactor{User: "u1", Second: SecondFactor{Secret: "T"}}, Stale)
		st.refused(SetSecondFactor{User: "u1", Before: "T"}, Stale)
		st.ok(ChangeUser{User: "u1", Role: new(Admin)})
		st.ok(resetTicket("t", "u1"))
		st.ok(UsePasswordTicket{Ticket: "t", Password: "new", EndTokens: true, At: now})
		expectSame(t, "on after a password reset", st.user("u1").Second.On(), true)
		st.ok(off)
		expectSame(t, "on at the end", st.user("u1").Second.On(), false)
		st.refused(UseCode{User: "u1", Recovery: "a"}, Invalid)
	}
}
