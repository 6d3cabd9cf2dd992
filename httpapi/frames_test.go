package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/apitest"
	"malla/node/nodetest/suite"
	"malla/web"
)

// TestFramesAreRefusedByAllButTheSmallPlayer opens every route and page as a browser does, signed in and not, with a link that allows
// embedding, and with an unknown one.
func TestFramesAreRefusedByAllButTheSmallPlayer(t *testing.T) {
	suite.Slow(t)
	pages := 0
	open := func(r *apitest.Rig, q apitest.Request, isPlayer bool) {
		q.Header = append(q.Header, "Accept", "text/html", "Sec-Fetch-Dest", "iframe")
		got := r.Do(q)
		if !strings.Contains(got.Header.Get("Content-Type"), "html") || got.Header.Get("Location") != "" {
			return
		}
		pages++
		if policy := got.Header.Get("Content-Security-Policy"); strings.Contains(policy, "frame-ancestors 'none'") == isPlayer {
			t.Errorf("%s: got the policy %q, want frames only for the small player", got.What, policy)
		}
	}
	withPages := func(c *httpapi.Config) { c.Pages = web.Handler() }
	for _, rt := range routes(t) {
		if rt.Method != http.MethodGet || rt.Path == "/events" { // a stream would not end
			continue
		}
		r := apitest.New(t, withPages)
		q, isPlayer := aRequest(r, rt), rt.Path == "/w/:token/player"
		for _, q.As = range []string{"", "ana"} {
			open(r, q, isPlayer)
		}
		if strings.Contains(rt.Path, ":token") {
			q.Path = q.Path[:3] + strings.Repeat("x", 32) + q.Path[35:]
			open(r, q, isPlayer)
		}
	}
	r := apitest.New(t, withPages)
	for _, path := range []string{"/", "/app/", "/app/library?modules", "/app/player", "/player.html", "/admin.html", "/docs"} {
		open(r, apitest.Request{Method: "GET", Path: path}, false)
	}
	if pages < 13 {
		t.Errorf("got %d pages, want at least the app, its other addresses, and a link's page and player", pages)
	}
}
