package library_test

import (
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// An id may be shortened as long as it tells one from all others of the caller.
func TestShortIDs(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	r.Token("bob")
	add := func(owner, id, name string) {
		r.Log.Must(t, state.AddMedia{ID: state.MediaID(id), Owner: r.User(owner).ID, Name: name, Content: r.Disk.Content(t, name), At: r.Clock.Now()})
	}
	add("ana", "ABCDEFG2", "one.mp3")
	add("ana", "ABCDEFH3", "two.mp3")
	add("bob", "ABCDEFG7", "other.mp3")
	for ref, want := range map[string]string{"ABCDEFG": "one.mp3", "ABCDEFG2": "one.mp3", "ABCDEFH": "two.mp3"} {
		if m := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + ref + "/info", As: "ana"}).Want(200)); m.Name != want {
			t.Errorf("%s is %s, want %s", ref, m.Name, want)
		}
	}
	if p, want := apitest.Read[api.Problem](r.Do(apitest.Request{Method: "DELETE", Path: "/media/ABCDEF", As: "ana"}).
		Want(409)).Detail, "several ids begin with ABCDEF: ABCDEFG2 (one.mp3), ABCDEFH3 (two.mp3). Give more characters of the id"; p != want {
		t.Errorf("the answer is %q, want %q", p, want)
	}
	for _, ref := range []string{"ABCDE", "ABCDEFG7", "ABCDEFG2%00", "abcdefg2"} {
		r.Do(apitest.Request{Method: "DELETE", Path: "/media/" + ref, As: "ana"}).Want(404)
	}
	add("ana", "ZZZZZZZZ", "ABCDEFG")
	if m, want := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/ABCDEFG/info", As: "ana"}).Want(200)), "ZZZZZZZZ"; m.ID != want {
		t.Errorf("a name goes before the beginning of an id: %+v, want ID %q", m, want)
	}

	for id, owner := range map[string]string{"4KZ7QJAA": "ana", "4KZ7QJBB": "bob", "4KZ8AAAA": "ana"} {
		file := map[string]state.MediaID{"ana": "ABCDEFG2", "bob": "ABCDEFG7"}[owner]
		r.Log.Must(t, state.AddJob{ID: state.JobID(id), Owner: r.User(owner).ID, Media: file, Format: "flac", Recipe: id, At: r.Clock.Now(),
			Tasks: []state.NewTask{{ID: state.TaskID(id + "-t"), Kind: state.Convert}}})
	}
	if j, want := apitest.Read[api.Job](r.Do(apitest.Request{Method: "GET", Path: "/jobs/4KZ7QJ", As: "ana"}).Want(200)), "4KZ7QJAA"; j.ID != want {
		t.Errorf("4KZ7QJ is %s, want %q", j.ID, want)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/jobs/4KZ", As: "ana"}).Want(409)
	r.Do(apitest.Request{Method: "GET", Path: "/jobs/4KZ7QJB", As: "ana"}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/jobs/4KZ7QJ", As: "ana"}).Want(200)
	if j := apitest.Read[api.Job](r.Do(apitest.Request{Method: "GET", Path: "/jobs/4KZ7QJAA", As: "ana"}).Want(200)); !j.Canceled {
		t.Errorf("the job is %+v, want Canceled true", j)
	}
}
