package accounts_test

import (
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestAdministratorsLookAfterPeople(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	song := r.Put("ana", "song.mp3", "sound")
	signed := apitest.Read[struct{ URL string }](r.Do(apitest.Request{Method: "POST", Path: "/media/song.mp3/url", As: "ana"}).Want(200)).URL
	r.Do(apitest.Request{Method: "GET", Path: signed}).Want(200)

	r.Do(apitest.Request{Method: "PATCH", Path: "/users/root", As: "root", Body: map[string]any{"locked": true}}).Want(409)
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"locked": true}}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "ana"}).Want(401)
	r.Do(apitest.Request{Method: "GET", Path: signed}).Want(403)
	r.Login("ana", "wrong horse").Want(400)
	if p, want := apitest.Read[api.Problem](r.Login("ana", apitest.Password).Want(403)), "locked"; !strings.Contains(p.Detail, want) {
		t.Errorf("who is locked out hears %q, want %q in it", p.Detail, want)
	}
	if locked := apitest.Read[api.AccountList](r.Do(apitest.Request{Method: "GET", Path: "/users?state=locked", As: "root"}).
		Want(200)).Users; len(locked) != 1 ||
		locked[0].Username != "ana" || locked[0].Files != 1 {
		t.Errorf("locked are %+v, want length 1 and locked[0].Username \"ana\" and locked[0].Files 1", locked)
	}
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"locked": false, "role": "admin"}}).Want(200)
	r.Tokens["ana"] = apitest.Read[api.Token](r.Login("ana", apitest.Password).Want(200)).AccessToken
	r.Do(apitest.Request{Method: "GET", Path: "/users", As: "ana"}).Want(200)

	made := apitest.Read[struct {
		api.Account
		api.Link
	}](r.Do(apitest.Request{Method: "POST", Path: "/users", As: "root", Body: api.NewAccount{Username: "carl"}}).Want(200))
	if !made.NoPassword || made.Role != "user" {
		t.Errorf("made %+v, want NoPassword true and Role \"user\"", made)
	}
	r.Login("carl", "").Want(400)
	choose := func(link, password string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "POST", Path: "/auth/reset",
			Body: api.ResetPassword{Token: apitest.SecretOf(t, link, "reset"), Password: password},
		})
	}
	choose(made.URL, "short").Want(400)
	r.Tokens["carl"] = apitest.Read[api.Token](choose(made.URL, "battery staple").Want(200)).AccessToken
	choose(made.URL, "battery staple").Want(404)
	r.Login("carl", "battery staple").Want(200)
	link := apitest.Read[api.Link](r.Do(apitest.Request{Method: "POST", Path: "/users/carl/reset", As: "root", Body: api.LinkWish{Hours: 1}}).Want(200))
	r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: "carl"}).Want(200) // nothing ends before it is used
	r.Clock.Advance(2 * time.Hour)
	choose(link.URL, "another staple").Want(404)

	one := apitest.Read[api.AccountList](r.Do(apitest.Request{Method: "GET", Path: "/users?limit=1", As: "root"}).Want(200))
	two := apitest.Read[api.AccountList](r.Do(apitest.Request{Method: "GET", Path: "/users?cursor=" + one.Next, As: "root"}).Want(200))
	if len(one.Users) != 1 || one.Users[0].Username != "ana" || len(two.Users) != 2 || two.Users[0].Username != "carl" || two.Next != "" {
		t.Errorf("parts of the list: %+v, %+v", one, two)
	}

	for _, heir := range []string{"nobody", "ana"} {
		r.Do(apitest.Request{Method: "DELETE", Path: "/users/ana?to=" + heir, As: "root"}).Refused(400, "to")
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/users/ana?to=carl", As: "root"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media/" + song.ID, As: "carl"}).Want(200)
	r.Login("ana", apitest.Password).Want(400)
	if back := apitest.Read[api.Account](r.Do(apitest.Request{Method: "POST", Path: "/users/ana/restore", As: "root"}).Want(200)); back.Locked {
		t.Error("whose library went to another comes back locked")
	}
	r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"trash_keep": apitest.TrashKeep / time.Second}}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/users/ana", As: "root"}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/users/carl", As: "root"}).Want(200)
	if gone := apitest.Read[api.AccountList](r.Do(apitest.Request{Method: "GET", Path: "/users?state=deleted", As: "root"}).Want(200)).Users; len(gone) != 2 ||
		!gone[0].GoesAt.Equal(r.Clock.Now().Add(apitest.TrashKeep)) {
		t.Errorf("deleted are %+v", gone)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/users/carl/restore", As: "root"}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/users/carl/erase", As: "root"}).Want(404) // who is there must be deleted first
	r.Do(apitest.Request{Method: "POST", Path: "/users/ana/erase", As: "root"}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/users/ana/restore", As: "root"}).Want(404)
	r.Tokens["carl"] = apitest.Read[api.Token](r.Login("carl", "battery staple").Want(200)).AccessToken
	r.Do(apitest.Request{Method: "GET", Path: "/media/" + song.ID, As: "carl"}).Want(200)
}

func TestSignUpModes(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("root")
	mode := func(m state.Signup) {
		t.Helper()
		now, _ := r.Log.View().Settings()
		r.Log.Must(t, state.SetSettings{
			Before:   now.Changed,
			Settings: state.Settings{Signup: m, Copies: 3, Ack: "majority", Voters: 5, TrashKeep: time.Hour, JobsKeep: time.Hour, MaxDuration: time.Hour},
			At:       r.Clock.Now(),
		})
		if v := apitest.Read[api.VersionInfo](r.Do(apitest.Request{Method: "GET", Path: "/version"}).Want(200)); v.Signup != string(m) {
			t.Errorf("it is told as %q, want %q", v.Signup, string(m))
		}
	}
	signup := func(name, invitation string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "POST", Path: "/auth/signup",
			Body: api.Newcomer{Username: name, Password: apitest.Password, Invitation: invitation},
		})
	}
	mode(state.SignupApproval)
	if token := apitest.Read[api.Token](signup("ana", "").Want(200)); !token.Waiting || token.AccessToken != "" {
		t.Errorf("who must wait gets %+v, want Waiting true and AccessToken empty", token)
	}
	r.Login("ana", apitest.Password).Want(403)
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"waiting": false}}).Want(200)
	r.Login("ana", apitest.Password).Want(200)

	mode(state.SignupInvite)
	signup("bob", "").Want(403)
	made := apitest.Read[api.Invitation](r.Do(apitest.Request{
		Method: "POST", Path: "/invitations", As: "root", Body: api.NewInvitation{Note: "for Bob", Role: "admin"},
	}).Want(200))
	other := apitest.Read[api.Invitation](r.Do(apitest.Request{Method: "POST", Path: "/invitations", As: "root", Body: api.NewInvitation{}}).Want(200))
	if list := apitest.Read[struct{ Invitations []api.Invitation }](r.Do(apitest.Request{Method: "GET", Path: "/invitations", As: "root"}).
		Want(200)).Invitations; len(list) != 2 || list[0].URL != "" || list[0].By != "root" {
		t.Errorf("invitations: %+v, want length 2 and list[0].URL empty and list[0].By \"root\"", list)
	}
	token := apitest.SecretOf(t, made.URL, "invite")
	signup("ana", token).Want(409) // the name is taken: the invitation is still good
	r.Tokens["bob"] = apitest.Read[api.Token](signup("bob", token).Want(200)).AccessToken
	r.Do(apitest.Request{Method: "GET", Path: "/users", As: "bob"}).Want(200)
	signup("eve", token).Want(404)
	r.Do(apitest.Request{
		Method: "POST", Path: "/auth/reset",
		Body: api.ResetPassword{Token: apitest.SecretOf(t, other.URL, "invite"), Password: apitest.Password},
	}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/invitations/" + other.ID, As: "root"}).Want(200)
	signup("eve", apitest.SecretOf(t, other.URL, "invite")).Want(404)

	mode(state.SignupClosed)
	signup("eve", "").Want(403)
	r.Do(apitest.Request{Method: "POST", Path: "/invitations", As: "root", Body: api.NewInvitation{}}).Want(409)
}

// resetToken returns the token of a new password reset link.
func resetToken(r *apitest.Rig, user string) string {
	r.T.Helper()
	made := r.Do(apitest.Request{Method: "POST", Path: "/users/" + user + "/reset", As: "root"}).Want(200)
	return apitest.FragmentParam(apitest.Read[api.Link](made).URL, "reset")
}

func TestOneTimeLinksExpire(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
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
		link := apitest.Read[api.Link](r.Do(apitest.Request{Method: "POST", Path: row.path, As: "root", Body: row.body}).Want(200))
		if got := link.ExpiresAt.Sub(r.Clock.Now()); got != row.want {
			t.Errorf("%s with %+v: got %s, want %s", row.path, row.body, got, row.want)
		}
	}
}

func TestInvitationsGiveTheirRole(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	signUp := func(name, invitation string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "POST", Path: "/auth/signup",
			Body: api.Newcomer{Username: name, Password: apitest.Password, Invitation: invitation},
		})
	}
	invite := func(body string) string {
		return apitest.FragmentParam(apitest.Read[api.Link](r.Do(apitest.Request{Method: "POST", Path: "/invitations", As: "root", Body: body}).Want(200)).URL,
			"invite")
	}
	apitest.Step("PATCH", "/settings", "root", map[string]any{"signup": "approval"})(r)
	for _, row := range []struct{ name, invitation, role string }{
		{"ana", invite(`{}`), "user"}, {"kid", invite(`{"role":"child"}`), "child"}, {"bob", "", "user"},
	} {
		signUp(row.name, row.invitation).Want(200)
		if u, _ := r.Log.View().UserByName(row.name); string(u.Role) != row.role || u.Waiting != (row.invitation == "") {
			t.Errorf("got %+v, want a %s who waits only if not invited", u, row.role)
		}
	}
	signUp("eve", resetToken(r, "ana")).Want(404)
	unused := invite(`{}`)
	apitest.Step("PATCH", "/settings", "root", map[string]any{"signup": "closed"})(r)
	signUp("eve", unused).Want(403)
}

func TestPasswordResetDoesNotSignInALockedUser(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	apitest.PatchUser(string(r.User("ana").ID), map[string]any{"locked": true})(r)
	r.Do(apitest.Request{Method: "POST", Path: "/auth/reset", Body: api.ResetPassword{Token: resetToken(r, "ana"), Password: "another horse"}}).Want(403)
}

func TestAccountNameDoesNotShadowAnID(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id := string(r.User("ana").ID)
	r.Token(id)
	apitest.PatchUser(id, map[string]any{"role": "admin"})(r)
	if ana, other := r.User("ana").Role, r.User(id).Role; ana != state.Admin || other != state.Member {
		t.Errorf("got %s and %s, want admin for the ID and user for the name", ana, other)
	}
}

func TestAccountStaysLockedWhenRestored(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id := string(r.User("ana").ID)
	apitest.PatchUser("ana", map[string]any{"locked": true})(r)
	apitest.Step("DELETE", "/users/ana?to=root", "root", nil)(r)
	apitest.Step("POST", "/users/"+id+"/restore", "root", api.RestoreAccount{Username: "anna"})(r)
	r.Login("anna", apitest.Password).Want(403)
}
