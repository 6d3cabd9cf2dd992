package state

import (
	"fmt"
	"testing"
	"time"
)

func pairDevice(code, network string) BeginPairing {
	return BeginPairing{Pairing{Code: code, Secret: "secret" + code, Network: network, Login: deviceLogin("", "tv", "d1", "").Token}, now}
}

func TestPairingSignsInOnceWithinTenMinutes(t *testing.T) {
	st, end := upgraded(t), now.Add(10*time.Minute)
	c := pairDevice("1", "home")
	c.Pairing.Approved, c.Pairing.ExpiresAt = true, now.Add(time.Hour) // both are ignored
	st.ok(c)
	expect := func(secret string, at time.Time, valid, approved bool) {
		t.Helper()
		p, ok := st.s.View().Pairing(secret, at)
		expectSame(t, "valid and approved", [2]bool{ok, ok && p.Approved}, [2]bool{valid, approved})
	}
	st.refused(BeginPairing{Pairing{Code: "1", Secret: "other"}, now}, Conflict)
	st.refused(BeginPairing{Pairing{Code: "2", Secret: "secret1"}, now}, Conflict)
	st.refused(ApprovePairing{Code: "2", User: "u1", At: now}, Invalid)
	st.refused(ApprovePairing{Code: "1", User: "u1", At: end}, Invalid)
	st.refused(ApprovePairing{Code: "1", User: "nobody", At: now}, NotFound)
	expect("secret1", now, true, false)
	st.ok(ApprovePairing{Code: "1", User: "u1", At: end.Add(-1)})
	st.refused(ApprovePairing{Code: "1", User: "u2", At: now}, Invalid)
	st.expectTokens("u1", "tv")
	expect("secret1", end.Add(-1), true, true)
	expect("secret1", end, false, false)
	expect("1", now, false, false)
	st.ok(EndPairing{"secret1"})
	st.refused(EndPairing{"secret1"}, NotFound)
	expect("secret1", now, false, false)
}

func TestPairingsAreLimited(t *testing.T) {
	st := upgraded(t)
	for i := range maxPairings {
		if i == maxPairingsPerNetwork {
			st.refused(pairDevice("more", "0"), Busy)
		}
		st.ok(pairDevice(fmt.Sprint(i), fmt.Sprint(i/maxPairingsPerNetwork)))
	}
	more := pairDevice("more", "elsewhere")
	st.refused(more, Busy)
	more.At = now.Add(PairingTime + 1)
	st.ok(more)
}
