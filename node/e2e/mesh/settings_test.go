package mesh_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// TestSettingsApplyOnAllNodes changes settings at one node of three and asks the others,
// one of which was started with other flags.
func TestSettingsApplyOnAllNodes(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(i int, cfg *node.Config) {
			if i == 2 {
				cfg.Signup, cfg.Copies = node.SignupClosed, 2
			}
		})
		var greeting strings.Builder
		if m.Node(0).Greet(t.Context(), &greeting); !strings.Contains(greeting.String(), "sign up:     anyone who reaches this address") {
			t.Errorf("a new mesh does not say who may sign up: %s", &greeting)
		}
		admin := m.Node(0).Admin()
		m.Node(0).Set(admin, map[string]any{"voters": 3})
		{ // a flag counts for nothing, and is named
			s, err := admin.Settings(t.Context())
			if err != nil || !s.Agreed || s.Signup != "open" || s.Copies != 3 || s.CutOff != 60 || s.Offline {
				t.Fatalf("the mesh began with %+v, %v", s, err)
			}
			want := []httpapi.Overruled{{Node: "node3", Setting: "signup", Flag: "--signup", Value: "closed", Holds: "open"}, {Node: "node3", Setting: "copies", Flag: "--copies", Value: "2", Holds: "3"}}
			if fmt.Sprint(s.Overruled) != fmt.Sprint(want) {
				t.Errorf("overruled are %+v", s.Overruled)
			}
			m.Node(2).User("ana")
		}
		endsEverywhere(t, m, admin) // what ends somebody's access ends it everywhere
		{                           // a change counts everywhere
			m.Node(0).Set(admin, map[string]any{"signup": "closed", "public_url": "https://media.example.org"})
			for _, nd := range m.Others(0) {
				nodetest.Eventually(t, nd.Name()+" hears of it", func() error {
					if v, err := nd.Client().Version(t.Context()); err != nil || v.SignupOpen || nd.PageURL() != "https://media.example.org" {
						return fmt.Errorf("%+v, %v, address %s", v, err, nd.PageURL())
					}
					return nil
				})
			}
		}
		uploadsAgainstALimit(t, m, admin) // nobody gets more than their limit
		{                                 // a node that is cut off opens nothing
			m.Node(0).Set(admin, map[string]any{"cut_off": 10})
			last := m.Node(2).User("root")
			m.Node(0).Kill()
			m.Node(1).Kill()
			if _, err := last.Me(t.Context()); err != nil {
				t.Fatalf("at once: %v", err)
			}
			nodetest.Eventually(t, "it refuses", func() error {
				_, err := last.Me(t.Context())
				var refused *httpapi.Problem
				if !errors.As(err, &refused) || refused.Status != 503 || !strings.Contains(refused.Detail, "disconnected from the mesh for 1") {
					return fmt.Errorf("it says %v", err)
				}
				return nil
			})
		}
	})
}

// endsEverywhere ends a token, a session and an account at the first node, and asks the
// others.
func endsEverywhere(t *testing.T, m *nodetest.Mesh, admin *httpapi.Client) {
	t.Helper()
	eve := m.Node(0).User("eve")
	made, err := eve.AddToken(t.Context(), httpapi.NewScriptToken{Name: "cron", Scopes: []string{"read"}})
	if err != nil {
		t.Fatal(err)
	}
	at := func(nd *nodetest.Node, token string) error {
		c := nd.Client()
		c.Token = token
		_, err := c.Me(t.Context())
		return err
	}
	session := eve.Token
	for _, row := range []struct {
		what, token string
		end         func() error
	}{
		{"the token", made.Token, func() error { return eve.RemoveToken(t.Context(), "cron") }},
		{"the session", session, func() error { _, err := eve.EndOtherSessions(t.Context()); return err }},
		{"the account", "", func() error {
			locked := true
			_, err := admin.ChangeUser(t.Context(), "eve", httpapi.AccountChange{Locked: &locked})
			return err
		}},
	} {
		if row.token == "" {
			row.token = eve.Token
		}
		for _, nd := range m.Others(0) {
			nodetest.Eventually(t, nd.Name()+" knows "+row.what, func() error { return at(nd, row.token) })
		}
		if err := row.end(); err != nil {
			t.Fatalf("end %s: %v", row.what, err)
		}
		for _, nd := range m.Others(0) {
			nodetest.Eventually(t, row.what+" has ended at "+nd.Name(), func() error {
				if at(nd, row.token) == nil {
					return errors.New("it goes on")
				}
				return nil
			})
		}
	}
}

// uploadsAgainstALimit has a user send twenty files through all nodes at once, some of
// them in pieces, where five have room.
func uploadsAgainstALimit(t *testing.T, m *nodetest.Mesh, admin *httpapi.Client) {
	song := e2e.Generated(t, "song.mp3")
	size := int64(len(song) + 1)
	if _, err := admin.ChangeUser(t.Context(), "ana", httpapi.AccountChange{Limits: fmt.Appendf(nil, `{"bytes":%d}`, 5*size+size/2)}); err != nil {
		t.Fatal(err)
	}
	clients := []*httpapi.Client{m.Node(0).User("ana"), m.Node(1).User("ana"), m.Node(2).User("ana")}
	var sent sync.WaitGroup
	var taken atomic.Int32
	for i := range 20 {
		sent.Go(func() {
			c, name, data := clients[i%3], fmt.Sprintf("%d.mp3", i), append(bytes.Clone(song), byte(i))
			var err error
			if i%2 == 0 {
				_, err = c.Upload(t.Context(), name, bytes.NewReader(data), size, nil)
			} else {
				_, err = c.UploadFile(t.Context(), httpapi.File{Name: name, Body: bytes.NewReader(data), Size: size})
			}
			var refused *httpapi.Problem
			if err == nil {
				taken.Add(1)
			} else if !errors.As(err, &refused) || refused.Status != http.StatusInsufficientStorage {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
	sent.Wait()
	u, err := clients[0].Usage(t.Context())
	if taken.Load() != 5 || err != nil || u.Bytes.Used != 5*size || *u.Bytes.Left != size/2 || u.Uploads.Used != 0 {
		t.Errorf("%d were taken in; there is %+v, %v", taken.Load(), u, err)
	}
	list, err := clients[0].Media(t.Context(), httpapi.MediaQuery{})
	if err != nil || len(list.Items) == 0 {
		t.Fatalf("the library has %+v, %v, want some Items", list, err)
	}
	if _, err := clients[0].Delete(t.Context(), list.Items[0].ID); err != nil {
		t.Fatal(err)
	}
	if u, err := clients[0].Usage(t.Context()); err != nil || u.Bytes.Used != 5*size || u.Trash != size {
		t.Errorf("with a file in the trash there is %+v, %v, want Bytes.Used %v and Trash %v", u, err, 5*size, size)
	}
	if gone, err := admin.FreeTrash(t.Context(), "ana"); err != nil || gone.Deleted != 1 {
		t.Errorf("freed %+v, %v, want Deleted 1", gone, err)
	}
	if who, err := admin.Users(t.Context(), "ana", ""); err != nil || len(who) != 1 || who[0].Usage.Bytes.Used != 4*size {
		t.Errorf("an administrator sees %+v, %v, want length 1 and who[0].Usage.Bytes.Used %v", who, err, 4*size)
	}
}
