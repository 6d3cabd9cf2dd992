package accounts_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
)

func TestSessionByCookie(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	p := r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: apitest.Password}}).Want(200)
	cookie := p.SessionCookie()
	if cookie == "" || !strings.Contains(p.Header.Get("Set-Cookie"), "HttpOnly") || !strings.Contains(p.Header.Get("Set-Cookie"), "SameSite=Lax") {
		t.Fatalf("cookie %q", p.Header.Get("Set-Cookie"))
	}
	same := []string{"Cookie", cookie, "Sec-Fetch-Site", "same-origin"}
	if me := apitest.Read[api.Me](r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: same}).Want(200)); me.Username != "ana" || me.Role != "user" {
		t.Errorf("me is %+v, want Username \"ana\" and Role \"user\"", me)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", Header: same}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", Header: same}).Want(200)
	for name, foreign := range map[string][]string{
		"cross-site": {"Cookie", cookie, "Sec-Fetch-Site", "cross-site", "Origin", "https://evil.example"},
		"other port": {"Cookie", cookie, "Sec-Fetch-Site", "same-site", "Origin", "http://127.0.0.1:1"},
		"old":        {"Cookie", cookie, "Origin", "https://evil.example"},
		"null":       {"Cookie", cookie, "Origin", "null"},
		"plain text": {"Cookie", cookie, "Origin", "https://evil.example", "Content-Type", "text/plain"},
	} {
		for _, q := range []apitest.Request{
			{Method: "POST", Path: "/share/song.mp3"}, {Method: "DELETE", Path: "/media/song.mp3"},
			{Method: "POST", Path: "/auth/logout"},
			{Method: "POST", Path: "/convert", Body: api.ConvertRequest{InputFile: "song.mp3", OutputFormat: "mp3"}},
		} {
			q.Header = foreign
			if p := r.Do(q); p.Status != 403 {
				t.Errorf("%s: %s: %d, want 403", name, p.What, p.Status)
			}
		}
	}
	// A bad bearer is not made good by a cookie; a good one needs no origin.
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: append(same, "Authorization", "Bearer x")}).Want(401)
	r.Do(apitest.Request{
		Method: "POST", Path: "/share/song.mp3", As: "ana",
		Header: []string{"Origin", "https://other.example", "Sec-Fetch-Site", "cross-site"},
	}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana", Header: []string{"Origin", "null"}}).Want(200)

	out := r.Do(apitest.Request{Method: "POST", Path: "/auth/logout", Header: same}).Want(200)
	if want := "Max-Age=0"; !strings.Contains(out.Header.Get("Set-Cookie"), want) {
		t.Errorf("logout sets %q, want %q in it", out.Header.Get("Set-Cookie"), want)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: same}).Want(401)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "ana"}).Want(401)
}

// A page of another origin may sign in for itself, but not sign the browser in here.
func TestForeignLoginSetsNoCookie(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	for _, origin := range []string{"null", "https://other.example"} {
		p := r.Do(apitest.Request{
			Method: "POST", Path: "/auth/login",
			Header: []string{"Origin", origin, "Content-Type", "application/x-www-form-urlencoded"},
			Body:   "username=ana&password=correct+horse",
		}).Want(200)
		if p.SessionCookie() != "" || apitest.Read[api.Token](p).AccessToken == "" || p.Header.Get("Access-Control-Allow-Origin") != "*" {
			t.Errorf("%s: %v", origin, p.Header)
		}
	}
}

func TestCookieIsRenewedPastHalfItsLife(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	cookie := r.Do(apitest.Request{
		Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: apitest.Password},
	}).Want(200).SessionCookie()
	q := apitest.Request{Method: "GET", Path: "/auth/me", Header: []string{"Cookie", cookie}}
	if again := r.Do(q).Want(200).SessionCookie(); again != "" {
		t.Errorf("renewed at once: got %q, want none", again)
	}
	r.Clock.Advance(4 * 24 * time.Hour)
	renewed := r.Do(q).Want(200).SessionCookie()
	if renewed == "" || renewed == cookie {
		t.Fatalf("renewed to %q, want renewed not empty and renewed other than %q", renewed, cookie)
	}
	r.Clock.Advance(4 * 24 * time.Hour)
	r.Do(q).Want(401)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: []string{"Cookie", renewed}}).Want(200)
}

// A page holds a short token for the day that its node dies. Each can be had for
// the one before, but together they live no longer than the session.
func TestPasses(t *testing.T) {
	r := apitest.New(t)
	pass := func(token string) string {
		return apitest.Read[api.Token](r.Do(apitest.Request{
			Method: "POST", Path: "/auth/pass", Header: []string{"Authorization", "Bearer " + token},
		}).Want(200)).AccessToken
	}
	asks := func(token string, want int) {
		t.Helper()
		r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: []string{"Authorization", "Bearer " + token}}).Want(want)
	}
	first := pass(r.Token("ana"))
	for began := r.Clock.Now(); r.Clock.Now().Before(began.Add(auth.SessionTime - time.Hour)); r.Clock.Advance(50 * time.Minute) {
		before := first
		first = pass(first)
		asks(before, 200)
	}
	last := pass(first)
	r.Clock.Advance(time.Hour)
	asks(last, 401)

	cookie := r.Do(apitest.Request{
		Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: apitest.Password},
	}).Want(200).SessionCookie()
	mine := apitest.Read[api.Token](r.Do(apitest.Request{
		Method: "POST", Path: "/auth/pass", Header: []string{"Cookie", cookie, "Sec-Fetch-Site", "same-origin"},
	}).Want(200)).AccessToken
	r.Do(apitest.Request{
		Method: "POST", Path: "/auth/pass",
		Header: []string{"Cookie", cookie, "Sec-Fetch-Site", "same-site", "Origin", "http://127.0.0.1:1"},
	}).Want(403)
	r.Do(apitest.Request{Method: "POST", Path: "/auth/logout", Header: []string{"Cookie", cookie, "Sec-Fetch-Site", "same-origin"}}).Want(200)
	asks(mine, 401)
}

func TestFirstAdministrator(t *testing.T) {
	r := apitest.New(t)
	setup := func(token string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "POST", Path: "/auth/setup",
			Body: map[string]string{"token": token, "username": "root", "password": apitest.Password},
		})
	}
	if p := apitest.Read[api.Problem](r.Do(apitest.Request{Method: "GET", Path: "/auth/me"}).Want(401)); !p.SetupNeeded {
		t.Error("nobody is told that the mesh needs an administrator")
	}
	if v := apitest.Read[api.VersionInfo](r.Do(apitest.Request{Method: "GET", Path: "/version"})); !v.SetupNeed ||
		v.Node != "worker_a" || v.Version != "test" || !v.SignupOpen {
		t.Errorf("version is %+v", v)
	}
	setup("wrong").Want(403)
	setup("").Want(403)
	p := setup(apitest.SetupToken).Want(200)
	r.Tokens["root"] = apitest.Read[api.Token](p).AccessToken
	if p.SessionCookie() == "" || r.User("root").Role != "admin" {
		t.Error("the administrator is none, or not signed in")
	}
	setup(apitest.SetupToken).Want(409)
	if p := apitest.Read[api.Problem](r.Do(apitest.Request{Method: "GET", Path: "/auth/me"}).Want(401)); p.SetupNeeded {
		t.Error("the mesh still asks for an administrator")
	}
	closed := apitest.New(t, func(c *httpapi.Config) { c.SetupToken = nil })
	closed.Do(apitest.Request{
		Method: "POST", Path: "/auth/setup",
		Body: map[string]string{"token": "", "username": "root", "password": apitest.Password},
	}).Want(403)
}

func TestFirstAdministratorIsOne(t *testing.T) {
	r := apitest.New(t)
	var all sync.WaitGroup
	var mu sync.Mutex
	made := 0
	for i := range 8 {
		all.Go(func() {
			body := fmt.Sprintf(`{"token":%q,"username":"root%d","password":%q}`, apitest.SetupToken, i, apitest.Password)
			res, err := http.Post(r.URL+"/auth/setup", "application/json", strings.NewReader(body))
			if err != nil {
				t.Error(err)
				return
			}
			res.Body.Close()
			mu.Lock()
			defer mu.Unlock()
			if res.StatusCode == 200 {
				made++
			} else if res.StatusCode != 409 {
				t.Errorf("status %d, want 409", res.StatusCode)
			}
		})
	}
	all.Wait()
	if made != 1 {
		t.Errorf("%d administrators were made, want 1", made)
	}
}

func TestGuessingIsSlowedDown(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	try := func(name, pass string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: name, Password: pass}})
	}
	for i := range 5 {
		try("ana", fmt.Sprint("wrong horse ", i)).Want(400)
	}
	p := try("ana", apitest.Password).Want(429)
	if want := "1"; p.Header.Get("Retry-After") != want {
		t.Errorf("Retry-After %q, want %q", p.Header.Get("Retry-After"), want)
	}
	r.Token("bob")
	try("bob", apitest.Password).Want(200)
	r.Clock.Advance(time.Second)
	try("ana", "wrong horse").Want(400)
	r.Clock.Advance(time.Second)
	try("ana", apitest.Password).Want(429)
	r.Clock.Advance(time.Second)
	try("ana", apitest.Password).Want(200)
	for i := range 5 {
		try("ana", fmt.Sprint("another horse ", i)).Want(400) // a success forgets
	}
	// One network, many names.
	for i := range 40 {
		if try(fmt.Sprintf("user%d", i), "wrong horse").Status == 429 {
			return
		}
	}
	t.Error("one network may try as many names as it likes")
}

func TestGuessingLinksIsSlowedDown(t *testing.T) {
	r := apitest.New(t)
	for i := range 100 {
		p := r.Do(apitest.Request{Method: "GET", Path: "/s/" + fmt.Sprintf("%032d", i)})
		if p.Status == 429 {
			if i < 50 {
				t.Errorf("after %d tries, want at least 50", i)
			}
			return
		}
		p.Want(404)
	}
	t.Error("links may be guessed without end")
}

func TestCookieIsSecureUnderTLS(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	request, _ := http.NewRequest("POST", "/auth/login", strings.NewReader(`{"username":"ana","password":"`+apitest.Password+`"}`))
	request.TLS = &tls.ConnectionState{}
	w := httptest.NewRecorder()
	r.API.Handler().ServeHTTP(w, request)
	if k := w.Header().Get("Set-Cookie"); !strings.HasPrefix(k, "__Host-malla_") || !strings.Contains(k, "Secure") {
		t.Errorf("cookie %q, want k with the prefix \"__Host-malla_\" and \"Secure\" in k", k)
	}
}

// Somebody who signed up at one node signs in at the next, which has not heard of it.
func TestSignInFindsABrandNewAccount(t *testing.T) {
	var r *apitest.Rig
	r = apitest.New(t, func(c *httpapi.Config) {
		c.Proposer = apitest.Follower{Log: c.Proposer.(*apitest.Log), Newest: func() uint64 {
			if _, there := r.Log.View().UserByName("bob"); !there {
				ana := r.User("ana")
				r.Log.Must(t, state.AddUser{ID: "b", Name: "bob", Password: ana.Password, At: r.Clock.Now()})
			}
			return r.Log.View().Index()
		}}
	})
	r.Token("ana")
	r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "bob", Password: apitest.Password}}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "eve", Password: apitest.Password}}).Want(400)
}

func TestAnotherPassword(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	old := r.Token("ana")
	change := func(from, to string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PUT", Path: "/auth/password", As: "ana", Body: api.NewPassword{Password: from, New: to}})
	}
	change("wrong horse", "battery staple").Refused(400, "password")
	change(apitest.Password, "short").Refused(400, "new_password")
	r.Tokens["ana"] = apitest.Read[api.Token](change(apitest.Password, "battery staple").Want(200)).AccessToken
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", Header: []string{"Authorization", "Bearer " + old}}).Want(401)
	r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: apitest.Password}}).Want(400)
	r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: "battery staple"}}).Want(200)
}

// Nobody chooses a password that everybody tries. Who has one goes on with it.
func TestCommonPasswordsAreNotTaken(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("root")
	passwords, err := auth.NewPasswords(r.Config.Passwords)
	if err != nil {
		t.Fatal(err)
	}
	hash, err := passwords.Hash(t.Context(), "password")
	if err != nil {
		t.Fatal(err)
	}
	r.Log.Must(t, state.AddUser{ID: "eve", Name: "eve", Password: hash, At: r.Clock.Now()})
	r.Tokens["eve"] = apitest.Read[api.Token](r.Login("eve", "password").Want(200)).AccessToken

	r.Do(apitest.Request{
		Method: "PUT", Path: "/auth/password", As: "eve", Body: api.NewPassword{Password: "password", New: "Password1!"},
	}).Refused(400, "new_password")
	r.Do(apitest.Request{Method: "POST", Path: "/users", As: "root", Body: api.NewAccount{Username: "bob", Password: "qwertyuiop"}}).Refused(400, "password")
	link := apitest.Read[api.Link](r.Do(apitest.Request{Method: "POST", Path: "/users/eve/reset", As: "root"}).Want(200))
	reset := api.ResetPassword{Token: apitest.SecretOf(t, link.URL, "reset"), Password: "eve-malla-2026"}
	r.Do(apitest.Request{Method: "POST", Path: "/auth/reset", Body: reset}).Refused(400, "password")
	reset.Password = "battery staple"
	r.Do(apitest.Request{Method: "POST", Path: "/auth/reset", Body: reset}).Want(200)
	r.Login("eve", "password").Want(400) // though it was right a moment ago
	r.Login("eve", "battery staple").Want(200)
	yes := true
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/eve", As: "root", Body: api.AccountChange{Locked: &yes}}).Want(200)
	r.Login("eve", "battery staple").Want(403)
}
