package httpapi

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

func TestBackupIsForAdministrators(t *testing.T) {
	asked := map[bool]int{}
	r := newRig(t, func(cfg *Config) {
		cfg.Backup = func(_ context.Context, w io.Writer, files bool) error {
			asked[files]++
			_, err := io.WriteString(w, "all there is")
			return err
		}
	})
	r.do(req{method: "GET", path: "/cluster/backup"}).want(401)
	r.do(req{method: "GET", path: "/cluster/backup", as: "ana"}).want(403)
	r.do(req{method: "GET", path: "/cluster/backup?files=maybe", as: "root"}).want(400)
	if len(asked) != 0 {
		t.Fatalf("backups were made: %v", asked)
	}
	got := r.do(req{method: "GET", path: "/cluster/backup", as: "root"}).want(200)
	if string(got.body) != "all there is" || got.header.Get("Content-Type") != "application/x-tar" || !strings.Contains(got.header.Get("Content-Disposition"), ".tar") {
		t.Errorf("got %q, %v", got.body, got.header)
	}
	r.do(req{method: "GET", path: "/cluster/backup?files=true", as: "root"}).want(200)
	if asked[false] != 1 || asked[true] != 1 {
		t.Errorf("asked for %v", asked)
	}
}

// TestBackupThatFailsDoesNotLookComplete: before its first byte it is a problem,
// after it a broken connection.
func TestBackupThatFailsDoesNotLookComplete(t *testing.T) {
	first := ""
	r := newRig(t, func(cfg *Config) {
		cfg.Backup = func(_ context.Context, w io.Writer, _ bool) error {
			if _, err := io.WriteString(w, first); err != nil {
				return err
			}
			return state.Errorf(state.Internal, "the disk is gone")
		}
	})
	c := &api.Client{Base: r.url, Token: r.token("root")}
	first = strings.Repeat("half of it", 10_000)
	body, err := c.Backup(t.Context(), true)
	if err != nil {
		t.Fatal(err)
	}
	defer body.Close()
	if got, err := io.ReadAll(body); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("%d bytes of half a backup, and %v", len(got), err)
	}
}

// A token for backups lies on a machine that nobody watches.
func TestBackupTokenOpensNothingElse(t *testing.T) {
	asked := api.NewScriptToken{Name: "nightly", Scopes: []string{"backup"}}
	for _, rt := range routes() {
		if rt.right == auth.Scraper {
			continue // no user's token counts there
		}
		t.Run(rt.method+" "+rt.path, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, func(c *Config) {
				c.Backup = func(_ context.Context, w io.Writer, _ bool) error {
					_, err := io.WriteString(w, "all")
					return err
				}
			})
			q := r.aRequest(rt).withoutApp()
			r.upgraded()
			r.script("root", asked)
			q.as = "nightly"
			want := 403
			if rt.path == "/cluster/backup" {
				want = 200
			}
			r.do(q).want(want)
		})
	}
	r := newRig(t)
	r.upgraded()
	r.do(req{method: "POST", path: "/auth/tokens", as: "ana", body: asked}).refused(400, "scopes")
}
