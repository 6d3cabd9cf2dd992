package httpapi

import (
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// TestRightsOfRefusedCallers asks every route with tokens for scripts that are not good for it,
// then with a session and a token that have ended, as somebody who is locked out, and then
// at a node that is cut off. What each
// user may do is in TestRights, and what opens a link with a password in
// TestRightsOfALinkWithAPassword.
func TestRightsOfRefusedCallers(t *testing.T) {
	tokens := map[string]auth.Scope{"read": auth.Read, "upload": auth.Upload, "convert": auth.Convert, "everything": auth.AnyScope}
	for _, rt := range routes() {
		t.Run(rt.method+" "+rt.path, func(t *testing.T) {
			t.Parallel()
			apart := time.Duration(0)
			r := newRig(t, func(c *Config) { c.Apart = func() time.Duration { return apart } })
			q := r.aRequest(rt).withoutApp()
			r.upgraded()
			refused := func(as string, want int) {
				t.Helper()
				q.as = as
				if got := r.do(q); got.status != want {
					t.Errorf("%s gets %d, not %d: %s", as, got.status, want, got.body)
				}
			}
			for name, scope := range tokens {
				if rt.scope&scope == 0 {
					r.script("ana", api.NewScriptToken{Name: name, Scopes: []string{name}})
					refused(name, 403)
				}
			}
			if rt.right != auth.Anyone && rt.right != auth.Scraper {
				r.script("ana", api.NewScriptToken{Name: "ended", Scopes: []string{"everything"}})
				asked("DELETE", "/auth/tokens/ended", "ana", nil)(r)
				asked("DELETE", "/auth/sessions/current", "ana", nil)(r)
				refused("ended", 401)
				refused("ana", 401)
				r.again("ana")
				r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"locked": true}}).want(200)
				refused("ana", 401)
			}
			if !servedWhenIsolated[rt.path] {
				r.do(req{method: "PATCH", path: "/settings", as: "root", body: map[string]any{"cut_off": 60}}).want(200)
				apart = time.Hour
				want := 503
				if rt.method == "HEAD" {
					want = 423 // by which programs that upload know that it may pass
				}
				refused("root", want)
			}
		})
	}
}
