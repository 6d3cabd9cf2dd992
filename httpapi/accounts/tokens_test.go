package accounts_test

import (
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// awaitQuickConnect lets a TV show the code 123456.
func awaitQuickConnect(r *apitest.Rig) {
	r.T.Helper()
	login := state.Token{ID: "tv", Name: "TV", Scopes: []state.TokenScope{state.TokenApps}, Device: "tv"}
	r.Log.Must(r.T, state.BeginPairing{Pairing: state.Pairing{Code: "123456", Secret: "s", Login: login}, At: r.Clock.Now()})
}

func listedTokens(r *apitest.Rig, as string) []api.ScriptToken {
	r.T.Helper()
	return apitest.Read[api.TokenList](r.Do(apitest.Request{Method: "GET", Path: "/auth/tokens", As: as}).Want(200)).Tokens
}

func TestTokensNeedThePasswordOrARecentSignIn(t *testing.T) {
	for _, row := range []struct {
		name, password string
		after          time.Duration
		status, tokens int
	}{
		{"a recent sign-in is enough", "", 15*time.Minute - time.Second, 200, 3},
		{"an older one is not", "", 15 * time.Minute, 400, 0},
		{"the password is enough", apitest.Password, time.Hour, 200, 3},
		{"a wrong password never is", "wrong horse", 0, 400, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			r := apitest.New(t)
			r.Upgrade()
			r.Token("ana")
			r.Clock.Advance(row.after)
			awaitQuickConnect(r)
			for path, body := range map[string]any{
				"/auth/tokens":        api.NewScriptToken{Name: "cron", Scopes: []string{"read"}, Password: row.password},
				"/auth/apps":          api.NewApp{Name: "phone", Password: row.password},
				"/auth/quick-connect": api.QuickConnect{Code: "123 456", Password: row.password},
			} {
				r.Do(apitest.Request{Method: "POST", Path: path, As: "ana", Body: body}).Want(row.status)
			}
			if got := listedTokens(r, "ana"); len(got) != row.tokens {
				t.Errorf("got %+v, want %d tokens", got, row.tokens)
			}
		})
	}
}

func TestQuickConnectThrottlesWrongCodesPerUser(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	awaitQuickConnect(r)
	enter := func(as, code string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/auth/quick-connect", As: as, Body: api.QuickConnect{Code: code}})
	}
	for range 12 {
		enter("bob", "654321")
	}
	enter("bob", "123456").Want(429)
	enter("ana", "123456").Want(200)
}

func TestTokensHaveLimitedScopesAndLifetimes(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	add := func(days int, scopes ...string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/auth/tokens", As: "ana", Body: api.NewScriptToken{Name: "long", Scopes: scopes, Days: days}})
	}
	for _, scope := range []state.TokenScope{state.TokenApps, state.TokenFiles, state.TokenBackup} {
		add(1, string(scope)).Refused(400, "scopes")
	}
	add(3651, "read").Refused(400, "days")
	long := apitest.Read[api.ScriptToken](add(3650, "read").Want(200))
	r.AddScriptToken("ana", api.NewScriptToken{Name: "short", Scopes: []string{"read"}, Days: 1})
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/" + long.ID, As: "ana"}).Want(200)
	r.Clock.Advance(24*time.Hour - time.Second)
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "short"}).Want(200)
	r.Clock.Advance(2 * time.Second)
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "short"}).Want(401)
	if got := listedTokens(r, "ana"); len(got) != 0 {
		t.Errorf("got %+v, want no revoked or expired tokens", got)
	}
}

func TestTokensEndWithThePasswordUnlessKept(t *testing.T) {
	for keep, status := range map[bool]int{true: 200, false: 401} {
		r := apitest.New(t)
		r.Upgrade()
		r.AddScriptToken("ana", api.NewScriptToken{Name: "changed", Scopes: []string{"read"}})
		apitest.Step("PUT", "/auth/password", "ana", api.NewPassword{Password: apitest.Password, New: "another horse", KeepTokens: keep})(r)
		r.Do(apitest.Request{Method: "GET", Path: "/media", As: "changed"}).Want(status)

		r.AddScriptToken("bob", api.NewScriptToken{Name: "reset", Scopes: []string{"read"}})
		apitest.Step("POST", "/auth/reset", "", api.ResetPassword{Token: resetToken(r, "bob"), Password: "another horse", KeepTokens: keep})(r)
		r.Do(apitest.Request{Method: "GET", Path: "/media", As: "reset"}).Want(status)
		r.Do(apitest.Request{Method: "GET", Path: "/media", As: "bob"}).Want(401)
	}
}
