package releases_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// TestLegacyAPI calls it on a running node, in the way in which the pages and
// scripts of the platform do that malla replaces: with nothing but HTTP. What each
// rule is in detail is tested in package httpapi.
func TestLegacyAPI(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Name = "worker_a" })
	base := m.Node(0).URL()
	ana, bob := m.Node(0).User("ana"), m.Node(0).User("bob")
	song := e2e.Generated(t, "song.mp3")
	e2e.Upload(t, ana, "a song.mp3", song)
	shared, err := ana.Share(t.Context(), "a song.mp3", 60)
	if err != nil {
		t.Fatal(err)
	}
	token := shared.URL[strings.LastIndex(shared.URL, "/")+1:]
	again, kind := e2e.Form(t, "other.mp3", song)
	text, textKind := e2e.Form(t, "notes.mp3", []byte("only text"))
	const asForm, asJSON = "application/x-www-form-urlencoded", "application/json"
	for _, row := range []struct {
		name         string
		method, path string
		user         *httpapi.Client
		kind         string // Content-Type of the body
		body         string
		status       int
		want         string // that the answer holds
	}{
		{"sign up", "POST", "/auth/signup", nil, asJSON, `{"username":"carla","password":"two horses"}`, 200, `"ok":true,"access_token":"`},
		{"sign up with a bad name", "POST", "/auth/signup", nil, asJSON, `{"username":"c","password":"two horses"}`, 400, `"detail":"`},
		{"sign up with a short password", "POST", "/auth/signup", nil, asJSON, `{"username":"dora","password":"1234567"}`, 400, `"detail":"`},
		{"sign up with a taken name", "POST", "/auth/signup", nil, asJSON, `{"username":"ana","password":"two horses"}`, 409, `taken`},
		{"sign in by form", "POST", "/auth/login", nil, asForm, "username=ana&password=correct+horse", 200, `"token_type":"bearer"`},
		{"sign in by JSON", "POST", "/auth/login", nil, asJSON, `{"username":"ana","password":"correct horse"}`, 200, `"access_token":"`},
		{"sign in with a wrong password", "POST", "/auth/login", nil, asForm, "username=ana&password=wrong", 400, `"detail":"`},
		{"sign in as nobody", "POST", "/auth/login", nil, asForm, "username=nobody&password=wrong", 400, `"detail":"`},
		{"health", "GET", "/health", nil, "", "", 200, `"ok":true`},
		{"metrics", "GET", "/metrics", nil, "", "", 200, "api_uploads_total"},
		{"metrics of the worker", "GET", "/metrics", nil, "", "", 200, "worker_jobs_in_progress"},
		{"list", "GET", "/media", ana, "", "", 200, `"objects":["a song.mp3"]`},
		{"list of somebody without files", "GET", "/media", bob, "", "", 200, `"objects":[]`},
		{"list without a token", "GET", "/media", nil, "", "", 401, `"detail":"`},
		{"bytes", "GET", "/media/a%20song.mp3", ana, "", "", 200, string(song[:64])},
		{"bytes without a token", "GET", "/media/a%20song.mp3", nil, "", "", 401, ""},
		{"bytes of somebody else", "GET", "/media/a%20song.mp3", bob, "", "", 404, ""},
		{"bytes of nothing", "GET", "/media/none.mp3", ana, "", "", 404, `"detail":"`},
		{"upload", "POST", "/upload", ana, kind, again, 200, `"ok":true,"name":"other.mp3"`},
		{"upload without a token", "POST", "/upload", nil, kind, again, 401, ""},
		{"upload of text", "POST", "/upload", ana, textKind, text, 422, `"detail":"`},
		{"convert", "POST", "/convert", ana, asJSON, `{"input_file":"a song.mp3","output_format":"WAV","options":null}`, 200, `"ok":true,"job_id":"`},
		{"convert to what is no format", "POST", "/convert", ana, asJSON, `{"input_file":"a song.mp3","output_format":"exe"}`, 400, "output_format"},
		{"convert with a bad option", "POST", "/convert", ana, asJSON, `{"input_file":"a song.mp3","output_format":"flac","options":{"compression":99}}`, 400, "compression"},
		{"convert what is not there", "POST", "/convert", ana, asJSON, `{"input_file":"none.mp3","output_format":"wav"}`, 404, ""},
		{"convert somebody else's", "POST", "/convert", bob, asJSON, `{"input_file":"a song.mp3","output_format":"wav"}`, 404, ""},
		{"jobs", "GET", "/jobs?limit=10", ana, "", "", 200, `"input_file":"a song.mp3"`},
		{"jobs of a status", "GET", "/jobs?status=failed", ana, "", "", 200, `"jobs":[]`},
		{"jobs for everybody", "GET", "/jobs?limit=10", nil, "", "", 200, `"output_format":"wav"`},
		{"queue", "GET", "/queue/stats", ana, "", "", 200, `"total_jobs":1`},
		{"queue without a token", "GET", "/queue/stats", nil, "", "", 401, ""},
		{"workers", "GET", "/workers/stats", nil, "", "", 200, `"worker_id":"worker_a"`},
		{"share", "POST", "/share/a%20song.mp3?minutes=5", ana, "", "", 200, `"expires_in_min":5`},
		{"share for as long as can be", "POST", "/share/a%20song.mp3?minutes=99999999", ana, "", "", 200, `"expires_in_min":10080`},
		{"share somebody else's", "POST", "/share/a%20song.mp3?minutes=5", bob, "", "", 404, ""},
		{"share without a token", "POST", "/share/a%20song.mp3", nil, "", "", 401, ""},
		{"open a share", "GET", "/s/" + token, nil, "", "", 200, string(song[:64])},
		{"open no share", "GET", "/s/" + strings.Repeat("x", len(token)), nil, "", "", 404, `"detail":"`},
		{"delete somebody else's", "DELETE", "/media/a%20song.mp3", bob, "", "", 404, ""},
		{"delete without a token", "DELETE", "/media/a%20song.mp3", nil, "", "", 401, ""},
		{"delete", "DELETE", "/media/other.mp3", ana, "", "", 200, `"ok":true`},
		{"the player", "GET", "/player.html", nil, "", "", 200, "<html"},
		{"the player at the root", "GET", "/", nil, "", "", 200, "<html"},
		{"the dashboard", "GET", "/admin.html", nil, "", "", 200, "<html"},
		{"nothing", "GET", "/nothing/here", nil, "", "", 404, ""},
	} {
		req, err := http.NewRequestWithContext(t.Context(), row.method, base+row.path, strings.NewReader(row.body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Origin", "http://localhost:5500") // the old pages are opened from elsewhere
		req.Header.Set("ngrok-skip-browser-warning", "true")
		if row.kind != "" {
			req.Header.Set("Content-Type", row.kind)
		}
		if row.user != nil {
			req.Header.Set("Authorization", "Bearer "+row.user.Token)
		}
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatalf("%s: %v", row.name, err)
		}
		body := nodetest.Read(t, res.Body)
		if res.StatusCode != row.status || !bytes.Contains(body, []byte(row.want)) {
			t.Errorf("%s: status %d, want %d with %q:\n%.300s", row.name, res.StatusCode, row.status, row.want, body)
		}
		if row.status >= 400 && !isProblem(res, body) {
			t.Errorf("%s: no problem document: %s %.200s", row.name, res.Header.Get("Content-Type"), body)
		}
		if res.Header.Get("Access-Control-Allow-Origin") != "*" {
			t.Errorf("%s: pages of other origins cannot read the answer", row.name)
		}
	}
}

// isProblem tells whether an answer is what the old pages can show: JSON whose
// detail is a string.
func isProblem(res *http.Response, body []byte) bool {
	var p struct {
		Detail string `json:"detail"`
		Status int    `json:"status"`
	}
	return strings.HasPrefix(res.Header.Get("Content-Type"), "application/problem+json") &&
		json.Unmarshal(body, &p) == nil && p.Detail != "" && p.Status == res.StatusCode
}

// TestMediaPlaysByRange reads pieces of a film as players do.
func TestMediaPlaysByRange(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 2)
	c := m.Node(0).User("ana")
	film := e2e.Generated(t, "film.mp4")
	e2e.Upload(t, c, "película ñ.mp4", film)
	other := m.Node(1).URL()
	nodetest.Eventually(t, "the other node has it", func() error {
		return e2e.Download(c.At(other), "película ñ.mp4", film)
	})
	for _, row := range []struct {
		header   string
		status   int
		from, to int
	}{
		{"bytes=0-99", 206, 0, 100},
		{"bytes=100-", 206, 100, len(film)},
		{"bytes=-50", 206, len(film) - 50, len(film)},
		{"bytes=0-", 206, 0, len(film)},
		{fmt.Sprintf("bytes=%d-", len(film)), 416, 0, 0},
		{"bytes=0-1,5-9", 200, 0, len(film)},
	} {
		req, err := http.NewRequestWithContext(t.Context(), "GET", other+"/media/"+url.PathEscape("película ñ.mp4"), nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+c.Token)
		req.Header.Set("Range", row.header)
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(res.Body)
		res.Body.Close()
		if err != nil {
			t.Fatal(err)
		}
		if res.StatusCode != row.status || row.status < 400 && !bytes.Equal(body, film[row.from:row.to]) {
			t.Errorf("%s: status %d, %d bytes", row.header, res.StatusCode, len(body))
		}
	}
}
