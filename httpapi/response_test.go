package httpapi_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestForeignPagesMayCall(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	for _, origin := range []string{"null", "http://localhost:5500", "https://other.example"} {
		preflight := r.Do(apitest.Request{Method: "OPTIONS", Path: "/media/song.mp3", Header: []string{"Origin", origin,
			"Access-Control-Request-Method", "DELETE", "Access-Control-Request-Headers",
			"authorization,content-type,ngrok-skip-browser-warning,x-anything"}}).Want(204).Header
		for name, part := range map[string]string{
			"Access-Control-Allow-Origin": "*", "Access-Control-Allow-Methods": "DELETE",
			"Access-Control-Allow-Headers": "ngrok-skip-browser-warning", "Access-Control-Max-Age": "600",
		} {
			if !strings.Contains(preflight.Get(name), part) {
				t.Errorf("%s: %s is %q, want %q in it", origin, name, preflight.Get(name), part)
			}
		}
		h := r.Do(apitest.Request{
			Method: "GET", Path: "/media/song.mp3", As: "ana",
			Header: []string{"Origin", origin, "Range", "bytes=0-1", "ngrok-skip-browser-warning", "true"},
		}).Want(206).Header
		for _, name := range []string{"Content-Range", "Accept-Ranges", "Content-Length",
			"ETag", "X-Malla-Index", "Location", "Upload-Offset", "Tus-Resumable"} {
			if !strings.Contains(h.Get("Access-Control-Expose-Headers"), name) {
				t.Errorf("%s is not exposed", name)
			}
		}
		if h.Get("Access-Control-Allow-Origin") != "*" || h.Get("Access-Control-Allow-Credentials") != "" {
			t.Errorf("%s: %v", origin, h)
		}
		// Refusals can be read there too.
		for _, q := range []apitest.Request{{Method: "GET", Path: "/media"}, {Method: "GET", Path: "/nothing"}, {Method: "PUT", Path: "/media"}} {
			q.Header = []string{"Origin", origin}
			if p := r.Do(q); p.Status < 400 || p.Header.Get("Access-Control-Allow-Origin") != "*" {
				t.Errorf("%s: %d without CORS", p.What, p.Status)
			}
		}
	}
	if h := r.Do(apitest.Request{Method: "GET", Path: "/health"}).Header; h.Get("Access-Control-Allow-Origin") != "" {
		t.Error("CORS where no page asked")
	}
}

func TestHeadersOfEveryAnswer(t *testing.T) {
	r := apitest.New(t)
	for _, q := range []apitest.Request{
		{Method: "GET", Path: "/health"}, {Method: "GET", Path: "/nothing"}, {Method: "POST", Path: "/health"},
		{Method: "GET", Path: "/media"}, {Method: "OPTIONS", Path: "/media"},
	} {
		h := r.Do(q).Header
		for name, value := range map[string]string{
			"X-Content-Type-Options": "nosniff", "Referrer-Policy": "no-referrer", "Cross-Origin-Opener-Policy": "same-origin",
		} {
			if h.Get(name) != value {
				t.Errorf("%s %s: %s is %q, want %q", q.Method, q.Path, name, h.Get(name), value)
			}
		}
		if h.Get("Permissions-Policy") == "" || h.Get("X-Malla-Index") == "" || h.Get("X-Request-Id") == "" {
			t.Errorf("%s %s: %v", q.Method, q.Path, h)
		}
	}
	if id, want := r.Do(apitest.Request{Method: "GET", Path: "/health", Header: []string{"X-Request-Id", "mine-1"}}).Header.Get("X-Request-Id"),
		"mine-1"; id != want {
		t.Errorf("request id %q, want %q", id, want)
	}
	if id := r.Do(apitest.Request{Method: "GET", Path: "/health", Header: []string{"X-Request-Id", "a b\"<"}}).Header.Get("X-Request-Id"); id == "a b\"<" {
		t.Error("any text is a request id")
	}
}

func TestPanicsAreFaultsOfOurs(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.Arrive = (*apitest.Library)(nil).Arrive })
	r.Token("ana")
	body, kind := apitest.Form(t, "a.mp3", "sound")
	p := r.Do(apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: body}).Want(500)
	if bytes.Contains(p.Body, []byte("nil pointer")) || !strings.Contains(r.Logged.String(), "nil pointer") {
		t.Errorf("told %s", p.Body)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/health"}).Want(200)
}

func TestAnswersAreAsNewAsWhatWasSeen(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	before := r.Log.View().Index()
	r.Put("ana", "song.mp3", "sound")
	made := r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana"}).Want(200).Header.Get("X-Malla-Index")
	if made != fmt.Sprint(before+2) {
		t.Errorf("a change at %d is told as %s", before+2, made)
	}
	// A request that has seen more than this node waits for it.
	done := make(chan *apitest.Reply)
	go func() {
		done <- r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana", Header: []string{"X-Malla-Index", fmt.Sprint(before + 3)}})
	}()
	select {
	case p := <-done:
		t.Fatalf("it did not wait: %d %s", p.Status, p.Body)
	case <-time.After(50 * time.Millisecond):
	}
	other := r.Disk.Content(t, "other")
	r.Log.Must(t, state.AddMedia{ID: "other", Owner: r.User("ana").ID, Name: "other.mp3", Content: other, At: r.Clock.Now()})
	if p := <-done; p.Status != 200 || !bytes.Contains(p.Body, []byte("other.mp3")) {
		t.Errorf("%d %s", p.Status, p.Body)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana", Header: []string{"X-Malla-Index", "soon"}}).Refused(400, "X-Malla-Index")
}

// behind never gets to what is asked for.
type behind struct{ httpapi.States }

func (behind) WaitIndex(context.Context, uint64) error { return context.DeadlineExceeded }

func TestConsistencyLaggingNodeSaysSo(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.State = behind{c.State} })
	p := r.Do(apitest.Request{Method: "GET", Path: "/health", Header: []string{"X-Malla-Index", "99"}}).Want(503)
	if p.Header.Get("Retry-After") == "" {
		t.Error("503 without Retry-After")
	}
}

func TestPages(t *testing.T) {
	pages := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" {
			w.Write([]byte("page " + w.Header().Get("Content-Security-Policy")))
			return
		}
		http.NotFound(w, r)
	})
	r := apitest.New(t, func(c *httpapi.Config) { c.Pages, c.PagesCSP = pages, func() string { return "default-src 'none'" } })
	if p, want := r.Do(apitest.Request{Method: "GET", Path: "/"}).Want(200), "page default-src 'none'"; string(p.Body) != want {
		t.Errorf("got %s, want %q", p.Body, want)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/nothing.js"}).Want(404)
	r.Do(apitest.Request{Method: "GET", Path: "/auth/login"}).Want(405)
}

func TestMetrics(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: apitest.Password}}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana", Header: []string{"Range", "bytes=2-"}}).Want(206)
	r.Do(apitest.Request{Method: "POST", Path: "/convert", As: "ana", Body: api.ConvertRequest{InputFile: "song.mp3", OutputFormat: "mp3"}}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "BREW", Path: "/x" + strings.Repeat("y", 100)})
	text := string(r.Do(apitest.Request{Method: "GET", Path: "/metrics"}).Want(200).Body)
	for _, line := range []string{
		"api_requests_total 8", "active_sessions 1", "malla_players 1", "api_uploads_total 1", "api_streams_total 1",
		"api_logins_total 1", "api_deletes_total 1", "api_jobs_enqueued_total 1",
		`malla_http_request_duration_seconds_count{code="206",method="GET",route="/media/:ref"} 1`,
	} {
		if !strings.Contains(text, line+"\n") {
			t.Errorf("no line %q", line)
		}
	}
	for _, private := range []string{"ana", "song", "yyy", "BREW"} {
		if strings.Contains(text, private) {
			t.Errorf("%q is in the metrics", private)
		}
	}
	r.Clock.Advance(6 * time.Minute)
	if text := string(r.Do(apitest.Request{Method: "GET", Path: "/metrics"}).Want(200).Body); !strings.Contains(text, "active_sessions 0\n") {
		t.Error("a session of six minutes ago is active")
	}
}

func TestConfigIsChecked(t *testing.T) {
	if _, err := httpapi.New(httpapi.Config{}); err == nil {
		t.Error("an empty configuration is taken")
	}
	for _, public := range []string{"media.example.org", "ftp://x", "http://", "http://x?y"} {
		c := httpapi.Config{PublicURL: public}
		r := apitest.New(t)
		c.State, c.Proposer, c.Library, c.Blobs, c.Uploads, c.Mesh = r.Log, r.Log, r.Library, r.Disk, r.Config.Uploads, r.Mesh
		c.Registerer, c.Gatherer, c.Logger, c.MeshID, c.TokenKeys = r.Config.Registerer, r.Config.Gatherer, r.Config.Logger, "ff", r.Config.TokenKeys
		if _, err := httpapi.New(c); err == nil || !strings.Contains(err.Error(), "public URL") {
			t.Errorf("%q: %v, want an error and \"public URL\" in it", public, err)
		}
	}
}

// An endless Range header costs nothing (Go before 1.26.9 parsed it all).
func TestEndlessRangeHeader(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	header := "bytes=" + strings.Repeat("0-0,", 50_000) + "0-0"
	if p, want := r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana", Header: []string{"Range", header}}).Want(200),
		"sound"; string(p.Body) != want {
		t.Errorf("got %q, want %q", p.Body, want)
	}
}
