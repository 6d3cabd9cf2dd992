package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// TestSignInBehindAProxy signs in on pages of the public address, while the proxy
// puts its own idea of the host into the requests.
func TestSignInBehindAProxy(t *testing.T) {
	for _, row := range []struct {
		name, public string
		header       []string
		secure       bool
	}{
		{"the public address is known", "http://Media.example:80/", []string{"Origin", "http://media.example"}, false},
		{"with TLS in front", "https://media.example", []string{"Origin", "https://media.example"}, true},
		{"the proxy tells the host", "", []string{"Origin", "http://media.example:81", "X-Forwarded-Host", "media.example:81"}, false},
		{"the proxy tells host and protocol", "",
			[]string{"Origin", "https://media.example", "X-Forwarded-Host", "media.example", "X-Forwarded-Proto", "https"}, true},
		{"the proxy tells the protocol, and leaves the host", "",
			[]string{"Origin", "https://media.example", "Host", "media.example", "Forwarded", "proto=https"}, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			r := apitest.New(t, func(c *httpapi.Config) { c.PublicURL = row.public })
			r.Put("ana", "song.mp3", "sound")
			p := r.Do(apitest.Request{
				Method: "POST", Path: "/auth/login", Header: row.header,
				Body: api.Credentials{Username: "ana", Password: apitest.Password},
			}).Want(200)
			cookie := p.SessionCookie()
			if cookie == "" || strings.HasPrefix(cookie, "__Host-") != row.secure || strings.Contains(p.Header.Get("Set-Cookie"), "Secure") != row.secure {
				t.Fatalf("cookie %q", p.Header.Get("Set-Cookie"))
			}
			if row.public != "" {
				r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: []string{"Cookie", cookie}}).Want(200) // it says nothing of its origin
				r.Clock.Advance(4 * 24 * time.Hour)
				if again := r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: []string{"Cookie", cookie}}).Want(200).
					SessionCookie(); strings.HasPrefix(again, "__Host-") != row.secure || again == "" {
					t.Errorf("renewed as %q", again)
				}
			}
			r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", Header: append(row.header, "Cookie", cookie)}).Want(200)
			r.Do(apitest.Request{
				Method: "POST", Path: "/share/song.mp3",
				Header: append(row.header, "Cookie", cookie, "Origin", "https://evil.example"),
			}).Want(403)
		})
	}
}

// TestProxyVisitorSlowsDownNobodyElse guesses passwords from one address behind a proxy.
func TestProxyVisitorSlowsDownNobodyElse(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	r.Token("bob")
	try := func(from, name, pass string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "POST", Path: "/auth/login", Header: []string{"X-Forwarded-For", "198.51.100.1, " + from},
			Body: api.Credentials{Username: name, Password: pass},
		})
	}
	for i := range 5 {
		try("203.0.113.7", "ana", fmt.Sprint("wrong horse ", i)).Want(400)
	}
	try("203.0.113.7", "ana", apitest.Password).Want(429)
	try("203.0.113.8", "ana", apitest.Password).Want(200)
	for i := range 30 {
		try("203.0.113.7", fmt.Sprint("user", i), "wrong horse")
	}
	try("203.0.113.7", "bob", apitest.Password).Want(429)
	try("203.0.113.8", "bob", apitest.Password).Want(200)
}

// TestLockoutSparesAKnownBrowser has somebody at the same address guess ana's
// password, and many others.
func TestLockoutSparesAKnownBrowser(t *testing.T) {
	r := apitest.New(t)
	r.Token("bob")
	kept := []string{"Cookie", ""}
	for _, k := range (&http.Response{Header: r.Do(apitest.Request{
		Method: "POST", Path: "/auth/signup", Body: api.Credentials{Username: "ana", Password: apitest.Password},
	}).Want(200).Header}).Cookies() {
		if strings.HasSuffix(k.Name, "_known") {
			kept[1] = k.Name + "=" + k.Value
		}
	}
	try := func(name, pass string, header ...string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Header: header, Body: api.Credentials{Username: name, Password: pass}})
	}
	for i := range 40 {
		try("ana", fmt.Sprint("wrong horse ", i))
		try(fmt.Sprint("user", i), "wrong horse")
	}
	try("ana", apitest.Password).Want(429)
	try("bob", apitest.Password, kept...).Want(429) // it is ana's
	try("ana", apitest.Password, kept...).Want(200)
	for i := range 5 {
		try("ana", fmt.Sprint("wrong horse ", i), kept...).Want(400)
	}
	try("ana", apitest.Password, kept...).Want(429)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: kept}).Want(401)
}

func TestLinksBehindAProxy(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	for want, header := range map[string][]string{
		"https://media.example/s/":      {"X-Forwarded-Proto", "https", "X-Forwarded-Host", "media.example"},
		"https://media.example:8443/s/": {"Forwarded", `for=203.0.113.7;proto=https;host="media.example:8443"`},
		"https://kept.example/s/":       {"X-Forwarded-For", "203.0.113.7", "X-Forwarded-Proto", "https", "Host", "kept.example"},
		"http://10.0.0.1:8000/s/":       {"Host", "evil.example"},
	} {
		if link := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana", Header: header}).
			Want(200)).URL; !strings.HasPrefix(link, want) {
			t.Errorf("%v: the link is %s, want the prefix %q", header, link, want)
		}
	}
}
