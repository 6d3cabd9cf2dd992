package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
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
		{"the proxy tells host and protocol", "", []string{"Origin", "https://media.example", "X-Forwarded-Host", "media.example", "X-Forwarded-Proto", "https"}, true},
		{"the proxy tells the protocol, and leaves the host", "", []string{"Origin", "https://media.example", "Host", "media.example", "Forwarded", "proto=https"}, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			r := newRig(t, func(c *Config) { c.PublicURL = row.public })
			r.put("ana", "song.mp3", "sound")
			p := r.do(req{method: "POST", path: "/auth/login", header: row.header, body: api.Credentials{Username: "ana", Password: password}}).want(200)
			cookie := p.sessionCookie()
			if cookie == "" || strings.HasPrefix(cookie, "__Host-") != row.secure || strings.Contains(p.header.Get("Set-Cookie"), "Secure") != row.secure {
				t.Fatalf("cookie %q", p.header.Get("Set-Cookie"))
			}
			if row.public != "" {
				r.do(req{method: "GET", path: "/auth/me", header: []string{"Cookie", cookie}}).want(200) // it says nothing of its origin
				r.clock.pass(4 * 24 * time.Hour)
				if again := r.do(req{method: "GET", path: "/auth/me", header: []string{"Cookie", cookie}}).want(200).sessionCookie(); strings.HasPrefix(again, "__Host-") != row.secure || again == "" {
					t.Errorf("renewed as %q", again)
				}
			}
			r.do(req{method: "POST", path: "/share/song.mp3", header: append(row.header, "Cookie", cookie)}).want(200)
			r.do(req{method: "POST", path: "/share/song.mp3", header: append(row.header, "Cookie", cookie, "Origin", "https://evil.example")}).want(403)
		})
	}
}

// TestOneVisitorSlowsDownNobodyElse guesses passwords from one address behind a proxy.
func TestOneVisitorSlowsDownNobodyElse(t *testing.T) {
	r := newRig(t)
	r.token("ana")
	r.token("bob")
	try := func(from, name, pass string) *reply {
		return r.do(req{method: "POST", path: "/auth/login", header: []string{"X-Forwarded-For", "198.51.100.1, " + from}, body: api.Credentials{Username: name, Password: pass}})
	}
	for i := range 5 {
		try("203.0.113.7", "ana", fmt.Sprint("wrong horse ", i)).want(400)
	}
	try("203.0.113.7", "ana", password).want(429)
	try("203.0.113.8", "ana", password).want(200)
	for i := range 30 {
		try("203.0.113.7", fmt.Sprint("user", i), "wrong horse")
	}
	try("203.0.113.7", "bob", password).want(429)
	try("203.0.113.8", "bob", password).want(200)
}

// TestLockoutSparesAKnownBrowser has somebody at the same address guess ana's
// password, and many others.
func TestLockoutSparesAKnownBrowser(t *testing.T) {
	r := newRig(t)
	r.token("bob")
	kept := []string{"Cookie", ""}
	for _, k := range (&http.Response{Header: r.do(req{method: "POST", path: "/auth/signup", body: api.Credentials{Username: "ana", Password: password}}).want(200).header}).Cookies() {
		if strings.HasSuffix(k.Name, "_known") {
			kept[1] = k.Name + "=" + k.Value
		}
	}
	try := func(name, pass string, header ...string) *reply {
		return r.do(req{method: "POST", path: "/auth/login", header: header, body: api.Credentials{Username: name, Password: pass}})
	}
	for i := range 40 {
		try("ana", fmt.Sprint("wrong horse ", i))
		try(fmt.Sprint("user", i), "wrong horse")
	}
	try("ana", password).want(429)
	try("bob", password, kept...).want(429) // it is ana's
	try("ana", password, kept...).want(200)
	for i := range 5 {
		try("ana", fmt.Sprint("wrong horse ", i), kept...).want(400)
	}
	try("ana", password, kept...).want(429)
	r.do(req{method: "GET", path: "/auth/me", header: kept}).want(401)
}

func TestLinksBehindAProxy(t *testing.T) {
	r := newRig(t)
	r.put("ana", "song.mp3", "sound")
	for want, header := range map[string][]string{
		"https://media.example/s/":      {"X-Forwarded-Proto", "https", "X-Forwarded-Host", "media.example"},
		"https://media.example:8443/s/": {"Forwarded", `for=203.0.113.7;proto=https;host="media.example:8443"`},
		"https://kept.example/s/":       {"X-Forwarded-For", "203.0.113.7", "X-Forwarded-Proto", "https", "Host", "kept.example"},
		"http://10.0.0.1:8000/s/":       {"Host", "evil.example"},
	} {
		if link := read[api.Shared](r.do(req{method: "POST", path: "/share/song.mp3", as: "ana", header: header}).want(200)).URL; !strings.HasPrefix(link, want) {
			t.Errorf("%v: the link is %s", header, link)
		}
	}
}
