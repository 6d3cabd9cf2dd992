package sharing_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestShares(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.PublicURL = "https://media.example.org/" })
	r.Put("ana", "song.mp3", "sound")
	made := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3?minutes=10", As: "ana"}).Want(200))
	if !strings.HasPrefix(made.URL, "https://media.example.org/s/") || !made.ExpiresAt.Equal(r.Clock.Now().Add(10*time.Minute)) {
		t.Errorf("%+v", made)
	}
	path := strings.TrimPrefix(made.URL, "https://media.example.org")
	h := r.Do(apitest.Request{Method: "GET", Path: path}).Want(200).Header
	if h.Get("Access-Control-Allow-Origin") != "*" || h.Get("X-Robots-Tag") != "noindex" ||
		h.Get("Cross-Origin-Resource-Policy") != "cross-origin" || !strings.HasPrefix(h.Get("Content-Disposition"), "inline") {
		t.Errorf("headers %v", h)
	}
	list := apitest.Read[struct{ Shares []api.Share }](r.Do(apitest.Request{Method: "GET", Path: "/shares", As: "ana"}).Want(200)).Shares
	if len(list) != 1 || list[0].ID != made.ID || list[0].Media != "song.mp3" || strings.Contains(fmt.Sprint(list), path[3:]) {
		t.Errorf("shares %+v", list)
	}
	if bob := apitest.Read[struct{ Shares []api.Share }](r.Do(apitest.Request{Method: "GET", Path: "/shares", As: "bob"}).Want(200)).Shares; len(bob) != 0 {
		t.Errorf("bob sees %v, want none", bob)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/shares/" + made.ID, As: "bob"}).Want(404)
	unknown := r.Do(apitest.Request{Method: "GET", Path: "/s/" + strings.Repeat("x", 32)}).Want(404)
	r.Clock.Advance(10 * time.Minute)
	expired := r.Do(apitest.Request{Method: "GET", Path: path}).Want(404)
	if a, b := apitest.Read[api.Problem](unknown), apitest.Read[api.Problem](expired); a.Detail != b.Detail || a.Type != b.Type {
		t.Errorf("an expired link (%v) and an unknown one (%v) differ, want Detail %q and Type %q", b, a, b.Detail, b.Type)
	}
	again := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana"}).Want(200))
	token := again.URL[len(again.URL)-32:]
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/shares/" + token, As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/shares/" + token, As: "ana"}).Want(404)
}

// Links never begin with what somebody wrote into the Host header.
func TestLinksBeginWithAKnownAddress(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	for host, want := range map[string]string{
		"evil.example": "http://10.0.0.1:8000/s/", "10.0.0.2:8000": "http://10.0.0.2:8000/s/", "192.168.1.7:8000": "http://192.168.1.7:8000/s/",
		"[2001:db8::1]:8000": "http://[2001:db8::1]:8000/s/", "localhost:8000": "http://localhost:8000/s/",
	} {
		made := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana", Header: []string{"Host", host}}).Want(200))
		if !strings.HasPrefix(made.URL, want) {
			t.Errorf("%s: %s, want the prefix %q", host, made.URL, want)
		}
	}
}
