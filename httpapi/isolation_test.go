package httpapi

import (
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestIsolatedNodeOpensNothing(t *testing.T) {
	apart := time.Duration(0)
	r := newRig(t, func(c *Config) { c.Apart = func() time.Duration { return apart } })
	r.put("ana", "song.mp3", "sound")
	link := read[api.Shared](r.do(req{method: "POST", path: "/share/song.mp3", as: "ana"}).want(200)).URL
	share := link[strings.Index(link, "/s/"):]
	asked := func(song, page int) {
		t.Helper()
		r.do(req{method: "GET", path: "/media/song.mp3", as: "ana"}).want(song)
		r.do(req{method: "GET", path: share}).want(song)
		r.do(req{method: "GET", path: "/workers/stats"}).want(200)
		r.do(req{method: "GET", path: "/health"}).want(page)
	}
	apart = time.Hour
	asked(200, 200) // the mesh has no settings, and it is as it was before there were any
	r.upgraded()
	r.do(req{method: "PATCH", path: "/settings", as: "root", body: map[string]any{"cut_off": 60}}).want(200)
	apart = time.Minute
	asked(200, 200)
	apart = 75 * time.Second
	asked(503, 503)
	if p := read[api.Problem](r.do(req{method: "GET", path: "/media/song.mp3", as: "ana"})); p.RetryAfter == 0 && p.Detail == "" {
		t.Errorf("it says no cause: %+v", p)
	}
	if r.api.PacedWriter(func(*state.View) bool { return true }).Allowed() {
		t.Error("a download that began before goes on")
	}
	apart = 0
	asked(200, 200)
}
