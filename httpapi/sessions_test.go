package httpapi

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

func (r *rig) script(as string, ask api.NewScriptToken) api.ScriptToken {
	r.t.Helper()
	made := read[api.ScriptToken](r.do(req{method: "POST", path: "/auth/tokens", as: as, body: ask}).want(200))
	r.tokens[ask.Name] = made.Token
	return made
}

func TestTokensForScripts(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.put("ana", "song.mp3", "sound")
	for _, scope := range []string{"read", "upload", "convert", "everything"} {
		r.script("ana", api.NewScriptToken{Name: scope, Scopes: []string{scope}, Days: 1})
	}
	body, kind := form(t, "other.mp3", "other sound")
	upload := req{method: "POST", path: "/upload", header: []string{"Content-Type", kind}, body: body}
	convert := req{method: "POST", path: "/convert", body: api.ConvertRequest{InputFile: "song.mp3", OutputFormat: "mp3"}}
	for _, row := range []struct {
		what  req
		opens string
	}{
		{req{method: "GET", path: "/auth/me"}, "read upload convert everything"},
		{req{method: "GET", path: "/media"}, "read upload convert everything"},
		{req{method: "GET", path: "/media/song.mp3"}, "read everything"},
		{upload, "upload everything"}, {convert, "convert everything"}, {req{method: "GET", path: "/jobs"}, "read convert everything"},
		{req{method: "PATCH", path: "/media/song.mp3", body: map[string]string{"name": "song.mp3"}}, "everything"},
		{req{method: "GET", path: "/auth/tokens"}, ""}, {req{method: "POST", path: "/auth/logout"}, ""}, {req{method: "POST", path: "/auth/pass"}, ""},
	} {
		for _, scope := range []string{"read", "upload", "convert", "everything"} {
			row.what.as = scope
			if said := r.do(row.what); (said.status < 400) != slices.Contains(strings.Fields(row.opens), scope) {
				t.Errorf("%s %s with a token for %s: %d %s", row.what.method, row.what.path, scope, said.status, said.body)
			}
		}
	}
	for _, rt := range routes() { // whoever finds a token for reading changes nothing with it
		if changes := rt.method != "GET" && rt.right != auth.Anyone; changes && rt.scope&auth.Read != 0 && rt.path != "/archive" && rt.path != "/media/:ref/url" {
			t.Errorf("a token for reading opens %s %s", rt.method, rt.path)
		}
	}

	r.notes.Flush(t.Context())
	list := read[struct{ Tokens []api.ScriptToken }](r.do(req{method: "GET", path: "/auth/tokens", as: "ana"}).want(200)).Tokens
	if len(list) != 4 || list[2].Name != "read" || list[2].Token != "" || list[2].UsedAt.IsZero() {
		t.Errorf("tokens are %+v", list)
	}
	r.do(req{method: "DELETE", path: "/auth/tokens/READ", as: "ana"}).want(200)
	r.do(req{method: "GET", path: "/media", as: "read"}).want(401)
	r.clock.pass(25 * time.Hour)
	r.do(req{method: "GET", path: "/media", as: "upload"}).want(401)

	r.again("ana")
	for field, ask := range map[string]api.NewScriptToken{"name": {Scopes: []string{"read"}}, "scopes": {Name: "x", Scopes: []string{"admin"}}, "days": {Name: "x", Scopes: []string{"read"}, Days: -1}} {
		r.do(req{method: "POST", path: "/auth/tokens", as: "ana", body: ask}).refused(400, field)
	}
	r.script("ana", api.NewScriptToken{Name: "cron", Scopes: []string{"read"}})
	r.do(req{method: "POST", path: "/auth/tokens", as: "ana", body: api.NewScriptToken{Name: "Cron", Scopes: []string{"read"}}}).want(409)
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"locked": true}}).want(200)
	r.do(req{method: "GET", path: "/media", as: "cron"}).want(401)
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"locked": false}}).want(200)
	r.do(req{method: "GET", path: "/media", as: "cron"}).want(401) // whoever had it has had it
}

// A token ends unless its maker says that it does not, and only who is there makes one.
func TestHowATokenIsMade(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	n := 0
	add := func(as string, more map[string]any, header ...string) *reply {
		t.Helper()
		n++
		body := map[string]any{"name": strings.Repeat("x", n), "scopes": []string{"read"}}
		maps.Copy(body, more)
		return r.do(req{method: "POST", path: "/auth/tokens", as: as, header: header, body: body})
	}
	for _, row := range []struct {
		more  map[string]any
		agent string
		days  int
	}{{nil, "curl", 365}, {map[string]any{"days": 7}, "curl", 7}, {map[string]any{"days": 0}, "curl", 0}, {nil, api.UserAgent, 0}} {
		want := time.Time{}
		if row.days > 0 {
			want = r.clock.Now().AddDate(0, 0, row.days)
		}
		if made := read[api.ScriptToken](add("ana", row.more, "User-Agent", row.agent).want(200)); !made.ExpiresAt.Equal(want) {
			t.Errorf("%v by %s ends %s, not %s", row.more, row.agent, made.ExpiresAt, want)
		}
	}

	r.tokens["pass"] = read[api.Token](r.do(req{method: "POST", path: "/auth/pass", as: "ana"}).want(200)).AccessToken
	add("pass", nil).refused(400, "password")
	r.clock.pass(16 * time.Minute)
	add("ana", nil).refused(400, "password")
	add("ana", map[string]any{"password": "wrong horse"}).refused(400, "password")
	add("ana", map[string]any{"password": password}).want(200)
	r.tokens["ana"] = read[api.Token](r.do(req{method: "DELETE", path: "/auth/sessions", as: "ana"}).want(200)).AccessToken
	add("ana", nil).refused(400, "password") // that was no sign-in
	r.again("ana")
	add("ana", nil).want(200)
}

func TestSessionsEndOneByOne(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	const phone = "Mozilla/5.0 (Linux; Android 16; Pixel) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/150.0 Mobile Safari/537.36"
	r.tokens["phone"] = read[api.Token](r.signIn("ana", password).want(200)).AccessToken
	r.do(req{method: "GET", path: "/auth/me", as: "phone", header: []string{"User-Agent", phone}}).want(200)
	r.tokens["pass"] = read[api.Token](r.do(req{method: "POST", path: "/auth/pass", as: "phone"}).want(200)).AccessToken
	list := func() []api.SignedIn {
		t.Helper()
		r.notes.Flush(t.Context())
		return read[struct{ Sessions []api.SignedIn }](r.do(req{method: "GET", path: "/auth/sessions", as: "ana"}).want(200)).Sessions
	}
	all := list()
	if len(all) != 2 || !all[0].Current || all[1].Current || all[1].Client != "Chrome, Android" || all[1].From == "" {
		t.Fatalf("sessions are %+v", all)
	}
	r.do(req{method: "DELETE", path: "/auth/sessions/" + all[1].ID, as: "bob"}).want(404)
	r.do(req{method: "DELETE", path: "/auth/sessions/" + all[1].ID, as: "ana"}).want(200)
	r.do(req{method: "GET", path: "/auth/me", as: "phone"}).want(401)
	r.do(req{method: "GET", path: "/auth/me", as: "pass"}).want(401) // it belongs to the same sign-in
	if all := list(); len(all) != 1 {
		t.Errorf("after one has ended there are %+v", all)
	}

	r.tokens["phone"] = read[api.Token](r.signIn("ana", password).want(200)).AccessToken
	old := r.tokens["ana"]
	r.tokens["ana"] = read[api.Token](r.do(req{method: "DELETE", path: "/auth/sessions", as: "ana"}).want(200)).AccessToken
	r.tokens["old"] = old
	for _, as := range []string{"phone", "old"} {
		r.do(req{method: "GET", path: "/auth/me", as: as}).want(401)
	}
	r.do(req{method: "DELETE", path: "/auth/sessions/current", as: "ana"}).want(200)
	r.do(req{method: "GET", path: "/auth/me", as: "ana"}).want(401)
}

func TestSessionEndIsRememberedWhileItsTokenIsValid(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id := read[api.SessionList](r.do(req{method: "GET", path: "/auth/sessions", as: "ana"}).want(200)).Sessions[0].ID
	r.do(req{method: "DELETE", path: "/auth/sessions/" + id, as: "bob"}).want(404) // not yet in the state
	ended := r.do(req{method: "DELETE", path: "/auth/sessions/" + id, as: "ana"}).want(200)
	if got := ended.header.Get("Set-Cookie"); !strings.Contains(got, "Max-Age=0") {
		t.Errorf("got the cookie %q, want it deleted", got)
	}
	s, _ := r.log.View().Session(state.SessionID(id))
	if got := s.Goes.Sub(r.clock.Now()); got <= auth.SessionTime {
		t.Errorf("got %s, want more than %s", got, auth.SessionTime)
	}
}

func TestSessionEndsWithItsRenewedCookie(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	first := []string{"Cookie", cookieOf(r.signIn("ana", password).want(200))}
	r.clock.pass(4 * 24 * time.Hour)
	renewed := []string{"Cookie", cookieOf(r.do(req{method: "GET", path: "/auth/me", header: first}).want(200))}
	r.do(req{method: "POST", path: "/auth/apps", header: renewed, body: api.NewApp{Name: "phone"}}).refused(400, "password")
	r.do(req{method: "DELETE", path: "/auth/sessions/current", header: renewed}).want(200)
	r.do(req{method: "GET", path: "/auth/me", header: first}).want(401)
}
