package httpapi_test

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
	"malla/node/nodetest/suite"
)

// A token for backups lies on a machine that nobody watches.
func TestBackupTokenOpensNothingElse(t *testing.T) {
	suite.Slow(t)
	asked := api.NewScriptToken{Name: "nightly", Scopes: []string{"backup"}}
	for _, rt := range routes(t) {
		if rt.Right == auth.Scraper {
			continue // no user's token counts there
		}
		t.Run(rt.Method+" "+rt.Path, func(t *testing.T) {
			t.Parallel()
			r := apitest.New(t, func(c *httpapi.Config) {
				c.Backup = func(_ context.Context, w io.Writer, _ bool) error {
					_, err := io.WriteString(w, "all")
					return err
				}
			})
			q := withoutApp(aRequest(r, rt))
			r.Upgrade()
			r.AddScriptToken("root", asked)
			q.As = "nightly"
			want := 403
			if rt.Path == "/cluster/backup" {
				want = 200
			}
			r.Do(q).Want(want)
		})
	}
	r := apitest.New(t)
	r.Upgrade()
	r.Do(apitest.Request{Method: "POST", Path: "/auth/tokens", As: "ana", Body: asked}).Refused(400, "scopes")
}

// withoutApp is the request without the password of ana's app, where it has one.
func withoutApp(q apitest.Request) apitest.Request {
	if i := slices.Index(q.Header, "Authorization"); i >= 0 {
		q.Header = slices.Delete(slices.Clone(q.Header), i, i+2)
	}
	return q
}

func TestTokensForScripts(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Put("ana", "song.mp3", "sound")
	for _, scope := range []string{"read", "upload", "convert", "everything"} {
		r.AddScriptToken("ana", api.NewScriptToken{Name: scope, Scopes: []string{scope}, Days: 1})
	}
	body, kind := apitest.Form(t, "other.mp3", "other sound")
	upload := apitest.Request{Method: "POST", Path: "/upload", Header: []string{"Content-Type", kind}, Body: body}
	convert := apitest.Request{Method: "POST", Path: "/convert", Body: api.ConvertRequest{InputFile: "song.mp3", OutputFormat: "mp3"}}
	for _, row := range []struct {
		what  apitest.Request
		opens string
	}{
		{apitest.Request{Method: "GET", Path: "/auth/me"}, "read upload convert everything"},
		{apitest.Request{Method: "GET", Path: "/media"}, "read upload convert everything"},
		{apitest.Request{Method: "GET", Path: "/media/song.mp3"}, "read everything"},
		{upload, "upload everything"}, {convert, "convert everything"}, {apitest.Request{Method: "GET", Path: "/jobs"}, "read convert everything"},
		{apitest.Request{Method: "PATCH", Path: "/media/song.mp3", Body: map[string]string{"name": "song.mp3"}}, "everything"},
		{apitest.Request{Method: "GET", Path: "/auth/tokens"}, ""},
		{apitest.Request{Method: "POST", Path: "/auth/logout"}, ""},
		{apitest.Request{Method: "POST", Path: "/auth/pass"}, ""},
	} {
		for _, scope := range []string{"read", "upload", "convert", "everything"} {
			row.what.As = scope
			want := 403
			if slices.Contains(strings.Fields(row.opens), scope) {
				want = 200
			}
			if said := r.Do(row.what); said.Status != want {
				t.Errorf("%s %s with a token for %s: got %d %s, want %d", row.what.Method, row.what.Path, scope, said.Status, said.Body, want)
			}
		}
	}
	for _, rt := range routes(t) { // whoever finds a token for reading changes nothing with it
		downloads := slices.Contains([]string{"/archive", "/media/:ref/url", "/temp-files/:id/url", "/batches/:id/url"}, rt.Path)
		if rt.Method != "GET" && rt.Right != auth.Anyone && rt.Scope&auth.Read != 0 && !downloads {
			t.Errorf("a token for reading opens %s %s", rt.Method, rt.Path)
		}
	}

	r.Notes.Flush(t.Context())
	list := apitest.Read[struct{ Tokens []api.ScriptToken }](r.Do(apitest.Request{Method: "GET", Path: "/auth/tokens", As: "ana"}).Want(200)).Tokens
	if len(list) != 4 || list[2].Name != "read" || list[2].Token != "" || list[2].UsedAt.IsZero() {
		t.Errorf("tokens are %+v", list)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/READ", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "read"}).Want(401)
	r.Clock.Advance(25 * time.Hour)
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "upload"}).Want(401)

	r.SignInAgain("ana")
	for field, ask := range map[string]api.NewScriptToken{
		"name": {Scopes: []string{"read"}}, "scopes": {Name: "x", Scopes: []string{"admin"}},
		"days": {Name: "x", Scopes: []string{"read"}, Days: -1},
	} {
		r.Do(apitest.Request{Method: "POST", Path: "/auth/tokens", As: "ana", Body: ask}).Refused(400, field)
	}
	r.AddScriptToken("ana", api.NewScriptToken{Name: "cron", Scopes: []string{"read"}})
	r.Do(apitest.Request{Method: "POST", Path: "/auth/tokens", As: "ana", Body: api.NewScriptToken{Name: "Cron", Scopes: []string{"read"}}}).Want(409)
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"locked": true}}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "cron"}).Want(401)
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"locked": false}}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media", As: "cron"}).Want(401) // whoever had it has had it
}

// A token must not be a way to more rights, whatever scopes the routes declare.
func TestTokensCannotManageAccounts(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.AddScriptToken("root", api.NewScriptToken{Name: "full", Scopes: []string{"everything", "backup"}})
	r.AddScriptToken("root", api.NewScriptToken{Name: "limited", Scopes: []string{"read", "upload", "convert"}})
	r.Do(apitest.Request{Method: "POST", Path: "/cluster/join-codes", As: "full"}).Want(403)
	for _, rt := range routes(t) {
		area := strings.Split(rt.Path, "/")[1]
		if rt.Right == auth.Anyone || rt.Path == "/auth/me" || area != "auth" && area != "users" && area != "invitations" && area != "audit" {
			continue
		}
		r.Do(apitest.Request{Method: rt.Method, Path: rt.Path, As: "limited"}).Want(403)
		if rt.Method != "GET" || area == "auth" {
			r.Do(apitest.Request{Method: rt.Method, Path: rt.Path, As: "full"}).Want(403)
		}
	}
}
