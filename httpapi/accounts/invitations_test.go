package accounts_test

import (
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestInvitationSharesTheLibraryWithSoManyPeople(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	song := r.Put("root", "song.mp3", "sound")
	invite := func(ask api.NewInvitation) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/invitations", As: "root", Body: ask})
	}
	signUp := func(name, link string) *apitest.Reply {
		return r.Do(apitest.Request{
			Method: "POST", Path: "/auth/signup",
			Body: api.Newcomer{Username: name, Password: apitest.Password, Invitation: apitest.FragmentParam(link, "invite")},
		})
	}
	family, plain := apitest.Read[api.Link](invite(api.NewInvitation{Library: true, People: 2}).Want(200)).URL,
		apitest.Read[api.Link](invite(api.NewInvitation{}).Want(200)).URL
	join := func(name, link string) {
		r.Tokens[name] = apitest.Read[api.Token](signUp(name, link).Want(200)).AccessToken
	}
	join("ben", family)
	signUp("ben", family).Want(409) // this uses nothing up
	join("eva", family)
	signUp("max", family).Want(404)
	join("max", plain)
	for name, want := range map[string]int{"ben": 1, "eva": 1, "max": 0} {
		if got := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?whose=all", As: name}).Want(200)).Items; len(got) != want {
			t.Errorf("%s sees %d files, want %d", name, len(got), want)
		}
	}
	apitest.PatchUser(string(r.User("ben").ID), map[string]any{"role": "child"})(r)
	if r.Log.View().MayRead(r.User("ben").ID, r.Log.View().Item(state.MediaID(song.ID))) ||
		!r.Log.View().MayRead(r.User("eva").ID, r.Log.View().Item(state.MediaID(song.ID))) {
		t.Error("want that the library ends for a child, and for nobody else")
	}
	invite(api.NewInvitation{People: 2, Role: "admin"}).Refused(400, "people")
	invite(api.NewInvitation{People: 101}).Refused(400, "people")
	invite(api.NewInvitation{People: -1}).Refused(400, "people")
	invite(api.NewInvitation{Library: true, Role: "child"}).Refused(400, "library")
}
