package httpapi_test

import (
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
)

// TestStartupRefusesRequests: a node does not answer from a state that it has not
// read yet; once it was ready, it goes on answering reads whatever happens.
func TestStartupRefusesRequests(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.Timing.StartupWait = time.Nanosecond })
	r.Token("ana")
	r.Mesh.SetUnready(apitest.ErrBoom)
	r.Mesh.SetStarting(apitest.ErrBoom, 0)
	for _, row := range []struct {
		req    apitest.Request
		status int
	}{
		{apitest.Request{Method: "GET", Path: "/media", As: "ana"}, 503},
		{apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"}, 503},
		{apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: apitest.Password}}, 503},
		{apitest.Request{Method: "GET", Path: "/s/" + strings.Repeat("x", 32)}, 503},
		{apitest.Request{Method: "GET", Path: "/jobs"}, 503},
		{apitest.Request{Method: "GET", Path: "/ready"}, 503},
		{apitest.Request{Method: "GET", Path: "/health"}, 200},
		{apitest.Request{Method: "GET", Path: "/version"}, 200},
		{apitest.Request{Method: "GET", Path: "/metrics"}, 200},
	} {
		res := r.Do(row.req).Want(row.status)
		if row.status == 503 && res.Header.Get("Retry-After") == "" {
			t.Errorf("%s %s: no Retry-After", row.req.Method, row.req.Path)
		}
	}
	link := r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + strings.Repeat("x", 32), Header: []string{"Accept", "text/html,*/*;q=0.8"}})
	if page := string(link.Body); link.Status != 503 || !strings.HasPrefix(page, "<!doctype html>") ||
		strings.Contains(page, apitest.ErrBoom.Error()) || link.Header.Get("Refresh") == "" {
		t.Errorf("who opens a link sees %d %v %s", link.Status, link.Header, page)
	}
	r.Mesh.SetStarting(nil, 0)
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"}).Want(200)
}

// TestStartupDelaysEarlyRequests: a node that has just started does not refuse them.
func TestStartupDelaysEarlyRequests(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	r.Mesh.SetStarting(apitest.ErrBoom, 3)
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"}).Want(200)
}

// TestStartupIsNotReadyWithoutAVote, though the node's answers are not stale.
func TestStartupIsNotReadyWithoutAVote(t *testing.T) {
	seated := apitest.ErrBoom
	r := apitest.New(t, func(cfg *httpapi.Config) { cfg.Seated = func() error { return seated } })
	r.Do(apitest.Request{Method: "GET", Path: "/ready"}).Want(503)
	if stale := r.Do(apitest.Request{Method: "GET", Path: "/version"}).Want(200).Header.Get(api.StaleHeader); stale != "" {
		t.Errorf("its answers are called stale: %s, want none", stale)
	}
	seated = nil
	r.Do(apitest.Request{Method: "GET", Path: "/ready"}).Want(200)
}
