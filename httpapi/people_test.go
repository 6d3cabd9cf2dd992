package httpapi

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// secretOf is the token in a link of a page, and where the page is.
func secretOf(t *testing.T, link, purpose string) string {
	t.Helper()
	_, fragment, _ := strings.Cut(link, "/#")
	q, err := url.ParseQuery(fragment)
	if err != nil || q.Get(purpose) == "" {
		t.Fatalf("%q is no link to %s: %v", link, purpose, err)
	}
	return q.Get(purpose)
}

func (r *rig) signIn(name, password string) *reply {
	r.t.Helper()
	return r.do(req{method: "POST", path: "/auth/login", body: api.Credentials{Username: name, Password: password}})
}

func TestAdministratorsLookAfterPeople(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	song := r.put("ana", "song.mp3", "sound")
	signed := read[struct{ URL string }](r.do(req{method: "POST", path: "/media/song.mp3/url", as: "ana"}).want(200)).URL
	r.do(req{method: "GET", path: signed}).want(200)

	r.do(req{method: "PATCH", path: "/users/root", as: "root", body: map[string]any{"locked": true}}).want(409)
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"locked": true}}).want(200)
	r.do(req{method: "GET", path: "/auth/me", as: "ana"}).want(401)
	r.do(req{method: "GET", path: signed}).want(403)
	r.signIn("ana", "wrong horse").want(400)
	if p := read[api.Problem](r.signIn("ana", password).want(403)); !strings.Contains(p.Detail, "locked") {
		t.Errorf("who is locked out hears %q", p.Detail)
	}
	if locked := read[api.AccountList](r.do(req{method: "GET", path: "/users?state=locked", as: "root"}).want(200)).Users; len(locked) != 1 || locked[0].Username != "ana" || locked[0].Files != 1 {
		t.Errorf("locked are %+v", locked)
	}
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"locked": false, "role": "admin"}}).want(200)
	r.tokens["ana"] = read[api.Token](r.signIn("ana", password).want(200)).AccessToken
	r.do(req{method: "GET", path: "/users", as: "ana"}).want(200)

	made := read[struct {
		api.Account
		api.Link
	}](r.do(req{method: "POST", path: "/users", as: "root", body: api.NewAccount{Username: "carl"}}).want(200))
	if !made.NoPassword || made.Role != "user" {
		t.Errorf("made %+v", made)
	}
	r.signIn("carl", "").want(400)
	choose := func(link, password string) *reply {
		return r.do(req{method: "POST", path: "/auth/reset", body: api.ResetPassword{Token: secretOf(t, link, "reset"), Password: password}})
	}
	choose(made.URL, "short").want(400)
	r.tokens["carl"] = read[api.Token](choose(made.URL, "battery staple").want(200)).AccessToken
	choose(made.URL, "battery staple").want(404)
	r.signIn("carl", "battery staple").want(200)
	link := read[api.Link](r.do(req{method: "POST", path: "/users/carl/reset", as: "root", body: api.LinkWish{Hours: 1}}).want(200))
	r.do(req{method: "GET", path: "/auth/me", as: "carl"}).want(200) // nothing ends before it is used
	r.clock.pass(2 * time.Hour)
	choose(link.URL, "another staple").want(404)

	one := read[api.AccountList](r.do(req{method: "GET", path: "/users?limit=1", as: "root"}).want(200))
	two := read[api.AccountList](r.do(req{method: "GET", path: "/users?cursor=" + one.Next, as: "root"}).want(200))
	if len(one.Users) != 1 || one.Users[0].Username != "ana" || len(two.Users) != 2 || two.Users[0].Username != "carl" || two.Next != "" {
		t.Errorf("parts of the list: %+v, %+v", one, two)
	}

	for _, heir := range []string{"nobody", "ana"} {
		r.do(req{method: "DELETE", path: "/users/ana?to=" + heir, as: "root"}).refused(400, "to")
	}
	r.do(req{method: "DELETE", path: "/users/ana?to=carl", as: "root"}).want(200)
	r.do(req{method: "GET", path: "/media/" + song.ID, as: "carl"}).want(200)
	r.signIn("ana", password).want(400)
	if back := read[api.Account](r.do(req{method: "POST", path: "/users/ana/restore", as: "root"}).want(200)); back.Locked {
		t.Error("whose library went to another comes back locked")
	}
	r.do(req{method: "PATCH", path: "/settings", as: "root", body: map[string]any{"trash_keep": testTrashKeep / time.Second}}).want(200)
	r.do(req{method: "DELETE", path: "/users/ana", as: "root"}).want(200)
	r.do(req{method: "DELETE", path: "/users/carl", as: "root"}).want(200)
	if gone := read[api.AccountList](r.do(req{method: "GET", path: "/users?state=deleted", as: "root"}).want(200)).Users; len(gone) != 2 || !gone[0].GoesAt.Equal(r.clock.Now().Add(testTrashKeep)) {
		t.Errorf("deleted are %+v", gone)
	}
	r.do(req{method: "POST", path: "/users/carl/restore", as: "root"}).want(200)
	r.do(req{method: "POST", path: "/users/carl/erase", as: "root"}).want(404) // who is there must be deleted first
	r.do(req{method: "POST", path: "/users/ana/erase", as: "root"}).want(200)
	r.do(req{method: "POST", path: "/users/ana/restore", as: "root"}).want(404)
	r.tokens["carl"] = read[api.Token](r.signIn("carl", "battery staple").want(200)).AccessToken
	r.do(req{method: "GET", path: "/media/" + song.ID, as: "carl"}).want(200)
}

func TestSignUpModes(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("root")
	mode := func(m state.Signup) {
		t.Helper()
		now, _ := r.log.View().Settings()
		r.log.must(t, state.SetSettings{Before: now.Changed, Settings: state.Settings{Signup: m, Copies: 3, Ack: "majority", Voters: 5, TrashKeep: time.Hour, JobsKeep: time.Hour, MaxDuration: time.Hour}, At: r.clock.Now()})
		if v := read[api.VersionInfo](r.do(req{method: "GET", path: "/version"}).want(200)); v.Signup != string(m) {
			t.Errorf("it is told as %q", v.Signup)
		}
	}
	signup := func(name, invitation string) *reply {
		return r.do(req{method: "POST", path: "/auth/signup", body: api.Newcomer{Username: name, Password: password, Invitation: invitation}})
	}
	mode(state.SignupApproval)
	if token := read[api.Token](signup("ana", "").want(200)); !token.Waiting || token.AccessToken != "" {
		t.Errorf("who must wait gets %+v", token)
	}
	r.signIn("ana", password).want(403)
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"waiting": false}}).want(200)
	r.signIn("ana", password).want(200)

	mode(state.SignupInvite)
	signup("bob", "").want(403)
	made := read[api.Invitation](r.do(req{method: "POST", path: "/invitations", as: "root", body: api.NewInvitation{Note: "for Bob", Role: "admin"}}).want(200))
	other := read[api.Invitation](r.do(req{method: "POST", path: "/invitations", as: "root", body: api.NewInvitation{}}).want(200))
	if list := read[struct{ Invitations []api.Invitation }](r.do(req{method: "GET", path: "/invitations", as: "root"}).want(200)).Invitations; len(list) != 2 || list[0].URL != "" || list[0].By != "root" {
		t.Errorf("invitations: %+v", list)
	}
	token := secretOf(t, made.URL, "invite")
	signup("ana", token).want(409) // the name is taken: the invitation is still good
	r.tokens["bob"] = read[api.Token](signup("bob", token).want(200)).AccessToken
	r.do(req{method: "GET", path: "/users", as: "bob"}).want(200)
	signup("eve", token).want(404)
	r.do(req{method: "POST", path: "/auth/reset", body: api.ResetPassword{Token: secretOf(t, other.URL, "invite"), Password: password}}).want(404)
	r.do(req{method: "DELETE", path: "/invitations/" + other.ID, as: "root"}).want(200)
	signup("eve", secretOf(t, other.URL, "invite")).want(404)

	mode(state.SignupClosed)
	signup("eve", "").want(403)
	r.do(req{method: "POST", path: "/invitations", as: "root", body: api.NewInvitation{}}).want(409)
}

// resetToken returns the token of a new password reset link.
func (r *rig) resetToken(user string) string {
	r.t.Helper()
	made := r.do(req{method: "POST", path: "/users/" + user + "/reset", as: "root"}).want(200)
	return behindHash(read[api.Link](made).URL, "reset")
}

func TestOneTimeLinksExpire(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	for _, row := range []struct {
		path string
		body any
		want time.Duration
	}{
		{"/users/ana/reset", nil, 24 * time.Hour},
		{"/users/ana/reset", api.LinkWish{Hours: 3}, 3 * time.Hour},
		{"/users", api.NewAccount{Username: "carl"}, 7 * 24 * time.Hour},
		{"/invitations", api.NewInvitation{}, 7 * 24 * time.Hour},
		{"/invitations", api.NewInvitation{Hours: 5}, 5 * time.Hour},
	} {
		link := read[api.Link](r.do(req{method: "POST", path: row.path, as: "root", body: row.body}).want(200))
		if got := link.ExpiresAt.Sub(r.clock.Now()); got != row.want {
			t.Errorf("%s with %+v: got %s, want %s", row.path, row.body, got, row.want)
		}
	}
}

func TestInvitationsGiveTheirRole(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	signUp := func(name, invitation string) *reply {
		return r.do(req{method: "POST", path: "/auth/signup", body: api.Newcomer{Username: name, Password: password, Invitation: invitation}})
	}
	invite := func(body string) string {
		return behindHash(read[api.Link](r.do(req{method: "POST", path: "/invitations", as: "root", body: body}).want(200)).URL, "invite")
	}
	asked("PATCH", "/settings", "root", map[string]any{"signup": "approval"})(r)
	for _, row := range []struct{ name, invitation, role string }{
		{"ana", invite(`{}`), "user"}, {"kid", invite(`{"role":"child"}`), "child"}, {"bob", "", "user"},
	} {
		signUp(row.name, row.invitation).want(200)
		if u, _ := r.log.View().UserByName(row.name); string(u.Role) != row.role || u.Waiting != (row.invitation == "") {
			t.Errorf("got %+v, want a %s who waits only if not invited", u, row.role)
		}
	}
	signUp("eve", r.resetToken("ana")).want(404)
	unused := invite(`{}`)
	asked("PATCH", "/settings", "root", map[string]any{"signup": "closed"})(r)
	signUp("eve", unused).want(403)
}

func TestPasswordResetDoesNotSignInALockedUser(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	patched(string(r.user("ana").ID), map[string]any{"locked": true})(r)
	r.do(req{method: "POST", path: "/auth/reset", body: api.ResetPassword{Token: r.resetToken("ana"), Password: "another horse"}}).want(403)
}

func TestAccountNameDoesNotShadowAnID(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id := string(r.user("ana").ID)
	r.token(id)
	patched(id, map[string]any{"role": "admin"})(r)
	if ana, other := r.user("ana").Role, r.user(id).Role; ana != state.Admin || other != state.Member {
		t.Errorf("got %s and %s, want admin for the ID and user for the name", ana, other)
	}
}

func TestAccountStaysLockedWhenRestored(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id := string(r.user("ana").ID)
	patched("ana", map[string]any{"locked": true})(r)
	asked("DELETE", "/users/ana?to=root", "root", nil)(r)
	asked("POST", "/users/"+id+"/restore", "root", api.RestoreAccount{Username: "anna"})(r)
	r.signIn("anna", password).want(403)
}
