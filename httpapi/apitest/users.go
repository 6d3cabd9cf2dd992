package apitest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// Password is the password of every user.
const Password = "correct horse"

// Token signs the user up where that has not happened. "root" is the administrator.
func (r *Rig) Token(name string) string {
	r.T.Helper()
	if r.Tokens[name] == "" {
		q := Request{Method: "POST", Path: "/auth/signup", Body: api.Credentials{Username: name, Password: Password}}
		if name == "root" {
			q = Request{Method: "POST", Path: "/auth/setup", Body: map[string]string{"token": SetupToken, "username": name, "password": Password}}
		}
		r.Tokens[name] = Read[api.Token](r.Do(q).Want(200)).AccessToken
	}
	return r.Tokens[name]
}

// User returns the record of a user, who signs up if necessary.
func (r *Rig) User(name string) state.User {
	r.T.Helper()
	r.Token(name)
	u, ok := r.Log.View().UserByName(name)
	if !ok {
		r.T.Fatalf("no user %s", name)
	}
	return u
}

// Login tries to sign in.
func (r *Rig) Login(name, password string, header ...string) *Reply {
	r.T.Helper()
	return r.Do(Request{Method: "POST", Path: "/auth/login", Header: header, Body: api.Credentials{Username: name, Password: password}})
}

// SignInAgain signs the user in anew.
func (r *Rig) SignInAgain(who string) {
	r.T.Helper()
	r.Tokens[who] = Read[api.Token](r.Login(who, Password).Want(200)).AccessToken
}

// SessionCookie is the cookie that an answer sets, or "".
func (p *Reply) SessionCookie() string {
	for _, k := range (&http.Response{Header: p.Header}).Cookies() {
		if strings.Contains(k.Name, "malla_") && k.MaxAge > 0 {
			return k.Name + "=" + k.Value
		}
	}
	return ""
}

// CookieOf is what a browser sends back after that answer.
func CookieOf(p *Reply) string {
	value, _, _ := strings.Cut(p.Header.Get("Set-Cookie"), ";")
	return value
}

// SecretOf is the token in a link of a page, and where the page is.
func SecretOf(t *testing.T, link, purpose string) string {
	t.Helper()
	_, fragment, _ := strings.Cut(link, "/#")
	q, err := url.ParseQuery(fragment)
	if err != nil || q.Get(purpose) == "" {
		t.Fatalf("%q is no link to %s: %v", link, purpose, err)
	}
	return q.Get(purpose)
}

// FragmentParam is what a link has behind its # under that name.
func FragmentParam(link, name string) string {
	_, text, _ := strings.Cut(link, "#")
	q, _ := url.ParseQuery(text)
	return q.Get(name)
}

// AddScriptToken creates an API token, and makes its name usable as [Request.As].
func (r *Rig) AddScriptToken(as string, ask api.NewScriptToken) api.ScriptToken {
	r.T.Helper()
	made := Read[api.ScriptToken](r.Do(Request{Method: "POST", Path: "/auth/tokens", As: as, Body: ask}).Want(200))
	r.Tokens[ask.Name] = made.Token
	return made
}

// PatchUser returns a step in which root changes an account.
func PatchUser(who string, change map[string]any) func(*Rig) {
	return Step("PATCH", "/users/"+who, "root", change)
}

// SetRole gives somebody a role, and signs them in.
func (r *Rig) SetRole(who, role string) {
	r.T.Helper()
	r.Upgrade()
	r.Token(who)
	PatchUser(who, map[string]any{"role": role})(r)
	r.SignInAgain(who)
}

// MakeHousehold makes somebody's library that of the house.
func (r *Rig) MakeHousehold(owner string) {
	r.T.Helper()
	r.Upgrade()
	r.Token(owner)
	PatchUser(owner, map[string]any{"house": true})(r)
}
