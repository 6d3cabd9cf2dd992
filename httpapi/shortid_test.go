package httpapi

import (
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// An id may be shortened as long as it tells one from all others of the caller.
func TestShortIDs(t *testing.T) {
	r := newRig(t)
	r.token("ana")
	r.token("bob")
	add := func(owner, id, name string) {
		r.log.must(t, state.AddMedia{ID: state.MediaID(id), Owner: r.user(owner).ID, Name: name, Content: r.disk.content(t, name), At: r.clock.Now()})
	}
	add("ana", "ABCDEFG2", "one.mp3")
	add("ana", "ABCDEFH3", "two.mp3")
	add("bob", "ABCDEFG7", "other.mp3")
	for ref, want := range map[string]string{"ABCDEFG": "one.mp3", "ABCDEFG2": "one.mp3", "ABCDEFH": "two.mp3"} {
		if m := read[api.Media](r.do(req{method: "GET", path: "/media/" + ref + "/info", as: "ana"}).want(200)); m.Name != want {
			t.Errorf("%s is %s, want %s", ref, m.Name, want)
		}
	}
	if p := read[api.Problem](r.do(req{method: "DELETE", path: "/media/ABCDEF", as: "ana"}).want(409)).Detail; p != "several ids begin with ABCDEF: ABCDEFG2 (one.mp3), ABCDEFH3 (two.mp3). Give more characters of the id" {
		t.Errorf("the answer is %q", p)
	}
	for _, ref := range []string{"ABCDE", "ABCDEFG7", "ABCDEFG2%00", "abcdefg2"} {
		r.do(req{method: "DELETE", path: "/media/" + ref, as: "ana"}).want(404)
	}
	add("ana", "ZZZZZZZZ", "ABCDEFG")
	if m := read[api.Media](r.do(req{method: "GET", path: "/media/ABCDEFG/info", as: "ana"}).want(200)); m.ID != "ZZZZZZZZ" {
		t.Errorf("a name goes before the beginning of an id: %+v", m)
	}

	for id, owner := range map[string]string{"4KZ7QJAA": "ana", "4KZ7QJBB": "bob", "4KZ8AAAA": "ana"} {
		file := map[string]state.MediaID{"ana": "ABCDEFG2", "bob": "ABCDEFG7"}[owner]
		r.log.must(t, state.AddJob{ID: state.JobID(id), Owner: r.user(owner).ID, Media: file, Format: "flac", Recipe: id, At: r.clock.Now(),
			Tasks: []state.NewTask{{ID: state.TaskID(id + "-t"), Kind: state.Convert}}})
	}
	if j := read[api.Job](r.do(req{method: "GET", path: "/jobs/4KZ7QJ", as: "ana"}).want(200)); j.ID != "4KZ7QJAA" {
		t.Errorf("4KZ7QJ is %s", j.ID)
	}
	r.do(req{method: "GET", path: "/jobs/4KZ", as: "ana"}).want(409)
	r.do(req{method: "GET", path: "/jobs/4KZ7QJB", as: "ana"}).want(404)
	r.do(req{method: "DELETE", path: "/jobs/4KZ7QJ", as: "ana"}).want(200)
	if j := read[api.Job](r.do(req{method: "GET", path: "/jobs/4KZ7QJAA", as: "ana"}).want(200)); !j.Canceled {
		t.Errorf("the job is %+v", j)
	}
}
