package accounts_test

import (
	"maps"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
)

// A token ends unless its maker says that it does not, and only who is there makes one.
func TestSessionTokenFormat(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	n := 0
	add := func(as string, more map[string]any, header ...string) *apitest.Reply {
		t.Helper()
		n++
		body := map[string]any{"name": strings.Repeat("x", n), "scopes": []string{"read"}}
		maps.Copy(body, more)
		return r.Do(apitest.Request{Method: "POST", Path: "/auth/tokens", As: as, Header: header, Body: body})
	}
	for _, row := range []struct {
		more  map[string]any
		agent string
		days  int
	}{{nil, "curl", 365}, {map[string]any{"days": 7}, "curl", 7}, {map[string]any{"days": 0}, "curl", 0}, {nil, api.UserAgent, 0}} {
		want := time.Time{}
		if row.days > 0 {
			want = r.Clock.Now().AddDate(0, 0, row.days)
		}
		if made := apitest.Read[api.ScriptToken](add("ana", row.more, "User-Agent", row.agent).Want(200)); !made.ExpiresAt.Equal(want) {
			t.Errorf("%v by %s ends %s, not %s", row.more, row.agent, made.ExpiresAt, want)
		}
	}

	r.Tokens["pass"] = apitest.Read[api.Token](r.Do(apitest.Request{Method: "POST", Path: "/auth/pass", As: "ana"}).Want(200)).AccessToken
	add("pass", nil).Refused(400, "password")
	r.Clock.Advance(16 * time.Minute)
	add("ana", nil).Refused(400, "password")
	add("ana", map[string]any{"password": "wrong horse"}).Refused(400, "password")
	add("ana", map[string]any{"password": apitest.Password}).Want(200)
	r.Tokens["ana"] = apitest.Read[api.Token](r.Do(apitest.Request{Method: "DELETE", Path: "/auth/sessions", As: "ana"}).Want(200)).AccessToken
	add("ana", nil).Refused(400, "password") // that was no sign-in
	r.SignInAgain("ana")
	add("ana", nil).Want(200)
}

func TestSessionsEndOneByOne(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	const phone = "Mozilla/5.0 (Linux; Android 16; Pixel) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/150.0 Mobile Safari/537.36"
	r.Tokens["phone"] = apitest.Read[api.Token](r.Login("ana", apitest.Password).Want(200)).AccessToken
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "phone", Header: []string{"User-Agent", phone}}).Want(200)
	r.Tokens["pass"] = apitest.Read[api.Token](r.Do(apitest.Request{Method: "POST", Path: "/auth/pass", As: "phone"}).Want(200)).AccessToken
	list := func() []api.SignedIn {
		t.Helper()
		r.Notes.Flush(t.Context())
		return apitest.Read[struct{ Sessions []api.SignedIn }](r.Do(apitest.Request{Method: "GET", Path: "/auth/sessions", As: "ana"}).Want(200)).Sessions
	}
	all := list()
	if len(all) != 2 || !all[0].Current || all[1].Current || all[1].Client != "Chrome, Android" || all[1].From == "" {
		t.Fatalf("sessions are %+v", all)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/sessions/" + all[1].ID, As: "bob"}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/sessions/" + all[1].ID, As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "phone"}).Want(401)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "pass"}).Want(401) // it belongs to the same sign-in
	if all := list(); len(all) != 1 {
		t.Errorf("after one has ended there are %+v, want length 1", all)
	}

	r.Tokens["phone"] = apitest.Read[api.Token](r.Login("ana", apitest.Password).Want(200)).AccessToken
	old := r.Tokens["ana"]
	r.Tokens["ana"] = apitest.Read[api.Token](r.Do(apitest.Request{Method: "DELETE", Path: "/auth/sessions", As: "ana"}).Want(200)).AccessToken
	r.Tokens["old"] = old
	for _, as := range []string{"phone", "old"} {
		r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: as}).Want(401)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/sessions/current", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "ana"}).Want(401)
}

func TestSessionEndIsRememberedWhileItsTokenIsValid(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id := apitest.Read[api.SessionList](r.Do(apitest.Request{Method: "GET", Path: "/auth/sessions", As: "ana"}).Want(200)).Sessions[0].ID
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/sessions/" + id, As: "bob"}).Want(404) // not yet in the state
	ended := r.Do(apitest.Request{Method: "DELETE", Path: "/auth/sessions/" + id, As: "ana"}).Want(200)
	if got := ended.Header.Get("Set-Cookie"); !strings.Contains(got, "Max-Age=0") {
		t.Errorf("got the cookie %q, want it deleted", got)
	}
	s, _ := r.Log.View().Session(state.SessionID(id))
	if got := s.Goes.Sub(r.Clock.Now()); got <= auth.SessionTime {
		t.Errorf("got %s, want more than %s", got, auth.SessionTime)
	}
}

func TestSessionEndsWithItsRenewedCookie(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	first := []string{"Cookie", apitest.CookieOf(r.Login("ana", apitest.Password).Want(200))}
	r.Clock.Advance(4 * 24 * time.Hour)
	renewed := []string{"Cookie", apitest.CookieOf(r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: first}).Want(200))}
	r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", Header: renewed, Body: api.NewApp{Name: "phone"}}).Refused(400, "password")
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/sessions/current", Header: renewed}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: first}).Want(401)
}
