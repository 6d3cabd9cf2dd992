package httpapi

import (
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// awaitQuickConnect lets a TV show the code 123456.
func (r *rig) awaitQuickConnect() {
	r.t.Helper()
	login := state.Token{ID: "tv", Name: "TV", Scopes: []state.TokenScope{state.TokenApps}, Device: "tv"}
	r.log.must(r.t, state.BeginPairing{Pairing: state.Pairing{Code: "123456", Secret: "s", Login: login}, At: r.clock.Now()})
}

func (r *rig) listedTokens(as string) []api.ScriptToken {
	r.t.Helper()
	return read[api.TokenList](r.do(req{method: "GET", path: "/auth/tokens", as: as}).want(200)).Tokens
}

func TestTokensNeedThePasswordOrARecentSignIn(t *testing.T) {
	for _, row := range []struct {
		name, password string
		after          time.Duration
		status, tokens int
	}{
		{"a recent sign-in is enough", "", 15*time.Minute - time.Second, 200, 3},
		{"an older one is not", "", 15 * time.Minute, 400, 0},
		{"the password is enough", password, time.Hour, 200, 3},
		{"a wrong password never is", "wrong horse", 0, 400, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			r := newRig(t)
			r.upgraded()
			r.token("ana")
			r.clock.pass(row.after)
			r.awaitQuickConnect()
			for path, body := range map[string]any{
				"/auth/tokens":        api.NewScriptToken{Name: "cron", Scopes: []string{"read"}, Password: row.password},
				"/auth/apps":          api.NewApp{Name: "phone", Password: row.password},
				"/auth/quick-connect": api.QuickConnect{Code: "123 456", Password: row.password},
			} {
				r.do(req{method: "POST", path: path, as: "ana", body: body}).want(row.status)
			}
			if got := r.listedTokens("ana"); len(got) != row.tokens {
				t.Errorf("got %+v, want %d tokens", got, row.tokens)
			}
		})
	}
}

func TestQuickConnectThrottlesWrongCodesPerUser(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.awaitQuickConnect()
	enter := func(as, code string) *reply {
		return r.do(req{method: "POST", path: "/auth/quick-connect", as: as, body: api.QuickConnect{Code: code}})
	}
	for range 12 {
		enter("bob", "654321")
	}
	enter("bob", "123456").want(429)
	enter("ana", "123456").want(200)
}

func TestTokensHaveLimitedScopesAndLifetimes(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	add := func(days int, scopes ...string) *reply {
		return r.do(req{method: "POST", path: "/auth/tokens", as: "ana", body: api.NewScriptToken{Name: "long", Scopes: scopes, Days: days}})
	}
	for _, scope := range []state.TokenScope{state.TokenApps, state.TokenFiles, state.TokenBackup} {
		add(1, string(scope)).refused(400, "scopes")
	}
	add(3651, "read").refused(400, "days")
	long := read[api.ScriptToken](add(3650, "read").want(200))
	r.script("ana", api.NewScriptToken{Name: "short", Scopes: []string{"read"}, Days: 1})
	r.do(req{method: "DELETE", path: "/auth/tokens/" + long.ID, as: "ana"}).want(200)
	r.clock.pass(24*time.Hour - time.Second)
	r.do(req{method: "GET", path: "/media", as: "short"}).want(200)
	r.clock.pass(2 * time.Second)
	r.do(req{method: "GET", path: "/media", as: "short"}).want(401)
	if got := r.listedTokens("ana"); len(got) != 0 {
		t.Errorf("got %+v, want no revoked or expired tokens", got)
	}
}

func TestTokensEndWithThePasswordUnlessKept(t *testing.T) {
	for keep, status := range map[bool]int{true: 200, false: 401} {
		r := newRig(t)
		r.upgraded()
		r.script("ana", api.NewScriptToken{Name: "changed", Scopes: []string{"read"}})
		asked("PUT", "/auth/password", "ana", api.NewPassword{Password: password, New: "another horse", KeepTokens: keep})(r)
		r.do(req{method: "GET", path: "/media", as: "changed"}).want(status)

		r.script("bob", api.NewScriptToken{Name: "reset", Scopes: []string{"read"}})
		asked("POST", "/auth/reset", "", api.ResetPassword{Token: r.resetToken("bob"), Password: "another horse", KeepTokens: keep})(r)
		r.do(req{method: "GET", path: "/media", as: "reset"}).want(status)
		r.do(req{method: "GET", path: "/media", as: "bob"}).want(401)
	}
}

// A token must not be a way to more rights, whatever scopes the routes declare.
func TestTokensCannotManageAccounts(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.script("root", api.NewScriptToken{Name: "full", Scopes: []string{"everything", "backup"}})
	r.script("root", api.NewScriptToken{Name: "limited", Scopes: []string{"read", "upload", "convert"}})
	r.do(req{method: "POST", path: "/cluster/join-codes", as: "full"}).want(403)
	for _, rt := range routes() {
		area := strings.Split(rt.path, "/")[1]
		if rt.right == auth.Anyone || rt.path == "/auth/me" || area != "auth" && area != "users" && area != "invitations" && area != "audit" {
			continue
		}
		r.do(req{method: rt.method, path: rt.path, as: "limited"}).want(403)
		if rt.method != "GET" || area == "auth" {
			r.do(req{method: rt.method, path: rt.path, as: "full"}).want(403)
		}
	}
}
