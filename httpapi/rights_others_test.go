package httpapi_test

import (
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
	"malla/node/nodetest/suite"
)

// TestRightsOfRefusedCallers asks every route with tokens for scripts that are not good for it,
// then with a session and a token that have ended, as somebody who is locked out, and then
// at a node that is cut off. What each
// user may do is in TestRights, and what opens a link with a password in
// TestRightsOfALinkWithAPassword.
func TestRightsOfRefusedCallers(t *testing.T) {
	suite.Slow(t)
	tokens := map[string]auth.Scope{"read": auth.Read, "upload": auth.Upload, "convert": auth.Convert, "everything": auth.AnyScope}
	for _, rt := range routes(t) {
		t.Run(rt.Method+" "+rt.Path, func(t *testing.T) {
			t.Parallel()
			apart := time.Duration(0)
			r := apitest.New(t, func(c *httpapi.Config) { c.Apart = func() time.Duration { return apart } })
			q := withoutApp(aRequest(r, rt))
			r.Upgrade()
			refused := func(as string, want int) {
				t.Helper()
				q.As = as
				if got := r.Do(q); got.Status != want {
					t.Errorf("%s gets %d, not %d: %s", as, got.Status, want, got.Body)
				}
			}
			for name, scope := range tokens {
				if rt.Scope&scope == 0 {
					r.AddScriptToken("ana", api.NewScriptToken{Name: name, Scopes: []string{name}})
					refused(name, 403)
				}
			}
			if rt.Right != auth.Anyone && rt.Right != auth.Scraper {
				r.AddScriptToken("ana", api.NewScriptToken{Name: "ended", Scopes: []string{"everything"}})
				apitest.Step("DELETE", "/auth/tokens/ended", "ana", nil)(r)
				apitest.Step("DELETE", "/auth/sessions/current", "ana", nil)(r)
				refused("ended", 401)
				refused("ana", 401)
				r.SignInAgain("ana")
				r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"locked": true}}).Want(200)
				refused("ana", 401)
			}
			if !httpapi.ServedWhenIsolated[rt.Path] {
				r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"cut_off": 60}}).Want(200)
				apart = time.Hour
				want := 503
				if rt.Method == "HEAD" {
					want = 423 // by which programs that upload know that it may pass
				}
				refused("root", want)
			}
		})
	}
}
