package httpapi_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	s3api "malla/httpapi/s3"
	"malla/node/nodetest/suite"
)

// TestContract is the legacy API, which docs/reference/api.md defines: every route and every
// refusal.
func TestContract(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	r.Put("carl", "of carl.mp4", "film")
	r.Token("bob")
	formBody, formKind := apitest.Form(t, "new.mp3", "new sound")
	textBody, textKind := apitest.Form(t, "page.mp3", "text only")
	emptyBody, emptyKind := apitest.Form(t, "empty.mp3", "")
	share := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana"}).Want(200))
	sharePath := share.URL[strings.Index(share.URL, "/s/"):]
	asForm := []string{"Content-Type", "application/x-www-form-urlencoded"}
	asJSON := []string{"Content-Type", "application/json"}
	rows := []struct {
		name   string
		req    apitest.Request
		status int
		body   string // text that the answer holds
		field  string // that the problem names
	}{
		{"signup", apitest.Request{
			Method: "POST", Path: "/auth/signup", Header: asJSON, Body: `{"username":" karl ","password":"two horses"}`,
		}, 200, `"token_type":"bearer"`, ""},
		{"signup says ok", apitest.Request{
			Method: "POST", Path: "/auth/signup", Header: asJSON, Body: `{"username":"cara","password":"two horses"}`,
		}, 200, `"ok":true`, ""},
		{"signup with a bad name", apitest.Request{
			Method: "POST", Path: "/auth/signup", Body: `{"username":"a b","password":"two horses"}`,
		}, 400, "username", "username"},
		{"signup with a short password", apitest.Request{
			Method: "POST", Path: "/auth/signup", Body: `{"username":"dora","password":"1234567"}`,
		}, 400, "8", "password"},
		{
			"signup with a password that everybody tries",
			apitest.Request{Method: "POST", Path: "/auth/signup", Body: `{"username":"dora","password":"12345678"}`}, 400,
			"password manager", "password",
		},
		{"signup with the own name as a password", apitest.Request{
			Method: "POST", Path: "/auth/signup", Body: `{"username":"dora.lopez","password":"Dora.Lopez1"}`,
		}, 400, "password manager", "password"},
		{"signup with an endless password", apitest.Request{
			Method: "POST", Path: "/auth/signup",
			Body: map[string]string{"username": "dora", "password": strings.Repeat("x", 5000)},
		}, 400, "256", "password"},
		{"signup with a taken name", apitest.Request{
			Method: "POST", Path: "/auth/signup", Body: `{"username":"ana","password":"two horses"}`,
		}, 409, "taken", ""},
		{"signup with a twin of a name", apitest.Request{
			Method: "POST", Path: "/auth/signup", Body: `{"username":"ANA","password":"two horses"}`,
		}, 409, "taken", ""},
		{"signup wanting more", apitest.Request{
			Method: "POST", Path: "/auth/signup", Body: `{"username":"eve","password":"two horses","role":"admin"}`,
		}, 400, "role", "role"},
		{"signup with a number", apitest.Request{
			Method: "POST", Path: "/auth/signup", Body: `{"username":5,"password":"two horses"}`,
		}, 400, "username", "username"},
		{"signup without JSON", apitest.Request{Method: "POST", Path: "/auth/signup", Body: `username=ana`}, 400, "JSON", ""},
		{"signup with an endless body", apitest.Request{Method: "POST", Path: "/auth/signup", Body: strings.Repeat(" ", 70<<10)}, 413, "", ""},

		{"login by form", apitest.Request{
			Method: "POST", Path: "/auth/login", Header: asForm,
			Body: "grant_type=password&username=ana&password=correct+horse&scope=",
		}, 200, `"access_token":"`, ""},
		{"login by JSON", apitest.Request{
			Method: "POST", Path: "/auth/login", Header: asJSON,
			Body: api.Credentials{Username: "ana", Password: apitest.Password},
		}, 200, `"token_type":"bearer"`, ""},
		{"login with a wrong password", apitest.Request{
			Method: "POST", Path: "/auth/login", Header: asForm, Body: "username=ana&password=wrong+horse",
		}, 400, "wrong user name or password", ""},
		{"login of nobody", apitest.Request{
			Method: "POST", Path: "/auth/login", Header: asForm, Body: "username=nobody&password=wrong+horse",
		}, 400, "wrong user name or password", ""},
		{"login with a wildcard", apitest.Request{
			Method: "POST", Path: "/auth/login", Header: asForm, Body: "username=%25&password=correct+horse",
		}, 400, "wrong user name or password", ""},
		{"login in another case", apitest.Request{
			Method: "POST", Path: "/auth/login", Header: asForm, Body: "username=ANA&password=correct+horse",
		}, 200, `"access_token":"`, ""},
		{"login with half a form", apitest.Request{Method: "POST", Path: "/auth/login", Header: asForm, Body: "username=ana"}, 400, "password", "password"},

		{"health", apitest.Request{Method: "GET", Path: "/health"}, 200, `"ok":true`, ""},
		{"metrics", apitest.Request{Method: "GET", Path: "/metrics"}, 200, "api_requests_total", ""},

		{"media", apitest.Request{Method: "GET", Path: "/media", As: "ana"}, 200, `"objects":["song.mp3"]`, ""},
		{"media of somebody without any", apitest.Request{Method: "GET", Path: "/media", As: "bob"}, 200, `"objects":[]`, ""},
		{"media without a token", apitest.Request{Method: "GET", Path: "/media"}, 401, "", ""},
		{"media with a bad token", apitest.Request{Method: "GET", Path: "/media", Header: []string{"Authorization", "Bearer x.y.z"}}, 401, "", ""},
		{"media with another scheme", apitest.Request{Method: "GET", Path: "/media", Header: []string{"Authorization", "Basic YW5hOnB3"}}, 401, "", ""},

		{"bytes", apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"}, 200, "sound", ""},
		{"a range", apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana", Header: []string{"Range", "bytes=1-2"}}, 206, "ou", ""},
		{"a range behind the end", apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana", Header: []string{"Range", "bytes=99-"}}, 416, "", ""},
		{"bytes without a token", apitest.Request{Method: "GET", Path: "/media/song.mp3"}, 401, "", ""},
		{"bytes of nothing", apitest.Request{Method: "GET", Path: "/media/none.mp3", As: "ana"}, 404, "", ""},
		{"bytes of somebody else", apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "bob"}, 404, "", ""},

		{"upload", apitest.Request{
			Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", formKind}, Body: formBody,
		}, 200, `"ok":true,"name":"new.mp3"`, ""},
		{"upload without a token", apitest.Request{Method: "POST", Path: "/upload", Header: []string{"Content-Type", formKind}, Body: formBody}, 401, "", ""},
		{"upload of what is not media", apitest.Request{
			Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", textKind}, Body: textBody,
		}, 422, "text", ""},
		{"upload of nothing", apitest.Request{
			Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", emptyKind}, Body: emptyBody,
		}, 400, "empty", "file"},
		{"upload that is no form", apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: asJSON, Body: "{}"}, 415, "multipart", ""},
		{"upload without a boundary", apitest.Request{
			Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", "multipart/form-data"}, Body: formBody,
		}, 400, "boundary", "Content-Type"},
		{"upload with a strange replace", apitest.Request{
			Method: "POST", Path: "/upload?replace=perhaps", As: "ana", Header: []string{"Content-Type", formKind},
			Body: formBody,
		}, 400, "", "replace"},

		{"convert", apitest.Request{
			Method: "POST", Path: "/convert", As: "ana", Body: `{"input_file":"song.mp3","output_format":"MP3"}`,
		}, 200, `"assigned_worker":null`, ""},
		{"convert with options", apitest.Request{
			Method: "POST", Path: "/convert", As: "ana",
			Body: `{"input_file":"song.mp3","output_format":"webm","options":{"crf":30}}`,
		}, 200, `"ok":true,"job_id":"`, ""},
		{"convert with null options", apitest.Request{
			Method: "POST", Path: "/convert", As: "ana", Body: `{"input_file":"song.mp3","output_format":"mp3","options":null}`,
		}, 200, `"ok":true`, ""},
		{"convert to a strange format", apitest.Request{
			Method: "POST", Path: "/convert", As: "ana", Body: `{"input_file":"song.mp3","output_format":"xyz"}`,
		}, 400, "output_format", "output_format"},
		{"convert with a bad option", apitest.Request{
			Method: "POST", Path: "/convert", As: "ana",
			Body: `{"input_file":"song.mp3","output_format":"webm","options":{"crf":99}}`,
		}, 400, "crf", "options.crf"},
		{"convert with options that are none", apitest.Request{
			Method: "POST", Path: "/convert", As: "ana", Body: `{"input_file":"song.mp3","output_format":"mp3","options":[1]}`,
		}, 400, "", "options"},
		{"convert with what is no number", apitest.Request{
			Method: "POST", Path: "/convert", As: "ana",
			Body: `{"input_file":"song.mp3","output_format":"mp3","options":{"x":NaN}}`,
		}, 400, "JSON", ""},
		{"convert without a file", apitest.Request{Method: "POST", Path: "/convert", As: "ana", Body: `{"output_format":"mp3"}`}, 400, "", "input_file"},
		{"convert without a format", apitest.Request{Method: "POST", Path: "/convert", As: "ana", Body: `{"input_file":"song.mp3"}`}, 400, "", "output_format"},
		{"convert of nothing", apitest.Request{Method: "POST", Path: "/convert", As: "ana", Body: `{"input_file":"../x","output_format":"mp3"}`}, 404, "", ""},
		{"convert of somebody else's", apitest.Request{
			Method: "POST", Path: "/convert", As: "bob", Body: `{"input_file":"song.mp3","output_format":"mp3"}`,
		}, 404, "", ""},
		{"convert without a token", apitest.Request{Method: "POST", Path: "/convert", Body: `{"input_file":"song.mp3","output_format":"mp3"}`}, 401, "", ""},

		{"convert for a purpose", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl", Body: `{"input_file":"of carl.mp4","purpose":"Phone"}`,
		}, 200, `"ok":true`, ""},
		{"convert for a strange purpose", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl", Body: `{"input_file":"of carl.mp4","purpose":"fridge"}`,
		}, 400, "phone", "purpose"},
		{"convert when there is time", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl",
			Body: `{"input_file":"of carl.mp4","output_format":"mp3","priority":"low"}`,
		}, 200, `"ok":true`, ""},
		{"convert before everybody's", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl",
			Body: `{"input_file":"of carl.mp4","output_format":"mp3","priority":"high"}`,
		}, 403, "administrators", "priority"},
		{"convert with a strange priority", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl",
			Body: `{"input_file":"of carl.mp4","output_format":"mp3","priority":"now"}`,
		}, 400, "low, normal or high", "priority"},
		{"convert several", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl",
			Body: `{"input_files":["of carl.mp4","none.mp3","of carl.mp4"],"output_format":"mp3"}`,
		}, 200, `{"input_file":"none.mp3","error":"`, ""},
		{"convert several, none of them there", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl", Body: `{"input_files":["none.mp3","song.mp3"],"output_format":"mp3"}`,
		}, 404, "", ""},
		{"convert several to a strange format", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl", Body: `{"input_files":["of carl.mp4"],"output_format":"xyz"}`,
		}, 400, "output_format", "output_format"},
		{"convert one and several", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl",
			Body: `{"input_file":"of carl.mp4","input_files":["of carl.mp4"],"output_format":"mp3"}`,
		}, 400, "input_file", "input_files"},
		{"convert several of none", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl", Body: `{"input_files":[],"output_format":"mp3"}`,
		}, 400, "empty", "input_files"},
		{"convert too many", apitest.Request{
			Method: "POST", Path: "/convert", As: "carl",
			Body: api.ConvertRequest{InputFiles: make([]string, 501), OutputFormat: "mp3"},
		}, 400, "500", "input_files"},

		{"jobs", apitest.Request{Method: "GET", Path: "/jobs", As: "ana"}, 200, `"input_file":"song.mp3"`, ""},
		{"jobs of somebody without any", apitest.Request{Method: "GET", Path: "/jobs", As: "bob"}, 200, `{"jobs":[]}`, ""},
		{"jobs by status", apitest.Request{Method: "GET", Path: "/jobs?status=completed", As: "ana"}, 200, `{"jobs":[]}`, ""},
		{"jobs by a strange status", apitest.Request{Method: "GET", Path: "/jobs?status=xyz", As: "ana"}, 200, `{"jobs":[]}`, ""},
		{"jobs with a strange limit", apitest.Request{Method: "GET", Path: "/jobs?limit=ten"}, 400, "limit", "limit"},
		{"jobs with a huge limit", apitest.Request{Method: "GET", Path: "/jobs?limit=99999", As: "ana"}, 200, "jobs", ""},
		{"jobs without a token", apitest.Request{Method: "GET", Path: "/jobs"}, 200, `"input_file":"•••.mp3"`, ""},
		{"jobs with a bad token", apitest.Request{Method: "GET", Path: "/jobs", Header: []string{"Authorization", "Bearer x"}}, 200, `"owner":"•••"`, ""},
		{"queue", apitest.Request{Method: "GET", Path: "/queue/stats", As: "ana"}, 200,
			`{"queue_length":3,"stats":{"pending":3,"processing":0,"completed":0,"failed":0},"total_jobs":3}`, ""},
		{"queue without a token", apitest.Request{Method: "GET", Path: "/queue/stats"}, 401, "", ""},
		{"formats", apitest.Request{Method: "GET", Path: "/formats"}, 200, `"options":[]`, ""},
		{"extensions of media files", apitest.Request{Method: "GET", Path: "/formats"}, 200, `"extensions":["mp3","wav"]`, ""},
		{"purposes", apitest.Request{Method: "GET", Path: "/formats"}, 200,
			`"purposes":[{"name":"phone","kind":"video","format":"webm","options":{"crf":33},"text":"for a phone"}]`, ""},
		{
			"workers", apitest.Request{Method: "GET", Path: "/workers/stats"}, 200,
			`"active_workers":1,"total_workers":2,"total_jobs_processing":0,"average_cpu_load":0.5,"total_conversions_success":0,"total_conversions_failed":0`,
			"",
		},
		{"tasks of a worker", apitest.Request{Method: "GET", Path: "/workers/stats"}, 200,
			`"jobs_in_progress":1,"load_score":40,"conversions_success":7,"conversions_failed":0`, ""},

		{"share", apitest.Request{Method: "POST", Path: "/share/song.mp3?minutes=60", As: "ana"}, 200, `"expires_in_min":60`, ""},
		{"share for ever", apitest.Request{Method: "POST", Path: "/share/song.mp3?minutes=999999", As: "ana"}, 200, `"expires_in_min":10080`, ""},
		{"share for no time", apitest.Request{Method: "POST", Path: "/share/song.mp3?minutes=0", As: "ana"}, 200, `"expires_in_min":1,`, ""},
		{"share for a part of a minute", apitest.Request{Method: "POST", Path: "/share/song.mp3?minutes=1.5", As: "ana"}, 400, "", "minutes"},
		{"share of nothing", apitest.Request{Method: "POST", Path: "/share/none.mp3", As: "ana"}, 404, "", ""},
		{"share of somebody else's", apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "bob"}, 404, "", ""},
		{"share without a token", apitest.Request{Method: "POST", Path: "/share/song.mp3"}, 401, "", ""},
		{"a link", apitest.Request{Method: "GET", Path: sharePath}, 200, "sound", ""},
		{"a range of a link", apitest.Request{Method: "GET", Path: sharePath, Header: []string{"Range", "bytes=-2"}}, 206, "nd", ""},
		{"a link that is none", apitest.Request{Method: "GET", Path: "/s/" + strings.Repeat("x", 32)}, 404, "does not exist, or it has expired", ""},
		{"a link of another shape", apitest.Request{Method: "GET", Path: "/s/x"}, 404, "does not exist, or it has expired", ""},

		{"delete of somebody else's", apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "bob"}, 404, "", ""},
		{"delete without a token", apitest.Request{Method: "DELETE", Path: "/media/song.mp3"}, 401, "", ""},
		{"delete", apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}, 200, `"ok":true`, ""},
		{"delete again", apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}, 404, "", ""},
		{"a link to what was deleted", apitest.Request{Method: "GET", Path: sharePath}, 404, "does not exist, or it has expired", ""},

		{"nothing there", apitest.Request{Method: "GET", Path: "/none"}, 404, "", ""},
		{"another method", apitest.Request{Method: "PUT", Path: "/media"}, 405, "GET", ""},
	}
	for _, row := range rows {
		t.Run(row.name, func(t *testing.T) {
			r.T = t
			p := r.Do(row.req).Want(row.status)
			if !bytes.Contains(p.Body, []byte(row.body)) {
				t.Errorf("no %q in %s", row.body, p.Body)
			}
			if row.status >= 400 {
				p.Refused(row.status, row.field)
			}
			if row.status == 401 && p.Header.Get("WWW-Authenticate") != "Bearer" {
				t.Error("401 without WWW-Authenticate")
			}
			if row.status == 405 && p.Header.Get("Allow") == "" {
				t.Error("405 without Allow")
			}
			if p.Header.Get("X-Malla-Index") == "" || p.Header.Get("X-Request-Id") == "" {
				t.Error("no index or no request id")
			}
		})
	}
}

func TestRefusalsOfTheMesh(t *testing.T) {
	t.Run("sign-up is closed", func(t *testing.T) {
		r := apitest.New(t, func(c *httpapi.Config) { c.SignupOpen = false })
		r.Do(apitest.Request{Method: "POST", Path: "/auth/signup", Body: api.Credentials{Username: "ana", Password: apitest.Password}}).Want(403)
	})
	t.Run("no leader", func(t *testing.T) {
		r := apitest.New(t)
		item := r.Put("ana", "song.mp3", "sound")
		body, kind := apitest.Form(t, "new.mp3", "new")
		r.Log.SetLeader(false)
		for _, q := range []apitest.Request{
			{Method: "POST", Path: "/upload", Header: []string{"Content-Type", kind}, Body: body},
			{Method: "POST", Path: "/convert", Body: `{"input_file":"song.mp3","output_format":"mp3"}`},
			{Method: "POST", Path: "/share/song.mp3"},
			{Method: "DELETE", Path: "/media/song.mp3"},
			{Method: "POST", Path: "/auth/logout"},
		} {
			q.As = "ana"
			if r.Do(q).Want(503).Header.Get("Retry-After") == "" {
				t.Errorf("%s: 503 without Retry-After", q.Path)
			}
		}
		for _, path := range []string{"/media", "/media/" + item.ID, "/jobs", "/queue/stats", "/auth/me", "/workers/stats", "/health"} {
			r.Do(apitest.Request{Method: "GET", Path: path, As: "ana"}).Want(200)
		}
	})
	t.Run("no room", func(t *testing.T) {
		r := apitest.New(t)
		r.Token("ana")
		r.Disk.Set(true, false)
		body, kind := apitest.Form(t, "new.mp3", "new")
		r.Do(apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: body}).Want(507)
	})
	t.Run("too large", func(t *testing.T) {
		r := apitest.New(t, func(c *httpapi.Config) { c.MaxUpload = 1000 })
		body, kind := apitest.Form(t, "new.mp3", strings.Repeat("x", 1001))
		r.Do(apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: body}).Want(413)
		body, kind = apitest.Form(t, "new.mp3", strings.Repeat("x", 1000))
		r.Do(apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: body}).Want(200)
		body, kind = apitest.Form(t, "new.mp3", strings.Repeat("x", 400<<10))
		r.Do(apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: body}).Want(413)
		if n := r.Disk.Chunks(t); n != 2 {
			t.Errorf("%d chunks are there, want the 2 of the file that was taken", n)
		}
	})
	t.Run("the bytes cannot be reached", func(t *testing.T) {
		r := apitest.New(t)
		r.Put("ana", "song.mp3", "sound")
		r.Disk.Set(false, true)
		r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"}).Want(503)
	})
	t.Run("not ready, not healthy", func(t *testing.T) {
		r := apitest.New(t, func(c *httpapi.Config) { c.Health = func() error { return apitest.ErrBoom } })
		r.Mesh.SetUnready(apitest.ErrBoom)
		r.Do(apitest.Request{Method: "GET", Path: "/ready"}).Want(503)
		if body := r.Do(apitest.Request{Method: "GET", Path: "/health"}).Want(503).Body; bytes.Contains(body, []byte("secret")) {
			t.Errorf("the reason went out: %s", body)
		}
	})
	t.Run("metrics with a token", func(t *testing.T) {
		r := apitest.New(t, func(c *httpapi.Config) { c.MetricsToken = "m" })
		r.Do(apitest.Request{Method: "GET", Path: "/metrics"}).Want(403)
		r.Do(apitest.Request{Method: "GET", Path: "/metrics", As: "root"}).Want(403)
		r.Do(apitest.Request{Method: "GET", Path: "/metrics", Header: []string{"Authorization", "Bearer m"}}).Want(200)
		r.Do(apitest.Request{Method: "GET", Path: "/sd"}).Want(403)
		r.Do(apitest.Request{Method: "GET", Path: "/sd", Header: []string{"Authorization", "Bearer m"}}).Want(200)
	})
	t.Run("a fault of ours", func(t *testing.T) {
		r := apitest.New(t)
		r.Library.Fail = apitest.ErrBoom
		body, kind := apitest.Form(t, "new.mp3", "new")
		p := r.Do(apitest.Request{
			Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind, "X-Request-Id", "my-id"},
			Body: body,
		}).Want(500)
		if bytes.Contains(p.Body, []byte("secret")) || !bytes.Contains(p.Body, []byte("my-id")) {
			t.Errorf("the problem is %s", p.Body)
		}
		if log := r.Logged.String(); !strings.Contains(log, "level=ERROR") || !strings.Contains(log, "secret") || strings.Count(log, "boom") != 1 {
			t.Errorf("the log is %s", log)
		}
	})
}

func TestHeadServesNoBody(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	p := r.Do(apitest.Request{Method: http.MethodHead, Path: "/media/song.mp3", As: "ana"}).Want(200)
	if len(p.Body) != 0 || p.Header.Get("Content-Length") != "5" || p.Header.Get("Accept-Ranges") != "bytes" {
		t.Errorf("%v %q", p.Header, p.Body)
	}
}

// TestHeadWhereverGet asks for the header of everything that can be got.
func TestHeadWhereverGet(t *testing.T) {
	suite.Slow(t)
	r := apitest.New(t, func(c *httpapi.Config) {
		c.Backup = func(_ context.Context, w io.Writer, _ bool) error {
			t.Error("a backup is made for its header")
			return nil
		}
	})
	r.Token("root")
	for _, rt := range routes(t) {
		if rt.Method != "GET" || rt.Path == "/auth/provider/callback" || isOff(rt) { // the callback leads back to the page
			continue
		}
		q := aRequest(r, rt)
		q.As = "ana"
		if rt.Right == auth.Admin {
			q.As = "root"
		}
		q.Method, q.Body = "HEAD", nil
		head := r.Do(signedFor(r, rt, q)).Want(200)
		if rt.Path == "/events" || rt.Path == "/cluster/backup" || strings.HasSuffix(rt.Path, "/archive") || rt.Path == "/"+s3api.LibraryBucket {
			continue // GET goes on for long; HEAD only asks whether a bucket is there
		}
		q.Method = "GET"
		got := r.Do(signedFor(r, rt, q)).Want(200)
		if length := head.Header.Get("Content-Length"); len(head.Body) > 0 ||
			rt.Path != "/metrics" && !strings.HasPrefix(rt.Path, "/debug/") && length != fmt.Sprint(len(got.Body)) {
			t.Errorf("HEAD %s says %q bytes and sends %d, GET sends %d", rt.Path, length, len(head.Body), len(got.Body))
		}
	}
	r.Do(apitest.Request{Method: "HEAD", Path: "/media/none.mp3", As: "ana"}).Want(404)
	r.Do(apitest.Request{Method: "HEAD", Path: "/convert", As: "ana"}).Want(405)
}

// signedFor is the request with the signature of an app of the caller's, where the route takes no token.
func signedFor(r *apitest.Rig, rt endpoint.Route, q apitest.Request) apitest.Request {
	if !s3api.Serves(rt.Path) {
		return q
	}
	app := r.S3App(q.As, true)
	q.As = ""
	return r.SignedS3(app, q)
}
