package events_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/nodetest/poll"
)

func TestEventsOfAUser(t *testing.T) {
	r := apitest.New(t)
	r.Token("bob")
	e := r.OpenEvents("/events", "ana")
	if e.Status != 200 {
		t.Fatalf("got %v, want 200", e.Status)
	}
	e.Next("ready")
	_, stats := e.Next("stats")
	apitest.WantParts(t, stats, `"active_workers":1`, `"worker_id":"worker_a"`)
	r.Put("bob", "secret.mp3", "bob's")
	item := r.Put("ana", "song.mp3", "sound")
	_, added := e.Next("media")
	apitest.WantParts(t, added, item.ID, `"name":"song.mp3"`, `"size":5`)

	job := r.Queue("ana", "song.mp3")
	if _, data := e.Next("media", "job"); strings.Contains(data, `"job_id"`) {
		apitest.WantParts(t, data, job, `"status":"pending"`)
	}
	r.Assign(job)
	for {
		if _, data := e.Next("job"); strings.Contains(data, `"status":"processing"`) {
			break
		}
	}
	before := e.Last
	r.Progress.Set(0.25)
	r.Clock.Advance(2 * time.Second)
	for {
		if _, data := e.Next("job"); strings.Contains(data, `"progress":25`) {
			break
		}
	}
	if e.Last != before {
		t.Error("progress moved the place to resume at")
	}
	r.Finish(job, "out")
	seen := e.Last
	for seen == e.Last {
		e.Next("job", "media")
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}).Want(200)
	for {
		if _, data := e.Next("media"); strings.Contains(data, `"deleted":true`) {
			apitest.WantParts(t, data, item.ID, `"name":"song.mp3"`)
			break
		}
	}
	nodes := r.Mesh.Nodes()
	nodes[0].State = "suspect"
	r.Mesh.Set(nodes...)
	_, node := e.Next("node")
	apitest.WantParts(t, node, `"name":"worker_a"`, `"state":"suspect"`)
	if strings.Contains(node, "cpu") {
		t.Errorf("users are told %s", node)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/auth/logout", As: "ana"}).Want(200)
	e.Ends()
}

// TestEventsOfOthersTellOfWhatIsOpen: one item of ana's is open to bob, who must hear nothing
// of the others, not even that they are gone.
func TestEventsOfOthersTellOfWhatIsOpen(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("bob")
	open := r.Put("ana", "open.mp3", "sound")
	r.Put("ana", "closed.mp3", "another sound")
	apitest.Step("POST", "/media/open.mp3/grants", "ana", api.Opening{User: "bob"})(r)
	e := r.OpenEvents("/events?whose=all", "bob")
	e.Next("ready")
	r.Put("ana", "new.mp3", "a new sound")
	apitest.Step("DELETE", "/media/closed.mp3", "ana", nil)(r)
	apitest.Step("PATCH", "/media/open.mp3", "ana", map[string]any{"tags": map[string]string{"title": "New"}})(r)
	if _, data := e.Next("media"); !strings.Contains(data, open.ID) {
		t.Errorf("bob hears of %s, want %q in it", data, open.ID)
	}
}

// A token hears of nothing that it cannot list.
func TestEventsForTokens(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.AddScriptToken("ana", api.NewScriptToken{Name: "upload", Scopes: []string{"upload"}})
	r.AddScriptToken("ana", api.NewScriptToken{Name: "convert", Scopes: []string{"convert"}})
	upload, convert := r.OpenEvents("/events", "upload"), r.OpenEvents("/events", "convert")
	upload.Next("ready")
	convert.Next("ready")
	r.Queue("ana", "one.mp3")
	convert.Next("job")
	apitest.Step("POST", "/folders/Music", "ana", nil)(r)
	r.Put("ana", "last.mp3", "sound")
	for _, e := range []*apitest.EventStream{upload, convert} {
		for {
			name, data := e.Next("media", "folders", "job", "queue")
			if e == upload && name != "media" || name == "folders" {
				t.Errorf("it hears of %s %s", name, data)
			}
			if strings.Contains(data, "last.mp3") {
				break
			}
		}
	}
}

// Whoever comes back with the id of any event hears of everything after it.
func TestEventsResume(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "zero.mp3", "0")
	e := r.OpenEvents("/events", "ana")
	e.Next("ready")
	start := e.Last
	job := r.Queue("ana", "one.mp3")
	r.Assign(job)
	r.Finish(job, "out")
	r.Put("bob", "bobs.mp3", "b")
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/one.mp3", As: "ana"}).Want(200)

	var ids, told []string
	again := r.OpenEvents("/events", "ana", "Last-Event-ID", start)
	for {
		name, data := again.Next("job", "media")
		told = append(told, name+" "+data)
		ids = append(ids, again.Last)
		if strings.Contains(data, `"deleted":true`) {
			break
		}
	}
	if len(told) != 3 { // the output, the job that made it in one step with it, and what was deleted
		t.Fatalf("told %q, want length 3", told)
	}
	apitest.WantParts(t, told[0]+told[1], `one_converted.mp3`, `"status":"completed"`)
	if ids[0] != start || ids[1] == start {
		t.Errorf("ids %v after %s: what was agreed in one step must be told before its id", ids, start)
	}
	last := r.OpenEvents("/events?last_event_id="+ids[1], "ana")
	if _, data := last.Next("job", "media"); !strings.Contains(data, `"deleted":true`) {
		t.Errorf("after %s: %s, want \"\\\"deleted\\\":true\" in it", ids[1], data)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/events", As: "ana", Header: []string{"Last-Event-ID", "x"}}).Refused(400, "Last-Event-ID")
}

func TestEventsThatWereMissedForLong(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	r.Log.SkipTo(200_000)
	r.Put("ana", "song.mp3", "sound")
	e := r.OpenEvents("/events", "ana", "Last-Event-ID", "5")
	e.Next("reset")
	if want := "200000"; e.Last < want {
		t.Errorf("goes on at %s, want at least %q", e.Last, want)
	}
}

func TestPublicEvents(t *testing.T) {
	r := apitest.New(t)
	r.Do(apitest.Request{Method: "GET", Path: "/events"}).Want(401)
	e := r.OpenEvents("/events?public=1", "")
	e.Next("ready")
	e.Next("stats")
	job := r.Queue("ana", "private.mp3")
	_, data := e.Next("job")
	apitest.WantParts(t, data, job, `"input_file":"•••.mp3"`, `"status":"pending"`)
	r.Assign(job)
	r.Progress.Set(0.5)
	for {
		if _, data = e.Next("job", "media", "node"); strings.Contains(data, `"progress":50`) {
			break
		}
	}
	if strings.Contains(data, "ana") || strings.Contains(data, "private") {
		t.Errorf("anybody hears %s", data)
	}
}

func TestEventsLeaveNoStreamOpen(t *testing.T) {
	r := apitest.New(t)
	ctx, cancel := context.WithCancel(t.Context())
	c := &api.Client{Base: r.URL, Token: r.Token("ana")}
	err := c.Events(ctx, "", func(e api.Event) error {
		cancel()
		return nil
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
	// A stream that is left behind would take one of the user's 16 places.
	for range 16 {
		poll.Within(t, 10*time.Second, "another stream opens", func() error {
			ask, _ := http.NewRequestWithContext(t.Context(), "GET", r.URL+"/events", nil)
			ask.Header.Set("Authorization", "Bearer "+r.Token("ana"))
			res, err := http.DefaultClient.Do(ask)
			if err != nil {
				return err
			}
			t.Cleanup(func() { res.Body.Close() })
			if res.StatusCode != http.StatusOK {
				return fmt.Errorf("got %s, want 200", res.Status)
			}
			return nil
		})
	}
}

func TestEventsShowProgressOnlyOfOwnJobs(t *testing.T) {
	r := apitest.New(t)
	r.Assign(r.Queue("ana", "private.mp3"))
	r.Assign(r.Queue("bob", "own.mp3"))
	e := r.OpenEvents("/events", "bob")
	for _, progress := range []float64{0.25, 0.5} {
		if _, got := e.Next("job"); !strings.Contains(got, "own.mp3") {
			t.Errorf("got %s, want bob's job", got)
		}
		r.Progress.Set(progress)
		r.Clock.Advance(2 * time.Second) // progress is cached
	}
}

func TestEventsOfTheTrashNeedTheReadScope(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.AddScriptToken("ana", api.NewScriptToken{Name: "camera", Scopes: []string{"upload", "convert"}})
	id := r.AddSong("ana", "old.mp3", nil)
	e := r.OpenEvents("/events", "camera")
	e.Next("ready")
	apitest.Step("DELETE", "/media/"+id, "ana", nil)(r)
	apitest.Step("DELETE", "/trash/"+id, "ana", nil)(r)
	r.AddSong("ana", "last.mp3", nil)
	for name, data := "", ""; !strings.Contains(data, "last.mp3"); {
		if name, data = e.Next("media", "trash"); name != "media" {
			t.Errorf("got %s %s, want only events of media", name, data)
		}
	}
}

func TestEventsTellWhenANodeHasNoWork(t *testing.T) {
	var idle atomic.Pointer[[]api.IdleNode]
	idle.Store(new([]api.IdleNode))
	r := apitest.New(t, func(cfg *httpapi.Config) { cfg.IdleNodes = func() []api.IdleNode { return *idle.Load() } })
	job := r.Queue("ana", "own.mp3")
	r.Assign(job)
	e := r.OpenEvents("/events", "ana")
	e.Next("job")

	for _, code := range []api.IdleCode{api.IdleMemory, api.IdleLine} {
		idle.Store(&[]api.IdleNode{{Node: "laptop", Idle: code.Explained()}})
		if _, got := e.Next("job"); !strings.Contains(got, `"idle_nodes":[{"node":"laptop","code":"`+string(code)) {
			t.Errorf("got %s, want the laptop with %s", got, code)
		}
	}
	r.Finish(job, "out")
	if _, got := e.Next("job"); strings.Contains(got, "idle_nodes") {
		t.Errorf("got %s, want no idle nodes in a job that has ended", got)
	}
}
