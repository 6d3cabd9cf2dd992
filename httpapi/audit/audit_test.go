package audit_test

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// deedsAs are what the record has, as who asks gets it: in short, the latest first.
func deedsAs(r *apitest.Rig, as, query string) string {
	r.T.Helper()
	r.Notes.Flush(r.T.Context())
	var all []string
	for _, d := range apitest.Read[api.DeedList](r.Do(apitest.Request{Method: "GET", Path: "/audit?" + query, As: as}).Want(200)).Deeds {
		one := fmt.Sprintf("%s %s>%s", d.Kind, d.User, d.To)
		if d.What != "" {
			one += " " + d.What
		}
		if d.Count > 0 {
			one += fmt.Sprintf(" x%d", d.Count)
		}
		if d.From != "127.0.0.1" || d.At.IsZero() {
			r.T.Errorf("%s: from %q, at %s", one, d.From, d.At)
		}
		all = append(all, one)
	}
	return strings.Join(all, "\n")
}

func TestAuditRecordsChangesOfRights(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("root")
	r.Token("zoe")
	id := r.Put("ana", "diary.mp3", "sound").ID
	steps := []struct {
		as, method, path string
		body             any
		want             string // the deeds that it is, the latest first
	}{
		{"root", "PATCH", "/users/zoe", map[string]any{"role": "admin"}, "role_changed root>zoe admin"},
		{"root", "PATCH", "/users/zoe", map[string]any{"role": "admin"}, ""}, // it is so
		{"root", "PATCH", "/users/zoe", map[string]any{"role": "user", "limits": map[string]int{"jobs": 3}},
			"limits_changed root>zoe jobs=3\nrole_changed root>zoe user"},
		{"root", "POST", "/users/zoe/reset", struct{}{}, "password_link_made root>zoe"},
		{"root", "POST", "/invitations", map[string]any{"role": "admin", "note": "for Carl"}, "invitation_made root> admin"},
		{"root", "POST", "/users", api.NewAccount{Username: "bob", Password: "battery staple"}, "account_made root>bob user"},
		{"ana", "POST", "/auth/tokens", api.NewScriptToken{Name: "phone", Scopes: []string{"read"}}, "token_made ana>ana read"},
		{"ana", "DELETE", "/auth/tokens/phone", nil, "token_ended ana>ana"},
		{"ana", "POST", "/media/" + id + "/grants", api.Opening{User: "bob"}, "opened ana>bob media"},
		{"ana", "POST", "/grants", api.Opening{User: "everyone"}, "opened ana> library, to everyone"},
		{"ana", "POST", "/shares", api.NewShare{
			Media: []string{id}, ShareTerms: api.ShareTerms{Password: new("battery staple")},
		}, "link_made ana> media, with a password"},
		{"root", "PATCH", "/settings", map[string]any{"copies": 2, "oidc_issuer": "https://id.example.org", "oidc_client": "malla", "oidc_secret": "hush"}, ""},
		{"root", "PATCH", "/settings", map[string]any{"copies": 1, "oidc_secret": "hush hush"},
			"settings_changed root> copies=1 oidc_secret=" + api.HiddenSecret},
		{"root", "PATCH", "/settings", map[string]any{"televisions": "user:root"}, "settings_changed root> televisions=user:root"},
		{"root", "PATCH", "/users/bob", map[string]any{"locked": true}, "account_locked root>bob"},
		{"root", "DELETE", "/users/bob", nil, "account_deleted root>bob"},
		{"root", "POST", "/users/bob/restore", struct{}{}, "account_restored root>bob"},
		{"root", "DELETE", "/nodes/worker_b?force=true", nil, "node_removed root> worker_b"},
		{"root", "POST", "/cluster/secret/rotate", api.RotateRequest{}, "secret_replaced root> sessions keep"},
	}
	before := deedsAs(r, "root", "")
	for _, s := range steps {
		r.Do(apitest.Request{Method: s.method, Path: s.path, As: s.as, Body: s.body}).Want(200)
		now := deedsAs(r, "root", "")
		fresh := strings.TrimSuffix(strings.TrimSuffix(now, before), "\n")
		if s.want != "" && fresh != s.want || s.want == "" && strings.HasPrefix(s.path, "/users") && fresh != "" {
			t.Errorf("%s %s: noted %q, want %q", s.method, s.path, fresh, s.want)
		}
		before = now
	}
	for _, secret := range []string{"diary", "hush", "Carl", "battery"} {
		if strings.Contains(before, secret) {
			t.Errorf("the record has %q: %s", secret, before)
		}
	}
	if got := strings.Count(r.Logged.String(), "msg=audit deed=role_changed from=127.0.0.1 user=root to=zoe"); got != 2 {
		t.Errorf("the log has the change of a role %d times, not twice", got)
	}
	if got, want := deedsAs(r, "root", "user=bob&kind=opened"), "opened ana>bob media"; got != want {
		t.Errorf("what was opened to bob: %q, want %q", got, want)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/audit?kind=nothing", As: "root"}).Refused(400, "kind")
	r.Do(apitest.Request{Method: "GET", Path: "/audit?since=yesterday", As: "root"}).Refused(400, "since")
}

func TestAuditOmitsRefusedRequests(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	before := deedsAs(r, "root", "")
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/root", As: "root", Body: map[string]any{"role": "user"}}).Want(409) // the last one
	r.Do(apitest.Request{Method: "DELETE", Path: "/users/root", As: "root"}).Want(409)
	if got := deedsAs(r, "root", ""); got != before || strings.Contains(r.Logged.String(), "deed=account_deleted") {
		t.Errorf("noted: %s", strings.TrimSuffix(got, before))
	}
}

func TestGuessesAreGathered(t *testing.T) {
	const maxGuesses = 20 // different ones that are told apart
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	before := deedsAs(r, "root", "")
	guess := func(from, name string) {
		r.Do(apitest.Request{
			Method: "POST", Path: "/auth/login", Header: []string{"X-Forwarded-For", from},
			Body: api.Credentials{Username: name, Password: "not it"},
		})
	}
	r.Notes.Flush(t.Context()) // that root was here
	at := r.Log.Index()
	for range 4 {
		guess("10.0.0.7", "ana")
	}
	guess("10.0.0.8", "hunter2") // a password, typed into the wrong field
	if deedsAs(r, "root", "") != before {
		t.Error("they are told one by one")
	}
	for n := range 3 * maxGuesses {
		guess(fmt.Sprintf("10.1.0.%d", n), "ana")
	}
	r.Clock.Advance(time.Minute)
	r.Notes.Flush(t.Context())
	if n := r.Log.Index() - at; n != 1 {
		t.Errorf("%d entries of the log, want 1", n)
	}
	list := apitest.Read[api.DeedList](r.Do(apitest.Request{Method: "GET", Path: "/audit?kind=sign_in_failed", As: "root"}).Want(200)).Deeds
	total, found := 0, false
	for _, d := range list {
		total += d.Count
		found = found || d.From == "10.0.0.7" && d.To == "ana" && d.Count == 4 && d.What == "password"
	}
	if len(list) != maxGuesses+1 || total != 5+3*maxGuesses || !found {
		t.Errorf("%d deeds of %d guesses: %+v, want length %v and total %v", len(list), total, list, maxGuesses+1, 5+3*maxGuesses)
	}
	if strings.Contains(r.Logged.String(), "hunter2") {
		t.Error("the log has what somebody typed as a name")
	}
}

// TestAuditRecordsABackupOnceBytesLeave: also where it ends halfway, and not where none is made.
func TestAuditRecordsABackupOnceBytesLeave(t *testing.T) {
	sent := ""
	r := apitest.New(t, func(cfg *httpapi.Config) {
		cfg.Backup = func(_ context.Context, w io.Writer, _ bool) error {
			if sent == "" {
				return apitest.ErrBoom
			}
			_, err := io.WriteString(w, sent)
			return cmp.Or(err, apitest.ErrBoom)
		}
	})
	r.Upgrade()
	r.Do(apitest.Request{Method: "GET", Path: "/cluster/backup?files=true", As: "root"}).Want(500)
	if got := deedsAs(r, "root", "kind=backup_taken"); got != "" {
		t.Errorf("none was made, and the record has %q, want none", got)
	}
	sent = strings.Repeat("some of it", 100_000)
	q, err := http.NewRequestWithContext(t.Context(), "GET", r.URL+"/cluster/backup?files=true", nil)
	if err != nil {
		t.Fatal(err)
	}
	q.Header.Set("Authorization", "Bearer "+r.Token("root"))
	if res, err := http.DefaultClient.Do(q); err == nil {
		io.Copy(io.Discard, res.Body) // it breaks off
		res.Body.Close()
	}
	if got, want := deedsAs(r, "root", "kind=backup_taken"), "backup_taken root> with files, incomplete"; got != want {
		t.Errorf("a part of one left, and the record has %q, want %q", got, want)
	}
}

// TestAuditOnAnOlderMesh: the log of each node has it, and nothing is refused.
func TestAuditOnAnOlderMesh(t *testing.T) {
	r := apitest.New(t)
	for _, n := range []state.NodeID{"n1", "n2"} {
		r.Log.Must(t, state.RegisterNode{ID: n, Name: string(n), Level: state.Level, At: r.Clock.Now()})
	}
	r.Log.Must(t, state.RaiseLevel{To: state.AuditLevel - 1})
	r.Token("ana")
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"role": "admin"}}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: "not it"}}).Want(400)
	r.Clock.Advance(time.Minute)
	if got := deedsAs(r, "root", ""); got != "" {
		t.Errorf("the mesh has %s, want none", got)
	}
	for _, want := range []string{"deed=role_changed", "deed=sign_in_failed"} {
		if !strings.Contains(r.Logged.String(), want) {
			t.Errorf("the log lacks %s", want)
		}
	}
}

func TestAuditWaitsForALeader(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	r.Do(apitest.Request{Method: "POST", Path: "/auth/login", Body: api.Credentials{Username: "ana", Password: "not it"}}).Want(400)
	r.Clock.Advance(2 * time.Minute)
	r.Log.SetLeader(false)
	r.Notes.Flush(t.Context())
	r.Log.SetLeader(true)
	if got, want := deedsAs(r, "root", "kind=sign_in_failed"), "sign_in_failed >ana password x1"; got != want {
		t.Errorf("afterwards: %q, want %q", got, want)
	}
}
