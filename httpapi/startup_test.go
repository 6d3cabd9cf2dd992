package httpapi

import (
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

// TestStartupRefusesRequests: a node does not answer from a state that it has not
// read yet; once it was ready, it goes on answering reads whatever happens.
func TestStartupRefusesRequests(t *testing.T) {
	r := newRig(t, func(c *Config) { c.Timing.StartupWait = time.Nanosecond })
	r.token("ana")
	r.mesh.ready, r.mesh.begun = errBoom, errBoom
	for _, row := range []struct {
		req    req
		status int
	}{
		{req{method: "GET", path: "/media", as: "ana"}, 503},
		{req{method: "GET", path: "/media/song.mp3", as: "ana"}, 503},
		{req{method: "POST", path: "/auth/login", body: api.Credentials{Username: "ana", Password: password}}, 503},
		{req{method: "GET", path: "/s/" + strings.Repeat("x", 32)}, 503},
		{req{method: "GET", path: "/jobs"}, 503},
		{req{method: "GET", path: "/ready"}, 503},
		{req{method: "GET", path: "/health"}, 200},
		{req{method: "GET", path: "/version"}, 200},
		{req{method: "GET", path: "/metrics"}, 200},
	} {
		res := r.do(row.req).want(row.status)
		if row.status == 503 && res.header.Get("Retry-After") == "" {
			t.Errorf("%s %s: no Retry-After", row.req.method, row.req.path)
		}
	}
	link := r.do(req{method: "GET", path: endpoint.LinkPath + strings.Repeat("x", 32), header: []string{"Accept", "text/html,*/*;q=0.8"}})
	if page := string(link.body); link.status != 503 || !strings.HasPrefix(page, "<!doctype html>") || strings.Contains(page, errBoom.Error()) || link.header.Get("Refresh") == "" {
		t.Errorf("who opens a link sees %d %v %s", link.status, link.header, page)
	}
	r.mesh.begun = nil
	r.do(req{method: "GET", path: "/media", as: "ana"}).want(200)
}

// TestStartupDelaysEarlyRequests: a node that has just started does not refuse them.
func TestStartupDelaysEarlyRequests(t *testing.T) {
	r := newRig(t)
	r.token("ana")
	r.mesh.begun, r.mesh.late = errBoom, 3
	r.do(req{method: "GET", path: "/media", as: "ana"}).want(200)
}

// TestStartupIsNotReadyWithoutAVote, though the node's answers are not stale.
func TestStartupIsNotReadyWithoutAVote(t *testing.T) {
	seated := errBoom
	r := newRig(t, func(cfg *Config) { cfg.Seated = func() error { return seated } })
	r.do(req{method: "GET", path: "/ready"}).want(503)
	if stale := r.do(req{method: "GET", path: "/version"}).want(200).header.Get(api.StaleHeader); stale != "" {
		t.Errorf("its answers are called stale: %s", stale)
	}
	seated = nil
	r.do(req{method: "GET", path: "/ready"}).want(200)
}
