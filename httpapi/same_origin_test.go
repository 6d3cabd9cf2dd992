package httpapi_test

import (
	"fmt"
	"slices"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
)

// A page from the internet that somebody at home opens makes no account on the mesh there.
func TestAccountsAreMadeOnOwnPages(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.PublicURL = "https://media.example" })
	host := r.URL[len("http://"):]
	for i, row := range []struct {
		name   string
		header []string
		good   bool
	}{
		{"a script", nil, true},
		{"the node's own page", []string{"Origin", r.URL}, true},
		{"its own page in a browser that says so", []string{"Origin", r.URL, "Sec-Fetch-Site", "same-origin"}, true},
		{"the public address", []string{"Origin", "https://media.example", "Sec-Fetch-Site", "cross-site"}, true},
		{"the page of another node", []string{"Origin", "http://10.0.0.2:8000"}, true},
		{"an old page that the machine itself serves", []string{"Origin", "http://localhost:5500", "Sec-Fetch-Site", "same-site"}, true},
		{"the same by its IP address", []string{"Origin", "http://127.0.0.1:5500"}, true},
		{"a page at another IP address", []string{"Origin", "http://198.51.100.1"}, false},
		{"another port of a node", []string{"Origin", "http://10.0.0.2:800"}, false},
		{"a page from the internet", []string{"Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site"}, false},
		{"the same in a browser that says less", []string{"Origin", "http://evil.example"}, false},
		{"the same without a preflight", []string{"Origin", "https://evil.example", "Content-Type", "text/plain"}, false},
		{"a frame without an origin", []string{"Origin", "null"}, false},
		{"a page that says no origin", []string{"Sec-Fetch-Site", "cross-site"}, false},
		{"a name that begins like the machine's", []string{"Origin", "http://localhost.evil.example"}, false},
		{"a name that begins like the node's", []string{"Origin", "http://" + host + ".evil.example"}, false},
	} {
		p := r.Do(apitest.Request{
			Method: "POST", Path: "/auth/signup", Header: row.header,
			Body: api.Credentials{Username: fmt.Sprint("user", i), Password: apitest.Password},
		})
		want := 403
		if row.good {
			want = 200
		}
		if p.Want(want); p.Status == 200 != row.good {
			t.Errorf("%s: %s", row.name, p.Body)
		}
	}
	foreign := []string{"Origin", "https://evil.example"}
	r.Do(apitest.Request{
		Method: "POST", Path: "/auth/setup", Header: foreign,
		Body: api.Founder{Token: apitest.SetupToken, Username: "root", Password: apitest.Password},
	}).Want(403)
	r.Do(apitest.Request{Method: "POST", Path: "/auth/reset", Header: foreign, Body: api.ResetPassword{Token: "x", Password: apitest.Password}}).Want(403)
}

// Whoever adds a call that changes something without a sign-in says what keeps pages of others from it.
func TestCallsWithoutASignInAreOwnPages(t *testing.T) {
	secret := []string{
		"POST /auth/login",    // takes a password, and sets no cookie for pages of others
		"POST /auth/provider", // see redirectsToThisHost
		"POST /rest/*method",  // takes the password of an app each time
		"PROPFIND /",          // changes nothing
		"PROPFIND /dav/*path", "PUT /dav/*path", "DELETE /dav/*path", "MKCOL /dav/*path", "COPY /dav/*path",
		"MOVE /dav/*path", "PROPPATCH /dav/*path", "LOCK /dav/*path", "UNLOCK /dav/*path", // likewise, and no browser has it for pages of others
		"PUT /s3/*path", "POST /s3/*path", "DELETE /s3/*path", "PUT /library", "POST /library", "DELETE /library",
		"PUT /library/*path", "POST /library/*path", "DELETE /library/*path", // each is signed with the password of an app
		"POST /w/:token/password", "POST /w/:token/files", // take the secret of a link
	}
	for _, rt := range routes(t) {
		name := rt.Method + " " + rt.Path
		if rt.Right == auth.Anyone && rt.Method != "GET" && rt.Method != "OPTIONS" &&
			httpapi.SameOriginRoutes[rt.Path] == (slices.Contains(secret, name) || isOff(rt)) {
			t.Errorf("%s: any page of the internet may call it in a browser at home: name it in sameOriginRoutes, or here with a reason", name)
		}
	}
}
