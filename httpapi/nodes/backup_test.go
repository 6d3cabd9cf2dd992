package nodes_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestBackupIsForAdministrators(t *testing.T) {
	asked := map[bool]int{}
	r := apitest.New(t, func(cfg *httpapi.Config) {
		cfg.Backup = func(_ context.Context, w io.Writer, files bool) error {
			asked[files]++
			_, err := io.WriteString(w, "all there is")
			return err
		}
	})
	r.Do(apitest.Request{Method: "GET", Path: "/cluster/backup"}).Want(401)
	r.Do(apitest.Request{Method: "GET", Path: "/cluster/backup", As: "ana"}).Want(403)
	r.Do(apitest.Request{Method: "GET", Path: "/cluster/backup?files=maybe", As: "root"}).Want(400)
	if len(asked) != 0 {
		t.Fatalf("backups were made: %v, want none", asked)
	}
	got := r.Do(apitest.Request{Method: "GET", Path: "/cluster/backup", As: "root"}).Want(200)
	if string(got.Body) != "all there is" || got.Header.Get("Content-Type") != "application/x-tar" ||
		!strings.Contains(got.Header.Get("Content-Disposition"), ".tar") {
		t.Errorf("got %q, %v", got.Body, got.Header)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/cluster/backup?files=true", As: "root"}).Want(200)
	if asked[false] != 1 || asked[true] != 1 {
		t.Errorf("asked for %v, want asked[false] 1 and asked[true] 1", asked)
	}
}

// TestBackupThatFailsDoesNotLookComplete: before its first byte it is a problem,
// after it a broken connection.
func TestBackupThatFailsDoesNotLookComplete(t *testing.T) {
	first := ""
	r := apitest.New(t, func(cfg *httpapi.Config) {
		cfg.Backup = func(_ context.Context, w io.Writer, _ bool) error {
			if _, err := io.WriteString(w, first); err != nil {
				return err
			}
			return state.Errorf(state.Internal, "the disk is gone")
		}
	})
	c := &api.Client{Base: r.URL, Token: r.Token("root")}
	first = strings.Repeat("half of it", 10_000)
	body, err := c.Backup(t.Context(), true)
	if err != nil {
		t.Fatal(err)
	}
	defer body.Close()
	if got, err := io.ReadAll(body); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("%d bytes of half a backup, and %v, want %v", len(got), err, io.ErrUnexpectedEOF)
	}
}

func TestBackupIsOverdueTwoWeeksAfterTheLastCompleteOne(t *testing.T) {
	var failure error
	r := apitest.New(t, func(c *httpapi.Config) {
		c.Backup = func(_ context.Context, w io.Writer, _ bool) error {
			if failure != nil {
				return failure
			}
			_, err := io.WriteString(w, "all")
			return err
		}
	})
	r.Upgrade()
	r.Token("root")
	after := func(days time.Duration, wantOverdue, wantLast bool) {
		t.Helper()
		r.Notes.Flush(t.Context())
		r.Clock.Advance(days * 24 * time.Hour)
		r.Tokens["root"] = apitest.Read[api.Token](r.Do(apitest.Request{
			Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "root", Password: apitest.Password},
		}).Want(200)).AccessToken
		got := apitest.Read[api.BackupStatus](r.Do(apitest.Request{Method: "GET", Path: "/cluster/backup/status", As: "root"}).Want(200))
		if got.Overdue != wantOverdue || got.LastAt.IsZero() == wantLast {
			t.Errorf("after %d more days: got %+v, want overdue %v, and a last one %v", days, got, wantOverdue, wantLast)
		}
	}
	after(13, false, false)
	after(2, true, false)
	failure = errors.New("the disk is gone")
	r.Do(apitest.Request{Method: "GET", Path: "/cluster/backup", As: "root"}).Want(500)
	after(0, true, false)
	failure = nil
	apitest.Step("GET", "/cluster/backup", "root", nil)(r)
	after(13, false, true)
	after(2, true, true)
}
