package httpapi

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestInvitationSharesTheLibraryWithSoManyPeople(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	song := r.put("root", "song.mp3", "sound")
	invite := func(ask api.NewInvitation) *reply {
		return r.do(req{method: "POST", path: "/invitations", as: "root", body: ask})
	}
	signUp := func(name, link string) *reply {
		return r.do(req{method: "POST", path: "/auth/signup", body: api.Newcomer{Username: name, Password: password, Invitation: behindHash(link, "invite")}})
	}
	family, plain := read[api.Link](invite(api.NewInvitation{Library: true, People: 2}).want(200)).URL, read[api.Link](invite(api.NewInvitation{}).want(200)).URL
	join := func(name, link string) { r.tokens[name] = read[api.Token](signUp(name, link).want(200)).AccessToken }
	join("ben", family)
	signUp("ben", family).want(409) // this uses nothing up
	join("eva", family)
	signUp("max", family).want(404)
	join("max", plain)
	for name, want := range map[string]int{"ben": 1, "eva": 1, "max": 0} {
		if got := read[api.MediaList](r.do(req{method: "GET", path: "/media?whose=all", as: name}).want(200)).Items; len(got) != want {
			t.Errorf("%s sees %d files, want %d", name, len(got), want)
		}
	}
	patched(string(r.user("ben").ID), map[string]any{"role": "child"})(r)
	if r.log.View().MayRead(r.user("ben").ID, r.log.View().Item(state.MediaID(song.ID))) || !r.log.View().MayRead(r.user("eva").ID, r.log.View().Item(state.MediaID(song.ID))) {
		t.Error("want that the library ends for a child, and for nobody else")
	}
	invite(api.NewInvitation{People: 2, Role: "admin"}).refused(400, "people")
	invite(api.NewInvitation{People: 101}).refused(400, "people")
	invite(api.NewInvitation{People: -1}).refused(400, "people")
	invite(api.NewInvitation{Library: true, Role: "child"}).refused(400, "library")
}

func TestRecipientsAreHiddenFromStrangersWhileSignUpIsOpen(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	for _, name := range []string{"root", "ana", "ben", "eve", "locked"} {
		r.token(name)
	}
	patched(string(r.user("locked").ID), map[string]any{"locked": true})(r)
	asked("POST", "/grants", "ana", api.Opening{User: "ben"})(r)
	want := func(who, words string, want ...string) {
		t.Helper()
		if got := read[api.RecipientList](r.do(req{method: "GET", path: "/recipients?q=" + words, as: who}).want(200)).Users; !slices.Equal(got, want) {
			t.Errorf("%s, searching %q: got %q, want %q", who, words, got, want)
		}
	}
	want("root", "", "ana", "ben", "eve")
	want("root", "E", "ben", "eve")
	want("ana", "", "ben")
	want("ben", "", "ana")
	want("eve", "")
	asked("PATCH", "/settings", "root", map[string]any{"signup": "invite"})(r)
	want("eve", "", "ana", "ben", "root")
}

func TestSharingChangesTheScopeAndSendsAnEvent(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.put("ana", "song.mp3", "sound")
	r.token("ben")
	scope := func(want string) {
		t.Helper()
		if got := read[struct{ Whose string }](r.do(req{method: "GET", path: "/auth/me", as: "ben"}).want(200)).Whose; got != want {
			t.Errorf("got whose %q, want %q", got, want)
		}
	}
	e := r.open("/events?whose=all", "ben")
	e.next("ready")
	scope("")
	grant := read[api.Grant](r.do(req{method: "POST", path: "/grants", as: "ana", body: api.Opening{User: "ben"}}).want(200))
	e.next("shared")
	scope("all")
	asked("DELETE", "/grants/"+grant.ID, "ana", nil)(r)
	e.next("shared")
	scope("")
	asked("POST", "/grants", "ana", api.Opening{User: "everyone"})(r)
	scope("") // she may be a stranger
	asked("PATCH", "/settings", "root", map[string]any{"signup": "invite"})(r)
	scope("all")
}

func TestBackupIsOverdueTwoWeeksAfterTheLastCompleteOne(t *testing.T) {
	var failure error
	r := newRig(t, func(c *Config) {
		c.Backup = func(_ context.Context, w io.Writer, _ bool) error {
			if failure != nil {
				return failure
			}
			_, err := io.WriteString(w, "all")
			return err
		}
	})
	r.upgraded()
	r.token("root")
	after := func(days time.Duration, wantOverdue, wantLast bool) {
		t.Helper()
		r.notes.Flush(t.Context())
		r.clock.pass(days * 24 * time.Hour)
		r.tokens["root"] = read[api.Token](r.do(req{method: "POST", path: "/auth/login", body: api.Credentials{Username: "root", Password: password}}).want(200)).AccessToken
		got := read[api.BackupStatus](r.do(req{method: "GET", path: "/cluster/backup/status", as: "root"}).want(200))
		if got.Overdue != wantOverdue || got.LastAt.IsZero() == wantLast {
			t.Errorf("after %d more days: got %+v, want overdue %v, and a last one %v", days, got, wantOverdue, wantLast)
		}
	}
	after(13, false, false)
	after(2, true, false)
	failure = errors.New("the disk is gone")
	r.do(req{method: "GET", path: "/cluster/backup", as: "root"}).want(500)
	after(0, true, false)
	failure = nil
	asked("GET", "/cluster/backup", "root", nil)(r)
	after(13, false, true)
	after(2, true, true)
}
