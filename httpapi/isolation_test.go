package httpapi_test

import (
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestIsolatedNodeOpensNothing(t *testing.T) {
	apart := time.Duration(0)
	r := apitest.New(t, func(c *httpapi.Config) { c.Apart = func() time.Duration { return apart } })
	r.Put("ana", "song.mp3", "sound")
	link := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana"}).Want(200)).URL
	share := link[strings.Index(link, "/s/"):]
	asked := func(song, page int) {
		t.Helper()
		r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"}).Want(song)
		r.Do(apitest.Request{Method: "GET", Path: share}).Want(song)
		r.Do(apitest.Request{Method: "GET", Path: "/workers/stats"}).Want(200)
		r.Do(apitest.Request{Method: "GET", Path: "/health"}).Want(page)
	}
	apart = time.Hour
	asked(200, 200) // the mesh has no settings, and it is as it was before there were any
	r.Upgrade()
	r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"cut_off": 60}}).Want(200)
	apart = time.Minute
	asked(200, 200)
	apart = 75 * time.Second
	asked(503, 503)
	if p := apitest.Read[api.Problem](r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"})); p.RetryAfter == 0 && p.Detail == "" {
		t.Errorf("it says no cause: %+v", p)
	}
	if r.API.PacedWriter(func(*state.View) bool { return true }).Allowed() {
		t.Error("a download that began before goes on")
	}
	apart = 0
	asked(200, 200)
}
