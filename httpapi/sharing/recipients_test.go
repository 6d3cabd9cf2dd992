package sharing_test

import (
	"slices"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestRecipientsAreHiddenFromStrangersWhileSignUpIsOpen(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, name := range []string{"root", "ana", "ben", "eve", "locked"} {
		r.Token(name)
	}
	apitest.PatchUser(string(r.User("locked").ID), map[string]any{"locked": true})(r)
	apitest.Step("POST", "/grants", "ana", api.Opening{User: "ben"})(r)
	want := func(who, words string, want ...string) {
		t.Helper()
		if got := apitest.Read[api.RecipientList](r.Do(apitest.Request{Method: "GET", Path: "/recipients?q=" + words, As: who}).
			Want(200)).Users; !slices.Equal(got, want) {
			t.Errorf("%s, searching %q: got %q, want %q", who, words, got, want)
		}
	}
	want("root", "", "ana", "ben", "eve")
	want("root", "E", "ben", "eve")
	want("ana", "", "ben")
	want("ben", "", "ana")
	want("eve", "")
	apitest.Step("PATCH", "/settings", "root", map[string]any{"signup": "invite"})(r)
	want("eve", "", "ana", "ben", "root")
}
