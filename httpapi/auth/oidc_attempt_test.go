package auth

import (
	"bytes"
	"testing"
	"time"
)

// An attempt that begins at one node ends at another, also while the mesh gets another
// secret.
func TestAttempts(t *testing.T) {
	now := time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)
	old, next := bytes.Repeat([]byte("o"), 32), bytes.Repeat([]byte("n"), 32)
	node := func(at time.Time, keys ...[]byte) *Attempts {
		return NewAttempts(func() [][]byte { return keys }, func() time.Time { return at })
	}
	x, kept := node(now, old).Begin(Attempt{Issuer: "https://id.example.org", User: "u1", Invitation: "a&b=c.d"})
	if got, good := node(now.Add(time.Minute), next, old).Read(kept, x.State); !good || got != x {
		t.Errorf("another node reads %+v, %v; want %+v", got, good, x)
	}
	if x.State == x.Nonce || x.Nonce == x.Verifier || len(x.Verifier) < 43 { // RFC 7636, section 4.1
		t.Errorf("its secrets are %+v, want State other than %q and Nonce other than %q and at least 43 Verifier", x, x.Nonce, x.Verifier)
	}
	for why, bad := range map[string]struct {
		by          *Attempts
		kept, state string
	}{
		"too late":         {node(now.Add(AttemptTime), old), kept, x.State},
		"another mesh":     {node(now, next), kept, x.State},
		"another state":    {node(now, old), kept, x.Nonce},
		"a changed one":    {node(now, old), "x" + kept, x.State},
		"nothing was kept": {node(now, old), "", ""},
	} {
		if got, good := bad.by.Read(bad.kept, bad.state); good {
			t.Errorf("%s: %+v is good", why, got)
		}
	}
}

func TestNamesOfWhoComesByAProvider(t *testing.T) {
	for want, claims := range map[string]map[string]any{
		"ana":                              {"preferred_username": "ana@example.org", "name": "Ana"},
		"Jose.Nunez":                       {"name": "José Núñez"},
		"maria":                            {"preferred_username": "Мария", "email": "maria@example.org"},
		"user":                             {"preferred_username": 7, "name": "李"},
		"a.b-c_d":                          {"nickname": "a.b-c_d"},
		"abcdefghijklmnopqrstuvwxyzabcdef": {"nickname": "abcdefghijklmnopqrstuvwxyzabcdefghi"},
	} {
		if got := userNameOf(claims); got != want {
			t.Errorf("%v becomes %q, want %q", claims, got, want)
		}
	}
}
