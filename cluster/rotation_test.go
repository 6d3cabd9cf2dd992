package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// secretOf is the secret in a node's data directory, for nodes that join.
func (n *node) secretOf() transport.Secret {
	n.t.Helper()
	s, err := transport.LoadSecretFile(filepath.Join(n.dir, transport.SecretFile))
	if err != nil {
		n.t.Fatal(err)
	}
	return s
}

// rotated waits until the rotation with that epoch is over on these nodes, and
// they hold one secret and the same.
func (m *mesh) rotated(epoch uint64, nodes ...*node) {
	m.t.Helper()
	poll.Until(m.t, "the old secret is worth nothing", func() error {
		var current string
		for _, n := range nodes {
			r := n.state.View().Rotation()
			if r.Epoch != epoch || r.Phase != state.SecretStable || r.Canceled != "" {
				return fmt.Errorf("%s sees epoch %d %q %s, prepared %d, switched %d", n.name, r.Epoch, r.Phase, r.Canceled, len(r.Prepared), len(r.Switched))
			}
			all := n.c.cfg.Secrets.Accepted()
			if len(all) != 1 {
				return fmt.Errorf("%s accepts %d secrets", n.name, len(all))
			}
			if name := all[0].Fingerprint(); current == "" {
				current = name
			} else if current != name {
				return fmt.Errorf("%s has another secret", n.name)
			}
			if current != r.Current {
				return fmt.Errorf("%s has another secret than the one agreed on", n.name)
			}
			if keys := n.c.gossip.keys.GetKeys(); len(keys) != 1 || string(keys[0]) != string(all[0].Derive("gossip", 32)) {
				return fmt.Errorf("%s gossips with %d keys", n.name, len(keys))
			}
		}
		return nil
	})
}

// rotate begins a rotation as soon as the node can.
func (n *node) rotate(keepSessions time.Duration, without ...state.NodeID) {
	n.t.Helper()
	poll.Until(n.t, "a rotation begins", func() error { return n.c.RotateSecret(n.t.Context(), without, keepSessions) })
}

func (n *node) phase(want state.SecretPhase) func() error {
	return func() error {
		if r := n.state.View().Rotation(); r.Phase != want {
			return fmt.Errorf("%s is at %q", n.name, r.Phase)
		}
		return nil
	}
}

// TestRotationUnderLoad: who writes and reads meanwhile notices nothing, and who
// has the old secret gets nothing afterwards.
func TestRotationUnderLoad(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		ctx, stop := context.WithCancel(t.Context())
		var load sync.WaitGroup
		for _, n := range nodes {
			load.Go(func() {
				for i := 0; ctx.Err() == nil; i++ {
					patient, cancel := context.WithTimeout(t.Context(), 30*time.Second)
					if _, err := n.c.Propose(patient, user(fmt.Sprintf("%s-%d", n.name, i))); err != nil {
						t.Errorf("a write through %s: %v", n.name, err)
					}
					if _, err := n.c.ReadIndex(patient); err != nil {
						t.Errorf("a read through %s: %v", n.name, err)
					}
					cancel()
					time.Sleep(20 * time.Millisecond) // requests take no simulated time
				}
			})
		}
		nodes[1].rotate(time.Hour)
		m.rotated(1, nodes...)
		stop()
		load.Wait()
		m.agree(nodes...)
		for _, n := range nodes {
			if keys := n.c.cfg.Secrets.TokenKeys(); len(keys) != 2 || string(keys[1]) != string(m.secret.TokenKey()) {
				t.Errorf("%s accepts %d keys of users' tokens", n.name, len(keys))
			}
			if n.secretOf() == m.secret {
				t.Errorf("the file %s of %s is the old secret", transport.SecretFile, n.name)
			}
		}
		{ // the old secret finds nobody
			late := m.add("late")
			late.join(nodes[0])
			m.start(late)
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			<-ctx.Done() // no event tells that nothing happens
			if got := len(late.c.Members()); got != 1 || late.c.Ready() == nil {
				t.Errorf("it sees %d members", got)
			}
			late.stop()
		}
		{ // a node that comes later has the secret and the sessions
			late := m.add("later")
			late.secret = nodes[2].secretOf()
			late.join(nodes[0])
			m.start(late)
			m.agree(append(slices.Clone(nodes), late)...)
			poll.Until(t, "it accepts tokens from before", func() error {
				if keys := late.c.cfg.Secrets.TokenKeys(); len(keys) != 2 || string(keys[1]) != string(m.secret.TokenKey()) {
					return fmt.Errorf("%d keys", len(keys))
				}
				return nil
			})
		}
		{ // no secret is in logs and snapshots
			for _, n := range nodes {
				n.stop()
				for _, s := range []transport.Secret{m.secret, n.secretOf()} {
					digits := s.Text()[strings.LastIndex(s.Text(), "-")+1:]
					err := filepath.WalkDir(filepath.Join(n.dir, "cluster"), func(path string, d os.DirEntry, err error) error {
						if err != nil || d.IsDir() {
							return err
						}
						data, err := os.ReadFile(path)
						if strings.Contains(string(data), digits) {
							t.Errorf("a secret stands in %s", path)
						}
						return err
					})
					if err != nil {
						t.Error(err)
					}
				}
			}
		}
	})
}

// TestRotationWhereNodesDie: in each phase the leader dies, and another node;
// both come back with the flag of their first start.
func TestRotationWhereNodesDie(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		// A node that the others wait for holds the phases open.
		hold := func(n *node) { n.c.rotation.mu.Lock() }
		release := func(n *node) { n.c.rotation.mu.Unlock() }
		for epoch, phase := range []state.SecretPhase{state.SecretPreparing, state.SecretSwitching} {
			leader := m.leader(nodes...)
			others := slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return n == leader })
			held, asked := others[0], others[1]
			hold(held)
			asked.rotate(time.Hour)
			if phase == state.SecretSwitching { // its own loop could switch before the test holds it again
				poll.Until(t, "the held node is prepared", func() error {
					if r := held.state.View().Rotation(); int(r.Epoch) == epoch+1 && slices.Contains(r.Prepared, held.id()) {
						return nil
					}
					return errors.Join(errors.New("not yet"), held.c.rotation.step(t.Context()))
				})
			}
			poll.Until(t, "the mesh is "+string(phase), held.phase(phase))
			leader.kill()
			m.start(leader)
			m.agree(nodes...) // each knows where the others are now
			asked.kill()
			m.start(asked)
			m.agree(nodes...)
			if held.state.View().Rotation().Phase == state.SecretStable {
				t.Errorf("the end came without %s", held.name)
			}
			release(held)
			held.kill()
			m.start(held)
			m.rotated(uint64(epoch+1), nodes...)
			m.agree(nodes...)
		}
		if s := nodes[0].secretOf(); s.MeshID() != m.secret.MeshID() {
			t.Errorf("the mesh is called %s, was %s", s.MeshID(), m.secret.MeshID())
		}
	})
}

// TestRotationWithANodeThatWasAway: it is refused before it, and after it needs the secret by
// hand.
func TestRotationWithANodeThatWasAway(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		away, here := nodes[2], nodes[:2]
		awayID := away.id()
		away.stop()
		poll.Until(t, "it is not there", func() error {
			if here[0].c.isAlive(awayID) {
				return errors.New("still alive")
			}
			return nil
		})
		poll.Until(t, "the rest is ready", here[0].c.Ready)
		err := here[0].c.RotateSecret(t.Context(), nil, time.Hour)
		if !errors.Is(err, state.ErrConflict) || !strings.Contains(err.Error(), away.name) {
			t.Fatalf("want a Conflict that names it, got %v", err)
		}
		here[0].rotate(time.Hour, awayID)
		m.rotated(1, here...)
		m.start(away)
		patient, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := here[0].c.Propose(patient, user("ana")); err != nil {
			t.Fatal(err)
		}
		if away.has("ana") {
			t.Error("a node with the old secret goes on")
		}
		poll.Until(t, "it says what to do", func() error {
			if err := away.c.Ready(); err == nil || !strings.Contains(err.Error(), "--secret-file") {
				return fmt.Errorf("it says %v", err)
			}
			return nil
		})
		away.stop()
		away.secret = here[0].secretOf()
		m.start(away)
		m.agree(nodes...)
		m.rotated(1, nodes...)
	})
}

// TestRotationWithANodeThatReturnsInTime: it is given the new secret as long as the old one is
// accepted, though it was not waited for.
func TestRotationWithANodeThatReturnsInTime(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		away := nodes[2]
		awayID := away.id()
		away.kill()
		poll.Until(t, "it is known to be away", func() error {
			if nodes[0].c.isAlive(awayID) {
				return errors.New("still alive")
			}
			return nil
		})
		nodes[1].c.rotation.mu.Lock() // it holds the rotation up
		nodes[0].rotate(time.Hour, awayID)
		m.start(away)
		poll.Until(t, "the new secret is handed to it", func() error {
			if r := away.state.View().Rotation(); !slices.Contains(r.Prepared, awayID) {
				return fmt.Errorf("prepared: %v", r.Prepared)
			}
			return nil
		})
		nodes[1].c.rotation.mu.Unlock()
		m.rotated(1, nodes...)
		m.agree(nodes...)
	})
}

// TestRotationLocksOutARemovedNode: it has the old secret, the id of a member, and the
// will to get the new one.
func TestRotationLocksOutARemovedNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		leader := m.leader(nodes...)
		stay := slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return n == leader })
		removed := stay[1]
		removed.mayExit()
		stay = []*node{leader, stay[0]}
		if err := stay[1].c.Remove(t.Context(), removed.id()); err != nil {
			t.Fatal(err)
		}
		stay[1].c.rotation.mu.Lock() // the next secret is there to be asked for
		stay[0].rotate(0)
		next := stay[0].state.View().Rotation().Next
		if h, err := stay[1].c.rotation.requestSecrets(t.Context(), stay[0].id(), next); h.Secret == "" {
			t.Errorf("a member: got no secret and %v, want the next secret", err)
		}
		if h, err := removed.c.rotation.requestSecrets(t.Context(), stay[0].id(), next); err == nil || !strings.Contains(err.Error(), "status 403") {
			t.Errorf("the removed node: got %d characters and %v, want status 403", len(h.Secret), err)
		}
		m.wantNoImposter(t, stay[1], stay[0], pathSecret)
		stay[1].c.rotation.mu.Unlock()
		m.rotated(1, stay...)
		if keys := stay[0].c.cfg.Secrets.TokenKeys(); len(keys) != 1 {
			t.Errorf("%d keys of users' tokens are accepted where all sessions were ended, want 1", len(keys))
		}
		poll.Until(t, "its gossip is heard by nobody", func() error {
			for _, n := range stay {
				if n.c.isAlive(removed.id()) {
					return fmt.Errorf("%s hears it", n.name)
				}
			}
			return nil
		})
		if status, err := ask(t, removed.link, stay[0].id(), pathJoin); err == nil && status != http.StatusForbidden {
			t.Errorf("it was answered with status %d", status)
		}
		if r := stay[0].state.View().Rotation(); len(r.KnownTo) > 0 {
			t.Errorf("the secret in use is known to %v, want none", r.KnownTo)
		}
	})
}

// TestRotationKeepsASecretUntilTheStateIsCurrent: the node has not seen yet that the others agreed
// on the secret that it drew.
func TestRotationKeepsASecretUntilTheStateIsCurrent(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		n := m.up(1)[0]
		r := n.c.rotation
		r.mu.Lock()
		old := n.state.View().Rotation()
		if err := r.begin(t.Context(), nil, time.Hour); err != nil {
			t.Fatal(err)
		}
		if err := r.syncSecrets(t.Context(), old); err != nil {
			t.Error(err)
		}
		if _, ok := n.c.cfg.Secrets.Find(n.state.View().Rotation().Next); !ok {
			t.Error("nobody has the next secret")
		}
		r.mu.Unlock()
		m.rotated(1, n)
	})
}

// TestRotationToASecretThatNoNodeHas: it came into force after the node that drew it had given it up.
func TestRotationToASecretThatNoNodeHas(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		nodes := m.up(3)
		_, err := nodes[0].c.Propose(t.Context(), state.BeginRotation{
			Current: m.secret.Fingerprint(), Next: m.secret.Successor().Fingerprint(), By: nodes[1].id(), KeepSessions: time.Hour, At: time.Now().UTC(),
		})
		if err != nil {
			t.Fatal(err)
		}
		m.rotated(2, nodes...)
	})
}

// TestSessionsFromBeforeANodeCame: it asked for their keys before any other node kept them.
func TestSessionsFromBeforeANodeCame(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		first := m.up(1)[0]
		first.rotate(time.Hour)
		m.rotated(1, first)
		secrets := first.c.cfg.Secrets
		kept := secrets.RetainedTokenKeys()
		if err := secrets.DiscardPrevious(nil); err != nil {
			t.Fatal(err)
		}
		late := m.add("late")
		late.secret = first.secretOf()
		late.join(first)
		m.start(late)
		poll.Until(t, "no node has them", func() error {
			if !late.logged("no node has the keys for sessions") {
				return errors.New("it does not say so")
			}
			return nil
		})
		if err := secrets.AddTokenKeys(kept); err != nil {
			t.Fatal(err)
		}
		poll.Until(t, "it accepts them", func() error {
			if n := len(late.c.cfg.Secrets.TokenKeys()); n != 2 {
				return fmt.Errorf("it accepts %d keys", n)
			}
			return nil
		})
	})
}
