package sso_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/oauth2-proxy/mockoidc"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// family is a provider of identities on this machine, with the mesh that goes by it.
type family struct {
	*apitest.Rig
	provider *mockoidc.MockOIDC
}

func newFamily(t *testing.T, settings map[string]any) *family {
	t.Helper()
	provider, err := mockoidc.Run()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { provider.Shutdown() })
	f := &family{apitest.New(t), provider}
	f.Clock.Advance(time.Since(f.Clock.Now())) // the provider has no other
	f.Upgrade()
	all := map[string]any{"oidc_issuer": provider.Issuer(), "oidc_client": provider.ClientID, "oidc_secret": provider.ClientSecret, "oidc_name": "Family"}
	maps.Copy(all, settings)
	f.set(all).Want(200)
	return f
}

func (f *family) set(settings map[string]any) *apitest.Reply {
	f.T.Helper()
	return f.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: settings})
}

// browser keeps cookies, and follows nothing by itself.
func browser(t *testing.T) *http.Client {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// ask sends a request of the page, as a browser that may be signed in.
func (f *family) ask(b *http.Client, method, path string, body any) (int, []byte) {
	f.T.Helper()
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body)
	}
	r, err := http.NewRequest(method, f.URL+path, bytes.NewReader(text))
	if err != nil {
		f.T.Fatal(err)
	}
	r.Header.Set("Origin", f.URL)
	res, err := b.Do(r)
	if err != nil {
		f.T.Fatal(err)
	}
	defer res.Body.Close()
	answer := json.RawMessage{}
	json.NewDecoder(res.Body).Decode(&answer)
	return res.StatusCode, answer
}

// begin returns the provider's page for an attempt.
func (f *family) begin(b *http.Client, method string, body any) string {
	f.T.Helper()
	status, text := f.ask(b, method, "/auth/provider", body)
	var page api.ProviderPage
	if json.Unmarshal(text, &page); status != 200 || page.URL == "" {
		f.T.Fatalf("begin: %d %s", status, text)
	}
	return page.URL
}

// follow goes to an address, and returns where it leads.
func (f *family) follow(b *http.Client, address string) string {
	f.T.Helper()
	res, err := b.Get(address)
	if err != nil {
		f.T.Fatal(err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusFound && res.StatusCode != http.StatusSeeOther {
		f.T.Fatalf("%s: status %d", address, res.StatusCode)
	}
	return res.Header.Get("Location")
}

// arrive signs somebody in at the provider, and returns what the page is told: "" is
// that they are signed in here.
func (f *family) arrive(b *http.Client, who mockoidc.MockUser, method string, body any) string {
	f.T.Helper()
	page := f.begin(b, method, body)
	f.provider.QueueUser(&who)
	return f.told(f.follow(b, f.follow(b, page)))
}

func (f *family) told(address string) string {
	f.T.Helper()
	rest, ours := strings.CutPrefix(address, f.URL+"/")
	if !ours {
		f.T.Errorf("the browser is sent to %s", address)
	}
	return strings.TrimPrefix(rest, "#provider=")
}

func (f *family) me(b *http.Client) api.Me {
	f.T.Helper()
	var me api.Me
	_, text := f.ask(b, "GET", "/auth/me", nil)
	json.Unmarshal(text, &me)
	return me
}

func TestSigningInByAProvider(t *testing.T) {
	f := newFamily(t, map[string]any{"oidc_signup": "open", "oidc_admin": "groups=parents"})
	f.Token("ana")
	if v, want := apitest.Read[api.VersionInfo](f.Do(apitest.Request{Method: "GET", Path: "/version"})), "Family"; v.Provider != want {
		t.Errorf("the page names %q, want %q", v.Provider, want)
	}
	b := browser(t)
	ana := mockoidc.MockUser{Subject: "s-1", PreferredUsername: "Ana", Email: "ana@example.org"}
	if told := f.arrive(b, ana, "POST", nil); told != "" {
		t.Fatalf("somebody new is told %q, want none", told)
	}
	// The name alone makes nobody the ana who is here.
	if me, want := f.me(b), (api.Me{Username: "Ana2", Role: "user", Connected: true, NoPassword: true}); me != want {
		t.Errorf("she is %+v, want %+v", me, want)
	}
	ana.PreferredUsername, ana.Groups = "renamed", []string{"family", "parents"}
	other := browser(t)
	if told := f.arrive(other, ana, "POST", nil); told != "" || f.me(other) != (api.Me{Username: "Ana2", Role: "admin", Connected: true, NoPassword: true}) {
		t.Errorf("the second time, as an administrator: %q, %+v", told, f.me(other))
	}
	ana.Groups = nil
	if told := f.arrive(other, ana, "POST", nil); told != "" || f.me(other).Role != "user" {
		t.Errorf("no administrator any more: %q, %+v", told, f.me(other))
	}
	if f.me(b).Username != "" {
		t.Error("a session from before goes on")
	}

	f.Do(apitest.Request{Method: "PATCH", Path: "/users/Ana2", As: "root", Body: map[string]any{"locked": true}}).Want(200)
	if told := f.arrive(other, ana, "POST", nil); told != "locked" || f.me(other).Username != "" {
		t.Errorf("who is locked out is told %q", told)
	}
	f.Do(apitest.Request{Method: "DELETE", Path: "/users/Ana2", As: "root"}).Want(200)
	if told := f.arrive(other, ana, "POST", nil); told != "locked" || f.Log.View().CountAccounts() != 2 {
		t.Errorf("who was deleted is told %q", told)
	}
	f.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: apitest.Password}}).Want(200)
}

func TestProviderAdmission(t *testing.T) {
	f := newFamily(t, map[string]any{"signup": "closed"})
	eva := mockoidc.MockUser{Subject: "s-2", Email: "eva.maría@example.org"}
	b := browser(t)
	if told, want := f.arrive(b, eva, "POST", nil), "unknown"; told != want {
		t.Errorf("without an invitation: %q, want %q", told, want)
	}
	invitation := apitest.Read[api.Invitation](f.Do(apitest.Request{Method: "POST", Path: "/invitations", As: "root", Body: api.NewInvitation{}}).Want(200)).URL
	_, token, _ := strings.Cut(invitation, "#invite=")
	if told := f.arrive(b, eva, "POST", map[string]string{"invitation": token}); told != "" || f.me(b).Username != "eva.maria" {
		t.Errorf("with an invitation: %q, %+v", told, f.me(b))
	}
	if status, text := f.ask(browser(t), "POST", "/auth/provider", map[string]string{"invitation": token}); status != 404 {
		t.Errorf("with one that was used: %d %s, want status 404", status, text)
	}
	if status, _ := f.ask(b, "DELETE", "/auth/provider", nil); status != 409 {
		t.Errorf("who has no password disconnects: %d, want 409", status)
	}

	f.set(map[string]any{"oidc_signup": "approval"}).Want(200)
	if told, want := f.arrive(browser(t), mockoidc.MockUser{Subject: "s-3", PreferredUsername: "leo"}, "POST", nil), "waiting"; told != want {
		t.Errorf("who has to be let in is told %q, want %q", told, want)
	}
	if leo, _ := f.Log.View().UserByName("leo"); !leo.Waiting {
		t.Errorf("who has to be let in is %+v, want Waiting true", leo)
	}
	f.set(map[string]any{"oidc_signup": "closed"}).Want(200)
	if told, want := f.arrive(browser(t), mockoidc.MockUser{Subject: "s-4"}, "POST", nil), "unknown"; told != want {
		t.Errorf("where nobody new comes in: %q, want %q", told, want)
	}
}

func TestConnectingAnAccount(t *testing.T) {
	f := newFamily(t, nil)
	f.Token("ana")
	b := browser(t)
	at := mockoidc.MockUser{Subject: "s-5", PreferredUsername: "somebody"}
	if status, _ := f.ask(b, "POST", "/auth/login", api.Credentials{Username: "ana", Password: apitest.Password}); status != 200 {
		t.Fatalf("got %v, want 200", status)
	}
	if status, text := f.ask(b, "PUT", "/auth/provider", map[string]string{"password": "wrong"}); status != 400 {
		t.Errorf("with a wrong password: %d %s, want status 400", status, text)
	}
	mine := map[string]string{"password": apitest.Password}
	if told := f.arrive(b, at, "PUT", mine); told != "connected" || !f.me(b).Connected {
		t.Errorf("connect: %q", told)
	}
	other := browser(t)
	if told := f.arrive(other, at, "POST", nil); told != "" || f.me(other).Username != "ana" {
		t.Errorf("sign in by it: %q, %+v", told, f.me(other))
	}
	f.Token("bob")
	f.ask(other, "POST", "/auth/login", api.Credentials{Username: "bob", Password: apitest.Password})
	if told, want := f.arrive(other, at, "PUT", mine), "taken"; told != want {
		t.Errorf("who connects another's is told %q, want %q", told, want)
	}
	page := f.begin(other, "PUT", mine)
	f.ask(other, "POST", "/auth/login", api.Credentials{Username: "ana", Password: apitest.Password})
	if told, want := f.told(f.follow(other, f.follow(other, page))), "expired"; told != want {
		t.Errorf("who was signed in meanwhile is told %q, want %q", told, want)
	}
	if status, _ := f.ask(b, "DELETE", "/auth/provider", nil); status != 200 || f.me(b).Connected {
		t.Errorf("disconnect: %d", status)
	}
	if told, want := f.arrive(browser(t), at, "POST", nil), "unknown"; told != want {
		t.Errorf("after that: %q, want %q", told, want)
	}
}

// What comes back from the provider counts in the browser that began, once, and for
// some minutes; another node can take it.
func TestAttemptsThatAreNotGood(t *testing.T) {
	f := newFamily(t, map[string]any{"oidc_signup": "open"})
	b := browser(t)
	back := f.follow(b, f.begin(b, "POST", nil))
	if told, want := f.told(f.follow(browser(t), back)), "expired"; told != want {
		t.Errorf("in another browser: %q, want %q", told, want)
	}
	if told, want := f.told(f.follow(b, strings.Replace(back, "state=", "state=x", 1))), "expired"; told != want {
		t.Errorf("with another state: %q, want %q", told, want)
	}
	if told, want := f.told(f.follow(b, back)), "expired"; told != want {
		t.Errorf("after that attempt ended: %q, want %q", told, want)
	}
	back = f.follow(b, f.begin(b, "POST", nil))
	f.Clock.Advance(11 * time.Minute)
	if told, want := f.told(f.follow(b, back)), "expired"; told != want {
		t.Errorf("too late: %q, want %q", told, want)
	}
	f.Clock.Advance(-11 * time.Minute)
	begun, _ := url.Parse(f.begin(b, "POST", nil))
	if q := begun.Query(); q.Get("code_challenge_method") != "S256" || q.Get("nonce") == "" ||
		q.Get("redirect_uri") != f.URL+"/auth/provider/callback" || !slices.Contains(strings.Fields(q.Get("scope")), "openid") {
		t.Errorf("the provider is asked %s", begun)
	}
	if told, want := f.told(f.follow(b, f.URL+"/auth/provider/callback?error=access_denied&state="+begun.Query().Get("state"))), "canceled"; told != want {
		t.Errorf("who says no there is told %q, want %q", told, want)
	}
	back = f.follow(b, f.begin(b, "POST", nil))
	f.provider.QueueError(&mockoidc.ServerError{Code: 500, Error: "broken", Description: "on purpose"})
	f.provider.QueueError(&mockoidc.ServerError{Code: 500, Error: "broken", Description: "on purpose"})
	if told, want := f.told(f.follow(b, back)), "unreachable"; told != want {
		t.Errorf("where the provider fails: %q, want %q", told, want)
	}
}

// A proxy in front may put its own host into requests, and say nothing of TLS.
func TestSigningInByAProviderBehindAProxy(t *testing.T) {
	f := newFamily(t, map[string]any{"public_url": "https://media.example.org"})
	f.Do(apitest.Request{Method: "POST", Path: "/auth/provider"}).Want(409)
	begun := f.Do(apitest.Request{Method: "POST", Path: "/auth/provider", Header: []string{"Origin", "https://media.example.org"}}).Want(200)
	page, _ := url.Parse(apitest.Read[api.ProviderPage](begun).URL)
	if back, want := page.Query().Get("redirect_uri"), "https://media.example.org/auth/provider/callback"; back != want {
		t.Errorf("the browser comes back to %s, want %q", back, want)
	}
	kept, about, _ := strings.Cut(begun.Header.Get("Set-Cookie"), ";")
	if !strings.HasPrefix(kept, "__Host-") || !strings.Contains(about, "HttpOnly; Secure; SameSite=Lax") {
		t.Errorf("the attempt is kept as %s;%s, want kept with the prefix \"__Host-\" and \"HttpOnly; Secure; SameSite=Lax\" in about", kept, about)
	}
	back := f.Do(apitest.Request{
		Method: "GET", Path: "/auth/provider/callback?error=access_denied&state=" + page.Query().Get("state"),
		Header: []string{"Cookie", kept},
	}).Want(303)
	if to, want := back.Header.Get("Location"), "https://media.example.org/#provider=canceled"; to != want {
		t.Errorf("it leads to %s, want %q", to, want)
	}
}

func TestProviderThatIsUnreachable(t *testing.T) {
	f := newFamily(t, nil)
	f.provider.Shutdown()
	if status, text := f.ask(browser(t), "POST", "/auth/provider", nil); status != 502 || !strings.Contains(string(text), "Family cannot be reached") {
		t.Errorf("%d %s, want status 502 and \"Family cannot be reached\" in text", status, text)
	}
	f.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "root", Password: apitest.Password}}).Want(200)
}

func TestProviderSecretIsHidden(t *testing.T) {
	f := newFamily(t, nil)
	told := f.Do(apitest.Request{Method: "GET", Path: "/settings", As: "root"}).Want(200)
	if s := apitest.Read[api.MeshSettings](told); s.OIDCSecret != api.HiddenSecret ||
		strings.Contains(string(told.Body), f.provider.ClientSecret) || strings.Contains(f.Logged.String(), f.provider.ClientSecret) {
		t.Errorf("it is told: %s", told.Body)
	}
	f.set(map[string]any{"oidc_secret": api.HiddenSecret, "oidc_name": "Home"}).Want(200)
	if s, _ := f.Log.View().Settings(); s.Provider.Secret != f.provider.ClientSecret || s.Provider.Name != "Home" {
		t.Errorf("written back it becomes %+v", s.Provider)
	}
	f.set(map[string]any{"oidc_issuer": "https://elsewhere.example.org"}).Refused(400, "oidc_secret")
	f.set(map[string]any{"oidc_issuer": "http://elsewhere.example.org", "oidc_secret": ""}).Refused(400, "oidc_issuer")
	f.set(map[string]any{"oidc_admin": "admins"}).Refused(400, "oidc_admin")
	f.set(map[string]any{"oidc_issuer": "", "oidc_name": "", "oidc_client": ""}).Want(200)
	if s, _ := f.Log.View().Settings(); s.Provider != (state.Provider{}) {
		t.Errorf("taken away it leaves %+v", s.Provider)
	}
	f.Do(apitest.Request{Method: "POST", Path: "/auth/provider"}).Want(404)
}

func TestProviderSignUpFollowsTheSettings(t *testing.T) {
	f := newFamily(t, map[string]any{"oidc_admin": "groups=parents"})
	for _, row := range []struct {
		name, signup, group, invitedAs string
		told, role                     string
	}{
		{"an administrator needs no approval", "approval", "parents", "", "", "admin"},
		{"an invited user needs none", "approval", "family", "viewer", "", "viewer"},
		{"a similar group makes no administrator", "open", "grandparents", "", "", "user"},
		{"an administrator needs an invitation too", "invite", "parents", "", "unknown", ""},
		{"an invitation does not open a closed mesh", "closed", "family", "user", "unknown", ""},
	} {
		f.set(map[string]any{"oidc_signup": row.signup}).Want(200)
		var ask api.Joining
		if row.invitedAs != "" {
			made := f.Do(apitest.Request{Method: "POST", Path: "/invitations", As: "root", Body: api.NewInvitation{Role: row.invitedAs}}).Want(200)
			ask.Invitation = apitest.SecretOf(t, apitest.Read[api.Invitation](made).URL, "invite")
		}
		b := browser(t)
		told := f.arrive(b, mockoidc.MockUser{Subject: row.name, PreferredUsername: "leo", Groups: []string{row.group}}, "POST", ask)
		if role := f.me(b).Role; told != row.told || role != row.role {
			t.Errorf("%s: got %q as %q, want %q as %q", row.name, told, role, row.told, row.role)
		}
	}
	reset := apitest.Read[api.Link](f.Do(apitest.Request{Method: "POST", Path: "/users/root/reset", As: "root"}).Want(200))
	f.Do(apitest.Request{Method: "POST", Path: "/auth/provider", Body: api.Joining{Invitation: apitest.FragmentParam(reset.URL, "reset")}}).Want(404)
	f.set(map[string]any{"signup": "closed"}).Want(200)
	f.Do(apitest.Request{Method: "POST", Path: "/invitations", As: "root", Body: api.NewInvitation{}}).Want(409)
}

func TestProviderAnswersCountOnlyForTheirAttempt(t *testing.T) {
	f, b := newFamily(t, map[string]any{"oidc_signup": "open"}), browser(t)
	if got := f.told(f.follow(b, f.follow(b, f.begin(b, "POST", nil)))); got != "" {
		t.Errorf("with its own nonce: got %q, want a sign-in", got)
	}
	b = browser(t)
	page := strings.Replace(f.begin(b, "POST", nil), "nonce=", "nonce=x", 1)
	if got := f.told(f.follow(b, f.follow(b, page))); got != "unreachable" {
		t.Errorf("with another nonce: got %q, want unreachable", got)
	}
	back := f.follow(b, f.begin(b, "POST", nil))
	f.set(map[string]any{"oidc_issuer": f.provider.Issuer() + "/other", "oidc_secret": "other"}).Want(200)
	if got := f.told(f.follow(b, back)); got != "expired" {
		t.Errorf("after the provider was changed: got %q, want expired", got)
	}
}

func TestProviderUsersNeedARecentSignInForTokens(t *testing.T) {
	f, b := newFamily(t, map[string]any{"oidc_signup": "open"}), browser(t)
	f.arrive(b, mockoidc.MockUser{Subject: "s-1"}, "POST", nil)
	for _, want := range []int{200, 403} {
		if got, text := f.ask(b, "POST", "/auth/apps", api.NewApp{Name: "phone"}); got != want {
			t.Errorf("got %d %s, want %d", got, text, want)
		}
		f.Clock.Advance(15 * time.Minute)
	}
}
