package httpapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/problem"
)

// TestConsistencyOfANewAccount: somebody signs up, and the next request goes to a node
// that has not heard of them yet.
func TestConsistencyOfANewAccount(t *testing.T) {
	there := apitest.New(t)
	eve, token := there.User("eve"), there.Token("eve")
	var here *apitest.Rig
	asked, agreed := 0, true
	here = apitest.New(t, func(c *httpapi.Config) {
		c.Proposer = apitest.Follower{Log: c.Proposer.(*apitest.Log), Newest: func() uint64 {
			if asked++; !agreed {
				return here.Log.View().Index() + 1 // which never comes
			}
			here.Log.Must(t, state.AddUser{ID: eve.ID, Name: eve.Name, Password: eve.Password, At: eve.CreatedAt})
			return here.Log.View().Index()
		}}
	})
	ask := apitest.Request{Method: "GET", Path: "/auth/me", Header: []string{"Authorization", "Bearer " + token}}
	agreed = false
	here.Do(ask).Want(503) // to say that they are signed out would sign them out
	agreed = true
	here.Do(ask).Want(200)
	here.Do(ask).Want(200)
	if asked != 2 {
		t.Errorf("the mesh was asked %d times, want 2", asked)
	}
}

// TestConsistencyOfRecordsFromOtherNodes asks a node for what it has not heard of yet.
func TestConsistencyOfRecordsFromOtherNodes(t *testing.T) {
	var r *apitest.Rig
	unheard := func() {}
	r = apitest.New(t, func(c *httpapi.Config) {
		c.Proposer = apitest.Follower{Log: c.Proposer.(*apitest.Log), Newest: func() uint64 { unheard(); return r.Log.View().Index() }}
	})
	ana := r.User("ana").ID
	item := state.AddMedia{ID: "m1", Owner: ana, Name: "song.mp3", Content: r.Disk.Content(t, "song"), At: r.Clock.Now()}
	for _, row := range []struct {
		path string
		made state.Command
	}{
		{"/media/song.mp3", item},
		{"/jobs/j1", state.AddJob{
			ID: "j1", Owner: ana, Media: "m1", Format: "wav", Tasks: []state.NewTask{{ID: "j1", Kind: state.Convert}},
			At: r.Clock.Now(),
		}},
	} {
		r.Do(apitest.Request{Method: "GET", Path: row.path, As: "ana"}).Want(404)
		r.Do(apitest.Request{Method: "GET", Path: row.path + "?consistency=stale", As: "ana"}).Want(404)
		unheard = sync.OnceFunc(func() { r.Log.Must(t, row.made) })
		r.Do(apitest.Request{Method: "GET", Path: row.path, As: "ana"}).Want(200)
	}
	r.Log.SetLeader(false)
	r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"}).Want(200)
}

func TestConsistencyLevelsOfReads(t *testing.T) {
	asked := make(chan struct{}, 9)
	newest := make(chan uint64, 9)
	r := apitest.New(t, func(c *httpapi.Config) {
		c.Proposer = apitest.Follower{Log: c.Proposer.(*apitest.Log), Newest: func() uint64 { asked <- struct{}{}; return <-newest }}
	})
	r.Token("ana")
	now := r.Log.View().Index()
	ahead := []string{"X-Malla-Index", fmt.Sprint(now + 1)}

	r.Do(apitest.Request{Method: "GET", Path: "/media?consistency=stale", As: "ana", Header: ahead}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media?consistency=session", As: "ana"}).Want(200)
	if len(asked) != 0 {
		t.Fatalf("the leader was asked: got length %d, want 0", len(asked))
	}
	done := make(chan *apitest.Reply)
	go func() { done <- r.Do(apitest.Request{Method: "GET", Path: "/media?q=&consistency=strong", As: "ana"}) }()
	<-asked // it waits for the leader now
	newest <- now + 1
	r.Log.Must(t, state.AddMedia{ID: "other", Owner: r.User("ana").ID, Name: "other.mp3", Content: r.Disk.Content(t, "other"), At: r.Clock.Now()})
	if p := (<-done).Want(200); !strings.Contains(string(p.Body), "other.mp3") || p.Header.Get("X-Malla-Index") != fmt.Sprint(now+1) {
		t.Errorf("a strong read at %s: %s", p.Header.Get("X-Malla-Index"), p.Body)
	}
	// The leader may be behind what a follower has told already.
	newest <- now
	p := r.Do(apitest.Request{Method: "GET", Path: "/media?consistency=strong", As: "ana", Header: ahead}).Want(200)
	if p.Header.Get("X-Malla-Index") != fmt.Sprint(now+1) {
		t.Errorf("a strong read went back to %s", p.Header.Get("X-Malla-Index"))
	}
	for _, bad := range []string{"", "linearizable", "Strong"} {
		p := r.Do(apitest.Request{Method: "GET", Path: "/media?consistency=" + bad, As: "ana"}).Refused(400, "consistency")
		if detail, want := apitest.Read[api.Problem](p).Detail, "stale, session, strong"; !strings.Contains(detail, want) {
			t.Errorf("%q: %s, want %q in it", bad, detail, want)
		}
	}
	r.Do(apitest.Request{Method: "GET", Path: "/media?q=consistency", As: "ana"}).Want(200)
}

func TestReadsWithoutAQuorum(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	if h := r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"}).Header; h.Get("X-Malla-Stale") != "" {
		t.Errorf("stale: %s, want none", h.Get("X-Malla-Stale"))
	}
	r.Log.SetLeader(false)
	r.Mesh.SetUnready(state.Errorf(state.NoLeader, "the mesh has no leader at the moment"))
	for _, path := range []string{"/media", "/media/song.mp3", "/jobs", "/media?consistency=stale"} {
		p := r.Do(apitest.Request{Method: "GET", Path: path, As: "ana", Header: []string{"Origin", "https://other.example"}}).Want(200)
		if p.Header.Get("X-Malla-Stale") != "the mesh has no leader at the moment" ||
			!strings.Contains(p.Header.Get("Access-Control-Expose-Headers"), "X-Malla-Stale") {
			t.Errorf("%s: %v", path, p.Header)
		}
	}
	for _, q := range []apitest.Request{
		{Method: "GET", Path: "/media?consistency=strong", As: "ana"},
		{Method: "POST", Path: "/share/song.mp3", As: "ana"},
		{Method: "DELETE", Path: "/media/song.mp3", As: "ana"},
	} {
		p := r.Do(q).Want(503)
		if p.Header.Get("Retry-After") == "" || p.Header.Get("X-Malla-Stale") == "" || !strings.Contains(apitest.Read[api.Problem](p).Detail, "no leader") {
			t.Errorf("%s: %v %s", p.What, p.Header, p.Body)
		}
	}
	e := r.OpenEvents("/events", "ana")
	if _, data := e.Next("mesh"); !strings.Contains(data, "no leader") {
		t.Errorf("told: %s, want \"no leader\" in it", data)
	}
	r.Log.SetLeader(true)
	r.Mesh.SetUnready(nil)
	if _, data := e.Next("mesh"); data != `{"stale":""}` {
		t.Errorf("told: %s, want \"{\\\"stale\\\":\\\"\\\"}\"", data)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana"}).Want(200)
}

func TestConsistencyIndexIsInEveryResponse(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) {
		c.Pages = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/old" {
				http.Redirect(w, r, "/", http.StatusMovedPermanently)
				return
			}
			http.NotFound(w, r)
		})
	})
	r.Put("ana", "song.mp3", "sound")
	etag := r.Do(apitest.Request{Method: "HEAD", Path: "/media/song.mp3", As: "ana"}).Want(200).Header.Get("ETag")
	for status, q := range map[int]apitest.Request{
		200: {Method: "HEAD", Path: "/media/song.mp3", As: "ana"},
		204: {Method: "OPTIONS", Path: "/media", Header: []string{"Origin", "https://other.example", "Access-Control-Request-Method", "GET"}},
		206: {Method: "GET", Path: "/media/song.mp3", As: "ana", Header: []string{"Range", "bytes=0-0"}},
		301: {Method: "GET", Path: "/old"},
		304: {Method: "GET", Path: "/media/song.mp3", As: "ana", Header: []string{"If-None-Match", etag}},
		400: {Method: "GET", Path: "/media?consistency=x", As: "ana"},
		401: {Method: "GET", Path: "/media"},
		404: {Method: "GET", Path: "/nothing"},
		405: {Method: "PUT", Path: "/media", As: "ana"},
		409: {Method: "POST", Path: "/auth/signup", Body: api.Credentials{Username: "ana", Password: apitest.Password}},
		416: {Method: "GET", Path: "/media/song.mp3", As: "ana", Header: []string{"Range", "bytes=99-"}},
	} {
		if p := r.Do(q).Want(status); p.Header.Get("X-Malla-Index") != fmt.Sprint(r.Log.View().Index()) {
			t.Errorf("%s: status %d, index %q of %d", p.What, status, p.Header.Get("X-Malla-Index"), r.Log.View().Index())
		}
	}
	res, err := http.Get(r.URL + "/events?public=1")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if res.Header.Get("X-Malla-Index") == "" {
		t.Error("a stream of events does not tell its index")
	}
}

// TestUncertainChangesAreNotRepeated: a node that says that it has done nothing
// is followed by the next one; one that does not know ends the call.
func TestUncertainChangesAreNotRepeated(t *testing.T) {
	for _, row := range []struct {
		err  *state.Error
		want []string
	}{
		{&state.Error{Kind: state.NoLeader, Msg: "no leader"}, []string{"first", "second"}},
		{&state.Error{Kind: state.NoLeader, Msg: "no leader", Unsure: true}, []string{"first"}},
	} {
		var calls []string
		node := func(name string, err error) string {
			s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				calls = append(calls, name)
				if err != nil {
					problem.Write(w, problem.Of(err), "urn:x")
					return
				}
				fmt.Fprint(w, "{}")
			}))
			t.Cleanup(s.Close)
			return s.URL
		}
		c := &api.Client{Base: node("first", row.err), Others: []string{node("second", nil)}, Consistency: api.Strong}
		_, err := c.Share(t.Context(), "song.mp3", 5)
		if !slices.Equal(calls, row.want) || (err == nil) != (len(row.want) == 2) {
			t.Errorf("%+v: asked %v: %v", row.err, calls, err)
		}
		if row.err.Unsure && !strings.Contains(err.Error(), "check before you try again") {
			t.Errorf("told: %v", err)
		}
		calls = nil
		if _, err := c.Shares(t.Context()); err != nil || len(calls) == 0 {
			t.Errorf("a read: %v, asked %v, want some", err, calls)
		}
	}
}
