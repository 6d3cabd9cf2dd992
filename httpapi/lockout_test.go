package httpapi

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

	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/node/lockout"
)

// together counts the answers of each status to requests that are sent at the same time.
func together(n int, ask func(i int) *reply) map[int]int {
	var all sync.WaitGroup
	var mu sync.Mutex
	got := map[int]int{}
	for i := range n {
		all.Go(func() {
			p := ask(i)
			mu.Lock()
			defer mu.Unlock()
			got[p.status]++
		})
	}
	all.Wait()
	return got
}

func (r *rig) login(name, password string, header ...string) *reply {
	r.t.Helper()
	return r.do(req{method: "POST", path: "/auth/login", header: header, body: api.Credentials{Username: name, Password: password}})
}

// Who sends guesses at once gets no more of them than who waits for each answer.
func TestGuessesAtOnceAreCounted(t *testing.T) {
	r := newRig(t, func(c *Config) { c.Passwords = auth.Cost{Memory: 4096, Passes: 2, Lanes: 1} }) // long enough for others to come meanwhile
	r.upgraded()
	r.put("ana", "song.mp3", "sound")
	secret := "a secret of ours"
	_, link := r.made("ana", api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Password: &secret}})
	for name, ask := range map[string]func(i int) *reply{
		"login": func(i int) *reply { return r.login("ana", fmt.Sprint("wrong horse ", i)) },
		"password of a link": func(i int) *reply {
			return r.do(req{method: "POST", path: endpoint.LinkPath + link + "/password", body: api.ShownPassword{Password: fmt.Sprint("wrong horse ", i)}})
		},
		"own password": func(i int) *reply {
			return r.do(req{method: "PUT", path: "/auth/password", as: "ana", body: api.NewPassword{Password: fmt.Sprint("wrong horse ", i), New: "battery staple"}})
		},
	} {
		got := together(45, ask)
		if checked := 45 - got[429]; checked > 5 {
			t.Errorf("%s: %d of 45 guesses were checked: %v", name, checked, got)
		}
		r.clock.pass(time.Hour)
	}
	if got := together(45, func(int) *reply { return r.login("ana", password) }); got[200] != 45 {
		t.Errorf("the right password, sent at once: %v", got)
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
func three(t *testing.T) ([]*rig, linked) {
	link, first := linked{}, newRig(t)
	var all []*rig
	for _, id := range []string{"n0", "n1", "n2"} {
		r := newRig(t, func(c *Config) {
			c.State, c.Proposer, c.Now = first.log, first.log, first.clock.Now
			link[id] = lockout.New(lockout.Config{Self: id, Nodes: func() []string { return []string{"n0", "n1", "n2"} }, Peers: link, Now: c.Now, Logger: c.Logger})
			c.Guesses = link[id]
		})
		r.log, r.clock = first.log, first.clock
		all = append(all, r)
	}
	return all, link
}

// Three nodes do not give three times as many guesses, and go on without one another.
func TestNodesCountGuessesTogether(t *testing.T) {
	mesh, link := three(t)
	mesh[0].token("ana")
	got := together(45, func(i int) *reply { return mesh[i%3].login("ana", fmt.Sprint("wrong horse ", i)) })
	if got[400] > 5 || got[400]+got[429] != 45 {
		t.Errorf("45 guesses at three nodes: %v", got)
	}
	for _, r := range mesh {
		r.login("ana", password).want(429)
	}
	mesh[0].clock.pass(time.Hour)
	for _, r := range mesh {
		r.login("ana", password).want(200)
		for i := range 4 {
			r.login("ana", fmt.Sprint("another horse ", i)).want(400)
		}
		r.login("ana", password).want(200) // forgets what came before, on all nodes
	}
	clear(link) // whichever counted is gone
	mesh[1].login("ana", password).want(200)
	if got := together(45, func(i int) *reply { return mesh[1].login("ana", fmt.Sprint("wrong horse ", i)) }); got[400] > 5 {
		t.Errorf("45 guesses at a node that is alone: %v", got)
	}
}

// A program that goes on with an old password is counted once, at whichever node it asks, also when somebody else of
// its user signs in meanwhile. Its second try, broken off, does not take back the first.
func TestLockoutCountsTheSameGuessOnce(t *testing.T) {
	mesh, _ := three(t)
	mesh[0].token("ana")
	mesh[0].token("bob")
	for i := range 60 {
		mesh[i%3].login("ana", "old horse").want(400)
		if i%10 == 0 {
			mesh[i%3].login("ana", password).want(200)
		}
	}
	mesh[1].login("bob", password).want(200)
	for i := range 4 {
		mesh[i%3].login("ana", fmt.Sprint("wrong horse ", i)).want(400)
		gone, cancel := context.WithCancel(t.Context())
		cancel()
		again := httptest.NewRequestWithContext(gone, "POST", "/auth/login", strings.NewReader(fmt.Sprintf(`{"username":"ana","password":"wrong horse %d"}`, i)))
		mesh[(i+1)%3].api.Handler().ServeHTTP(httptest.NewRecorder(), again)
	}
	mesh[0].login("ana", "one more horse").want(400)
	mesh[1].login("ana", password).want(429)
	mesh[2].login("ana", "old horse").want(400)
}

// Programs whose password has ended, and those that ask for a link that has, lock nobody out who shows a good one.
func TestEndedSecretsLockNobodyOut(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.put("ana", "song.mp3", "sound")
	old, mine, files := r.appPassword("ana"), r.appPassword("bob"), r.s3App("bob", true)
	changed := r.do(req{method: "PUT", path: "/auth/password", as: "ana", body: api.NewPassword{Password: password, New: "battery staple"}}).want(200)
	r.tokens["ana"] = read[api.Token](changed).AccessToken
	ended, ends := r.made("ana", api.NewShare{Media: []string{"song.mp3"}})
	_, link := r.made("ana", api.NewShare{Media: []string{"song.mp3"}})
	r.do(req{method: "DELETE", path: "/shares/" + ended.ID, as: "ana"}).want(200)
	wrong := files
	wrong.Password = "wrong"
	for range 100 {
		if got := r.app(old.Get("u"), old.Get("p"), "ping", "c", "phone"); got["status"] != "failed" || !strings.Contains(fmt.Sprint(got["error"]), "wrong user name") {
			t.Fatalf("an ended password: %v", got)
		}
		r.dav([]string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ana:old"))}, "GET", "", "").want(401)
		r.s3(wrong, "GET", "/", "").want(403)
		r.do(req{method: "GET", path: "/s/" + ends}).want(404)
	}
	for i := range 100 {
		r.do(req{method: "POST", path: "/auth/signup", body: api.Newcomer{Username: "eve", Password: password, Invitation: fmt.Sprintf("%032d", i)}}) // somebody guesses, too
	}
	r.login("bob", password).want(200)
	if got := r.app(mine.Get("u"), mine.Get("p"), "ping"); got["status"] != "ok" {
		t.Errorf("another user's app: %v", got)
	}
	r.s3(files, "GET", "/", "").want(200)
	r.do(req{method: "GET", path: "/s/" + fmt.Sprintf("%032d", 1)}).want(429)
	r.do(req{method: "GET", path: "/s/" + link}).want(200)
}

// Nobody can guess the password of an app, but who tries is slowed down, and nobody else.
func TestGuessingPasswordsOfAppsIsSlowedDown(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	mine := r.appPassword("ana")
	looked := 0
	for i := range 100 {
		if got := r.app("ana", fmt.Sprint("wrong ", i), "ping"); strings.Contains(fmt.Sprint(got["error"]), "wrong user name") {
			looked++
		}
	}
	if looked < 10 || looked > 40 {
		t.Errorf("%d of 100 different passwords were looked at", looked)
	}
	if got := r.app(mine.Get("u"), mine.Get("p"), "ping"); got["status"] != "ok" {
		t.Errorf("the right one: %v", got)
	}
}

// Somebody guesses the passwords of many. Who has signed in from the same address before still gets in, and has no more
// guesses than others.
func TestLockoutSparesAHousehold(t *testing.T) {
	mesh, _ := three(t)
	for _, who := range []string{"ana", "bob", "carl"} {
		mesh[0].token(who)
	}
	mesh[0].login("ana", password).want(200)
	mesh[0].login("bob", password).want(200)
	for i := range 45 {
		mesh[i%3].login(fmt.Sprint("user", i), "wrong horse")
	}
	mesh[1].login("carl", password).want(429)
	for _, r := range mesh {
		r.login("ana", password).want(200)
	}
	if got := together(45, func(i int) *reply { return mesh[i%3].login("bob", fmt.Sprint("wrong horse ", i)) }); got[400] > 5 {
		t.Errorf("45 guesses at bob's password: %v", got)
	}
}

// Whoever guesses codes, and so knows the password, slows themselves down. The user still gets in: from elsewhere, where
// they have signed in before, or by a link for another password.
func TestWrongCodesLockNobodyOut(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("root")
	r.token("ana")
	begun := read[api.SecondFactor](r.do(req{method: "POST", path: "/auth/second-factor", as: "ana"}).want(200))
	code := func() string {
		t.Helper()
		r.clock.pass(30 * time.Second) // each is good once
		code, err := totp.GenerateCode(begun.Secret, r.clock.Now())
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	r.do(req{method: "PUT", path: "/auth/second-factor", as: "ana", body: api.NewSecondFactor{Password: password, Secret: begun.Secret, Code: code()}}).want(200)
	login := func(password, code, from string, header ...string) *reply {
		return r.do(req{method: "POST", path: "/auth/login", header: append(header, "X-Forwarded-For", from), body: api.SignIn{Username: "ana", Password: password, Code: code}})
	}
	known := login(password, code(), "203.0.113.1").want(200)
	kept := []string{"Cookie", markIn(known)}

	for range 20 {
		login("wrong horse", "000000", "203.0.113.9")
	}
	login(password, code(), "203.0.113.2").want(200) // a stranger does nothing to her
	r.clock.pass(time.Hour)
	shown := code()
	for range 10 {
		login(password, "000000", "203.0.113.9")
	}
	login(password, shown, "203.0.113.9").want(429)
	login(password, shown, "203.0.113.3").want(200)

	for i := range 40 { // from many places
		login(password, "000000", fmt.Sprint("198.51.100.", i))
	}
	login(password, "000000", "203.0.113.4").want(429)
	if p := login(password, shown, "203.0.113.4").want(429); !strings.Contains(string(p.body), "password reset link") {
		t.Errorf("nobody is told what helps: %s", p.body)
	}
	login(password, code(), "203.0.113.9", kept...).want(200)
	link := read[api.Link](r.do(req{method: "POST", path: "/users/ana/reset", as: "root"}).want(200))
	reset := api.ResetPassword{Token: secretOf(t, link.URL, "reset"), Password: "battery staple", Code: "000000"}
	for i := range 40 { // somebody behind the same address guesses, too
		r.login(fmt.Sprint("user", i), "wrong horse")
	}
	r.do(req{method: "POST", path: "/auth/reset", body: reset}).refused(400, "code")
	reset.Code = code()
	r.do(req{method: "POST", path: "/auth/reset", body: reset}).want(200)
	login("battery staple", code(), "203.0.113.5").want(200) // who guessed does not know it
}

// markIn is the cookie that makes a browser known, as an answer sets it.
func markIn(p *reply) string {
	all := (&http.Response{Header: p.header}).Cookies()
	i := slices.IndexFunc(all, func(k *http.Cookie) bool { return strings.HasSuffix(k.Name, "_known") })
	if i < 0 {
		p.t.Fatalf("%s makes no browser known", p.what)
	}
	return all[i].Name + "=" + all[i].Value
}
