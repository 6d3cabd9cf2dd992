package httpapi_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/node/lockout"
)

// together counts the answers of each status to requests that are sent at the same time.
func together(n int, ask func(i int) *apitest.Reply) map[int]int {
	var all sync.WaitGroup
	var mu sync.Mutex
	got := map[int]int{}
	for i := range n {
		all.Go(func() {
			p := ask(i)
			mu.Lock()
			defer mu.Unlock()
			got[p.Status]++
		})
	}
	all.Wait()
	return got
}

// Who sends guesses at once gets no more of them than who waits for each answer.
func TestGuessesAtOnceAreCounted(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.Passwords = auth.Cost{Memory: 4096, Passes: 2, Lanes: 1} }) // long enough for others to come meanwhile
	r.Upgrade()
	r.Put("ana", "song.mp3", "sound")
	secret := "a secret of ours"
	_, link := r.AddShare("ana", api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Password: &secret}})
	for name, ask := range map[string]func(i int) *apitest.Reply{
		"login": func(i int) *apitest.Reply { return r.Login("ana", fmt.Sprint("wrong horse ", i)) },
		"password of a link": func(i int) *apitest.Reply {
			return r.Do(apitest.Request{
				Method: "POST", Path: endpoint.LinkPath + link + "/password",
				Body: api.ShownPassword{Password: fmt.Sprint("wrong horse ", i)},
			})
		},
		"own password": func(i int) *apitest.Reply {
			return r.Do(apitest.Request{
				Method: "PUT", Path: "/auth/password", As: "ana",
				Body: api.NewPassword{Password: fmt.Sprint("wrong horse ", i), New: "battery staple"},
			})
		},
	} {
		got := together(45, ask)
		if checked := 45 - got[429]; checked > 5 {
			t.Errorf("%s: %d of 45 guesses were checked: %v, want checked at most 5", name, checked, got)
		}
		r.Clock.Advance(time.Hour)
	}
	if got := together(45, func(int) *apitest.Reply { return r.Login("ana", apitest.Password) }); got[200] != 45 {
		t.Errorf("the right password, sent at once: %v, want got[200] 45", got)
	}
}

// linked passes requests of one node to the others' handlers, as the link between nodes does.
type linked map[string]*lockout.Limiter

func (l linked) Do(ctx context.Context, node string, q *http.Request) (*http.Response, error) {
	if l[node] == nil {
		return nil, context.DeadlineExceeded
	}
	w := httptest.NewRecorder()
	l[node].Handler().ServeHTTP(w, q.WithContext(ctx))
	return w.Result(), nil
}

// three are the APIs of a mesh of three nodes, and the link between them.
func three(t *testing.T) ([]*apitest.Rig, linked) {
	link, first := linked{}, apitest.New(t)
	var all []*apitest.Rig
	for _, id := range []string{"n0", "n1", "n2"} {
		r := apitest.New(t, func(c *httpapi.Config) {
			c.State, c.Proposer, c.Now = first.Log, first.Log, first.Clock.Now
			link[id] = lockout.New(lockout.Config{
				Self: id, Nodes: func() []string { return []string{"n0", "n1", "n2"} }, Peers: link, Now: c.Now,
				Logger: c.Logger,
			})
			c.Guesses = link[id]
		})
		r.Log, r.Clock = first.Log, first.Clock
		all = append(all, r)
	}
	return all, link
}

// Three nodes do not give three times as many guesses, and go on without one another.
func TestNodesCountGuessesTogether(t *testing.T) {
	mesh, link := three(t)
	mesh[0].Token("ana")
	got := together(45, func(i int) *apitest.Reply { return mesh[i%3].Login("ana", fmt.Sprint("wrong horse ", i)) })
	if got[400] > 5 || got[400]+got[429] != 45 {
		t.Errorf("45 guesses at three nodes: %v", got)
	}
	for _, r := range mesh {
		r.Login("ana", apitest.Password).Want(429)
	}
	mesh[0].Clock.Advance(time.Hour)
	for _, r := range mesh {
		r.Login("ana", apitest.Password).Want(200)
		for i := range 4 {
			r.Login("ana", fmt.Sprint("another horse ", i)).Want(400)
		}
		r.Login("ana", apitest.Password).Want(200) // forgets what came before, on all nodes
	}
	clear(link) // whichever counted is gone
	mesh[1].Login("ana", apitest.Password).Want(200)
	if got := together(45, func(i int) *apitest.Reply { return mesh[1].Login("ana", fmt.Sprint("wrong horse ", i)) }); got[400] > 5 {
		t.Errorf("45 guesses at a node that is alone: %v, want got[400] at most 5", got)
	}
}

// A program that goes on with an old password is counted once, at whichever node it asks, also when somebody else of
// its user signs in meanwhile. Its second try, broken off, does not take back the first.
func TestLockoutCountsTheSameGuessOnce(t *testing.T) {
	mesh, _ := three(t)
	mesh[0].Token("ana")
	mesh[0].Token("bob")
	for i := range 60 {
		mesh[i%3].Login("ana", "old horse").Want(400)
		if i%10 == 0 {
			mesh[i%3].Login("ana", apitest.Password).Want(200)
		}
	}
	mesh[1].Login("bob", apitest.Password).Want(200)
	for i := range 4 {
		mesh[i%3].Login("ana", fmt.Sprint("wrong horse ", i)).Want(400)
		gone, cancel := context.WithCancel(t.Context())
		cancel()
		again := httptest.NewRequestWithContext(gone, "POST", "/auth/login",
			strings.NewReader(fmt.Sprintf(`{"username":"ana","password":"wrong horse %d"}`, i)))
		mesh[(i+1)%3].API.Handler().ServeHTTP(httptest.NewRecorder(), again)
	}
	mesh[0].Login("ana", "one more horse").Want(400)
	mesh[1].Login("ana", apitest.Password).Want(429)
	mesh[2].Login("ana", "old horse").Want(400)
}

// Programs whose password has ended, and those that ask for a link that has, lock nobody out who shows a good one.
func TestEndedSecretsLockNobodyOut(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Put("ana", "song.mp3", "sound")
	old, mine, files := r.AppPassword("ana"), r.AppPassword("bob"), r.S3App("bob", true)
	changed := r.Do(apitest.Request{
		Method: "PUT", Path: "/auth/password", As: "ana",
		Body: api.NewPassword{Password: apitest.Password, New: "battery staple"},
	}).Want(200)
	r.Tokens["ana"] = apitest.Read[api.Token](changed).AccessToken
	ended, ends := r.AddShare("ana", api.NewShare{Media: []string{"song.mp3"}})
	_, link := r.AddShare("ana", api.NewShare{Media: []string{"song.mp3"}})
	r.Do(apitest.Request{Method: "DELETE", Path: "/shares/" + ended.ID, As: "ana"}).Want(200)
	wrong := files
	wrong.Password = "wrong"
	for range 100 {
		if got := r.Subsonic(old.Get("u"), old.Get("p"), "ping", "c", "phone"); got["status"] != "failed" ||
			!strings.Contains(fmt.Sprint(got["error"]), "wrong user name") {
			t.Fatalf("an ended password: %v", got)
		}
		r.DAV([]string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ana:old"))}, "GET", "", "").Want(401)
		r.S3(wrong, "GET", "/", "").Want(403)
		r.Do(apitest.Request{Method: "GET", Path: "/s/" + ends}).Want(404)
	}
	for i := range 100 {
		r.Do(apitest.Request{
			Method: "POST", Path: "/auth/signup",
			Body: api.Newcomer{Username: "eve", Password: apitest.Password, Invitation: fmt.Sprintf("%032d", i)},
		}) // somebody guesses, too
	}
	r.Login("bob", apitest.Password).Want(200)
	if got, want := r.Subsonic(mine.Get("u"), mine.Get("p"), "ping"), "ok"; got["status"] != want {
		t.Errorf("another user's app: %v, want got[\"status\"] %q", got, want)
	}
	r.S3(files, "GET", "/", "").Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + fmt.Sprintf("%032d", 1)}).Want(429)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + link}).Want(200)
}

// Nobody can guess the password of an app, but who tries is slowed down, and nobody else.
func TestGuessingPasswordsOfAppsIsSlowedDown(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	mine := r.AppPassword("ana")
	looked := 0
	for i := range 100 {
		if got := r.Subsonic("ana", fmt.Sprint("wrong ", i), "ping"); strings.Contains(fmt.Sprint(got["error"]), "wrong user name") {
			looked++
		}
	}
	if looked < 10 || looked > 40 {
		t.Errorf("%d of 100 different passwords were looked at, want looked from 10 to 40", looked)
	}
	if got, want := r.Subsonic(mine.Get("u"), mine.Get("p"), "ping"), "ok"; got["status"] != want {
		t.Errorf("the right one: %v, want got[\"status\"] %q", got, want)
	}
}

// Somebody guesses the passwords of many. Who has signed in from the same address before still gets in, and has no more
// guesses than others.
func TestLockoutSparesAHousehold(t *testing.T) {
	mesh, _ := three(t)
	for _, who := range []string{"ana", "bob", "carl"} {
		mesh[0].Token(who)
	}
	mesh[0].Login("ana", apitest.Password).Want(200)
	mesh[0].Login("bob", apitest.Password).Want(200)
	for i := range 45 {
		mesh[i%3].Login(fmt.Sprint("user", i), "wrong horse")
	}
	mesh[1].Login("carl", apitest.Password).Want(429)
	for _, r := range mesh {
		r.Login("ana", apitest.Password).Want(200)
	}
	if got := together(45, func(i int) *apitest.Reply { return mesh[i%3].Login("bob", fmt.Sprint("wrong horse ", i)) }); got[400] > 5 {
		t.Errorf("45 guesses at bob's password: %v, want got[400] at most 5", got)
	}
}

// Whoever guesses codes, and so knows the password, slows themselves down. The user still gets in: from elsewhere, where
// they have signed in before, or by a link for another password.
func TestWrongCodesLockNobodyOut(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("root")
	r.Token("ana")
	begun := apitest.Read[api.SecondFactor](r.Do(apitest.Request{Method: "POST", Path: "/auth/second-factor", As: "ana"}).Want(200))
	code := func() string {
		t.Helper()
		r.Clock.Advance(30 * time.Second) // each is good once
		code, err := totp.GenerateCode(begun.Secret, r.Clock.Now())
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	r.Do(apitest.Request{
		Method: "PUT", Path: "/auth/second-factor", As: "ana",
		Body: api.NewSecondFactor{Password: apitest.Password, Secret: begun.Secret, Code: code()},
	}).Want(200)
	login := func(password, code, from string, header ...string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "POST", Path: "/auth/login", Header: append(header, "X-Forwarded-For", from),
			Body: api.SignIn{Username: "ana", Password: password, Code: code},
		})
	}
	known := login(apitest.Password, code(), "203.0.113.1").Want(200)
	kept := []string{"Cookie", markIn(known)}

	for range 20 {
		login("wrong horse", "000000", "203.0.113.9")
	}
	login(apitest.Password, code(), "203.0.113.2").Want(200) // a stranger does nothing to her
	r.Clock.Advance(time.Hour)
	shown := code()
	for range 10 {
		login(apitest.Password, "000000", "203.0.113.9")
	}
	login(apitest.Password, shown, "203.0.113.9").Want(429)
	login(apitest.Password, shown, "203.0.113.3").Want(200)

	for i := range 40 { // from many places
		login(apitest.Password, "000000", fmt.Sprint("198.51.100.", i))
	}
	login(apitest.Password, "000000", "203.0.113.4").Want(429)
	if p, want := login(apitest.Password, shown, "203.0.113.4").Want(429), "password reset link"; !strings.Contains(string(p.Body), want) {
		t.Errorf("nobody is told what helps: %s, want %q in it", p.Body, want)
	}
	login(apitest.Password, code(), "203.0.113.9", kept...).Want(200)
	link := apitest.Read[api.Link](r.Do(apitest.Request{Method: "POST", Path: "/users/ana/reset", As: "root"}).Want(200))
	reset := api.ResetPassword{Token: apitest.SecretOf(t, link.URL, "reset"), Password: "battery staple", Code: "000000"}
	for i := range 40 { // somebody behind the same address guesses, too
		r.Login(fmt.Sprint("user", i), "wrong horse")
	}
	r.Do(apitest.Request{Method: "POST", Path: "/auth/reset", Body: reset}).Refused(400, "code")
	reset.Code = code()
	r.Do(apitest.Request{Method: "POST", Path: "/auth/reset", Body: reset}).Want(200)
	login("battery staple", code(), "203.0.113.5").Want(200) // who guessed does not know it
}

// markIn is the cookie that makes a browser known, as an answer sets it.
func markIn(p *apitest.Reply) string {
	all := (&http.Response{Header: p.Header}).Cookies()
	i := slices.IndexFunc(all, func(k *http.Cookie) bool { return strings.HasSuffix(k.Name, "_known") })
	if i < 0 {
		p.T.Fatalf("%s makes no browser known: got %v, want at least 0", p.What, i)
	}
	return all[i].Name + "=" + all[i].Value
}
