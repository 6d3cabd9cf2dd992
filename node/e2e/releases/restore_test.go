package releases_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// meanwhile is a backup that cannot be read. It does something when it is asked for its
// first byte.
type meanwhile func()

func (m meanwhile) Read([]byte) (int, error) {
	m()
	return 0, io.ErrUnexpectedEOF
}

// names lists what is in a directory.
func names(t *testing.T, dir string) (all []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		all = append(all, e.Name())
	}
	return all
}

func TestRestoreThatFailsRemovesOnlyWhatItMade(t *testing.T) {
	for _, row := range []struct {
		name  string
		taken string // the directory below the given one in whose place there is another one by then, as after a mount
		left  []string
	}{
		{"nothing is mounted", "", []string{"lost+found"}},
		{"a disk is mounted on the data directory", ".", []string{"lost+found"}},
		{"a disk is mounted on the folder of the chunks", "blobs", []string{"blobs", "lost+found"}},
	} {
		t.Run(row.name, func(t *testing.T) {
			dir := t.TempDir()
			data, before := filepath.Join(dir, "data"), filepath.Join(dir, "before")
			if err := os.MkdirAll(filepath.Join(data, "lost+found"), 0o700); err != nil {
				t.Fatal(err)
			}
			mounted := filepath.Join(data, row.taken)
			precious := filepath.Join(mounted, "chunks", "film")
			_, err := node.Restore{Data: data, From: meanwhile(sync.OnceFunc(func() {
				if got, want := names(t, data), "node-id"; !slices.Contains(got, want) {
					t.Errorf("by now there is %v, want %q in it", got, want)
				}
				if row.taken != "" {
					err := errors.Join(os.Rename(mounted, before), os.MkdirAll(filepath.Dir(precious), 0o700), os.WriteFile(precious, nil, 0o600))
					if err != nil {
						t.Error(err)
					}
				}
			}))}.Run(t.Context())
			if err == nil {
				t.Fatal("nothing was restored")
			}
			if row.taken != "" {
				if _, err := os.Stat(precious); err != nil {
					t.Errorf("what was on the disk is gone: %v", err)
				}
			}
			if row.taken == "." {
				data = before
			}
			if got := names(t, data); !slices.Equal(got, row.left) {
				t.Errorf("it leaves %v, want %v", got, row.left)
			}
		})
	}
}

// TestRestoreEndsAccess: what lets people and programs in may have been revoked after the backup,
// for example because a phone was stolen. The secret is the old one.
func TestRestoreEndsAccess(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		old := nodetest.New(t, 1).Node(0)
		admin, ana := setUp(t, old), old.User("ana")
		admin.Consistency = httpapi.Strong
		e2e.Upload(t, ana, "song.mp3", e2e.Generated(t, "song.mp3"))
		script, err := ana.AddToken(t.Context(), httpapi.NewScriptToken{Name: "script", Scopes: []string{"everything"}})
		if err != nil {
			t.Fatal(err)
		}
		phone, err := ana.AddApp(t.Context(), httpapi.NewApp{Name: "phone", Files: true})
		if err != nil {
			t.Fatal(err)
		}
		old.Set(admin, map[string]any{"jellyfin": true})
		for device := range 8 { // their tokens end with the app password, whether they sort before or after it
			login := fmt.Sprintf(`{"Username": "ana", "Pw": %q}`, phone.Password)
			req, err := http.NewRequestWithContext(t.Context(), "POST", old.URL()+"/jellyfin/Users/AuthenticateByName", strings.NewReader(login))
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Authorization", fmt.Sprintf(`MediaBrowser Client="app", Device="tv", DeviceId="%d", Version="1"`, device))
			res, err := simnet.Client(t).Do(req)
			if err != nil || res.Body.Close() != nil || res.StatusCode != http.StatusOK {
				t.Fatalf("a device signs in: got %v, %v, want StatusCode %v", res, err, http.StatusOK)
			}
		}
		invitation, err := admin.Invite(t.Context(), httpapi.NewInvitation{Role: "admin"})
		if err != nil {
			t.Fatal(err)
		}
		reset, err := admin.ResetUser(t.Context(), "ana", 0)
		if err != nil {
			t.Fatal(err)
		}
		link, err := ana.Share(t.Context(), "song.mp3", 60)
		if err != nil {
			t.Fatal(err)
		}
		token := func(url string) string {
			_, rest, _ := strings.Cut(url, "=")
			token, _, _ := strings.Cut(rest, "&")
			return token
		}
		// enters tells who gets in where.
		enters := func(nd *nodetest.Node) (who []string) {
			t.Helper()
			at := httpapi.Client{Base: nd.URL(), Token: script.Token, HTTP: simnet.Client(t)}
			if _, err := at.Me(t.Context()); err == nil {
				who = append(who, "the script")
			}
			req, err := http.NewRequestWithContext(t.Context(), "PROPFIND", nd.URL()+"/dav/", nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Depth", "0")
			req.SetBasicAuth("ana", phone.Password)
			res, err := simnet.Client(t).Do(req)
			if err != nil {
				t.Fatal(err)
			}
			if nodetest.Read(t, res.Body); res.StatusCode < 300 {
				who = append(who, "the phone")
			}
			if _, err := e2e.Browse(simnet.Client(t), strings.Replace(link.URL, old.URL(), nd.URL(), 1)); err == nil {
				who = append(who, "the link")
			}
			return who
		}
		if got := enters(old); len(got) != 3 {
			t.Fatalf("before the backup only %v get in, want length 3", got)
		}
		saved, _ := e2e.BackupOf(t, admin, true)
		data := filepath.Join(t.TempDir(), "again")
		done, err := node.Restore{From: bytes.NewReader(saved), Data: data}.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if done.Links != 1 {
			t.Errorf("it tells of %d links, want 1", done.Links)
		}
		again := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Data = data }).Node(0)
		if got, want := enters(again), []string{"the link"}; !slices.Equal(got, want) {
			t.Errorf("after the restore %v get in, want %q", got, want)
		}
		for what, use := range map[string]func(*httpapi.Client) error{
			"an invitation": func(c *httpapi.Client) error {
				_, err := c.SignupInvited(t.Context(), "mallory", "correct horse", token(invitation.URL))
				return err
			},
			"a link to reset a password": func(c *httpapi.Client) error {
				_, err := c.ResetPassword(t.Context(), token(reset.URL), "wrong donkey")
				return err
			},
		} {
			e2e.WantProblem(t, what+" after the restore", use(again.Client()), http.StatusNotFound, "")
			if err := use(old.Client()); err != nil {
				t.Errorf("%s in the old mesh: got %v, want it to work", what, err)
			}
		}
		again.User("ana")
	})
}
