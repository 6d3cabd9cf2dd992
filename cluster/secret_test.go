package cluster

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// ask sends a request over a link and returns its status.
func ask(t *testing.T, l *transport.Link, id state.NodeID, path string) (int, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	req, err := http.NewRequest(http.MethodPost, path, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := l.Do(ctx, string(id), req)
	if err != nil {
		return 0, err
	}
	resp.Body.Close()
	return resp.StatusCode, nil
}

// wantNoImposter asks a node in the name of a member, with the mesh's first secret. It must answer only if the caller has that member's key.
func (m *mesh) wantNoImposter(t *testing.T, of, at *node, path string) {
	t.Helper()
	askWith := func(key ed25519.PrivateKey) (int, error) {
		l, err := transport.Listen(transport.Config{
			Secret: m.secret, NodeID: string(of.id()), Key: key, Listen: "127.0.0.1:0", Sockets: m.net.sockets("stranger"),
		})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		l.SetResolver(func(string) (string, bool) { return at.link.Addr().String(), true })
		return ask(t, l, at.id(), path)
	}
	if status, err := askWith(nil); err == nil {
		t.Errorf("%s with another key: got status %d, want no answer", path, status)
	}

	key, err := transport.LoadOrCreateKey(filepath.Join(of.dir, "node-key"))
	if err != nil {
		t.Fatal(err)
	}
	if status, err := askWith(key); status != http.StatusOK {
		t.Errorf("%s with the member's key: got status %d, %v, want 200", path, status, err)
	}
}

// TestSecretIsNotSentToARemovedNode: it has the secret still, and runs on.
func TestSecretIsNotSentToARemovedNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		leader := m.leader(nodes...)
		var removed, stays *node
		for _, n := range nodes {
			switch {
			case n == leader:
			case removed == nil:
				removed = n
			default:
				stays = n
			}
		}
		paths := []string{pathPropose, pathIndex, pathRemove}
		for _, n := range []*node{leader, stays} {
			for _, path := range paths {
				if status, err := ask(t, removed.link, n.id(), path); status != http.StatusOK {
					t.Errorf("%s at %s before the removal: got status %d, %v, want 200", path, n.name, status, err)
				}
			}
		}
		removedID := removed.id()
		removed.mayExit()
		if err := stays.c.Remove(t.Context(), removedID); err != nil {
			t.Fatal(err)
		}
		for _, n := range []*node{leader, stays} {
			poll.Until(t, "the removed node is refused", func() error {
				for _, path := range paths {
					if status, err := ask(t, removed.link, n.id(), path); status != http.StatusForbidden {
						return fmt.Errorf("%s at %s: got status %d, %v, want 403", path, n.name, status, err)
					}
				}
				return nil
			})
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if _, err := removed.c.Propose(ctx, user("ben")); err == nil {
			t.Error("a removed node wrote into the log")
		}
		patient, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		if _, err := stays.c.Propose(patient, user("ana")); err != nil {
			t.Errorf("the mesh goes on: %v", err)
		}
		if _, ok := stays.state.View().Node(removedID); ok {
			t.Error("the removed node has entered itself again")
		}

		// It calls itself by the id of a member.
		removed.kill()
		m.wantNoImposter(t, stays, leader, pathPropose)
		m.wantNoImposter(t, stays, leader, pathJoin)
	})
}

// TestAnotherKeyIsRefused: a node has lost the file with its key.
func TestAnotherKeyIsRefused(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(2)
		id := nodes[1].id()
		_, err := nodes[0].c.Propose(t.Context(), state.RegisterNode{ID: id, Name: "n1", Version: "test", Key: []byte("another")})
		if !errors.Is(err, state.ErrConflict) {
			t.Errorf("want Conflict, got %v", err)
		}
	})
}
