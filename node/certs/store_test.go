package certs

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caddyserver/certmagic"

	"malla/cluster/state"
	"malla/node/certs/certstest"
)

// agreement is a mesh that agrees at once.
type agreement struct {
	*state.State
	mu   sync.Mutex // for one proposal at a time
	log  [][]byte
	gone atomic.Value
}

func newAgreement(t *testing.T) *agreement {
	t.Helper()
	a := &agreement{State: state.New()}
	a.gone.Store(state.NodeID(""))
	for _, cmd := range []state.Command{
		state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level}, state.RegisterNode{ID: "n2", Name: "n2", Level: state.Level}, state.RaiseLevel{To: state.Level},
	} {
		if _, err := a.Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
	return a
}

func (a *agreement) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	entry, err := state.Encode("", cmd)
	if err != nil {
		return state.Result{}, err
	}
	a.log = append(a.log, entry)
	return a.Apply(uint64(len(a.log)), entry)
}

func (a *agreement) ReadIndex(context.Context) (uint64, error) { return a.Index(), nil }

func (a *agreement) Alive(id state.NodeID) bool { return id != a.gone.Load() }

func (a *agreement) storeOf(t *testing.T, node state.NodeID) *store {
	return newStore(t.Context(), a, node)
}

func TestLocksOfADeadNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := newAgreement(t)
		one, two := mesh.storeOf(t, "n1"), mesh.storeOf(t, "n2")
		if err := one.Lock(t.Context(), "a.test"); err != nil {
			t.Fatal(err)
		}
		taken := make(chan error, 1)
		go func() { taken <- two.Lock(t.Context(), "a.test") }()
		time.Sleep(time.Hour) // of the bubble
		select {
		case err := <-taken:
			t.Fatalf("two nodes have one lock: %v", err)
		default:
		}
		mesh.gone.Store(state.NodeID("n1"))
		if err := <-taken; err != nil {
			t.Fatal(err)
		}
		if err := one.Unlock(t.Context(), "a.test"); err != nil {
			t.Error(err)
		}
		if l, there := mesh.View().CertLock("a.test"); !there || l.Node != "n2" {
			t.Errorf("who was taken for dead gave back %+v, want Node \"n2\"", l)
		}
	})
}

// A late mesh is what a node sees whose state lacks what the others agreed on.
type late struct {
	*agreement
	own *state.State
}

func (l *late) View() *state.View { return l.own.View() }

// catchUp applies what the state lacks.
func (l *late) catchUp(t *testing.T) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := l.own.Index(); i < uint64(len(l.log)); i++ {
		if _, err := l.own.ApplyAll(i+1, l.log[i]); err != nil {
			t.Fatal(err)
		}
	}
}

// TestLocksOfTheProcessBefore are given back by a node that was killed and starts again,
// though its state does not show them at first.
func TestLocksOfTheProcessBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := &late{newAgreement(t), state.New()}
		before, other := mesh.storeOf(t, "n1"), mesh.storeOf(t, "n2")
		if err := before.Lock(t.Context(), "a.test"); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithTimeout(t.Context(), time.Hour)
		defer stop()
		again, done := newStore(ctx, mesh, "n1"), make(chan error, 1)
		go func() { done <- again.releaseStaleLocks(ctx) }()
		synctest.Wait()
		mesh.catchUp(t)
		if err := other.Lock(ctx, "a.test"); err != nil {
			t.Errorf("another node waits for a lock that nobody has: %v", err)
		}
		go func() {
			synctest.Wait()
			mesh.catchUp(t)
		}()
		if err := again.Lock(ctx, "b.test"); err != nil {
			t.Error(err)
		}
		synctest.Wait()
		if _, there := mesh.agreement.View().CertLock("b.test"); !there {
			t.Error("it gives back what it has just taken")
		}
		stop()
		<-done
	})
}

// TestStoreLockShowsChangesOfOthers: a node that gets one looks whether there is a certificate
// by now, and its state may lag.
func TestStoreLockShowsChangesOfOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := &late{newAgreement(t), state.New()}
		if err := mesh.storeOf(t, "n2").Store(t.Context(), "ca/a.test/a.crt", nil); err != nil {
			t.Fatal(err)
		}
		s := newStore(t.Context(), mesh, "n1")
		go func() {
			synctest.Wait()
			mesh.catchUp(t)
		}()
		if err := s.Lock(t.Context(), "a.test"); err != nil {
			t.Fatal(err)
		}
		if !s.Exists(t.Context(), "ca/a.test/a.crt") {
			t.Error("it would ask for what is there")
		}
	})
}

func TestFilesOfTheStore(t *testing.T) {
	s := newAgreement(t).storeOf(t, "n1")
	for _, name := range []string{"ca/a.test/a.crt", "ca/a.test/a.key", "ca/b.test/b.crt"} {
		if err := s.Store(t.Context(), name, []byte(name)); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		folder    string
		recursive bool
		want      []string
	}{
		{"ca", false, []string{"ca/a.test", "ca/b.test"}},
		{"ca/a.test", false, []string{"ca/a.test/a.crt", "ca/a.test/a.key"}},
		{"", true, []string{"ca/a.test/a.crt", "ca/a.test/a.key", "ca/b.test/b.crt"}},
	} {
		if got, err := s.List(t.Context(), c.folder, c.recursive); !slices.Equal(got, c.want) {
			t.Errorf("%q has %v, %v, want %q", c.folder, got, err, c.want)
		}
	}
	if data, err := s.Load(t.Context(), "ca/a.test/a.key"); string(data) != "ca/a.test/a.key" {
		t.Errorf("a file has %q, %v, want data \"ca/a.test/a.key\"", data, err)
	}
	if info, err := s.Stat(t.Context(), "ca/a.test"); err != nil || info.IsTerminal {
		t.Errorf("a folder is %+v, %v, want IsTerminal false", info, err)
	}
	if err := s.Delete(t.Context(), "ca/a.test"); err != nil || s.Exists(t.Context(), "ca/a.test/a.key") {
		t.Error("a folder was not deleted", err)
	}
	if _, err := s.Load(t.Context(), "ca/a.test/a.key"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("what is gone: %v, want %v", err, fs.ErrNotExist)
	}
}

// A disagreement is a mesh without a leader.
type disagreement struct {
	*agreement
	asked chan struct{} // whether the state is new
}

func (d disagreement) ReadIndex(ctx context.Context) (uint64, error) {
	select {
	case d.asked <- struct{}{}:
	case <-ctx.Done():
	}
	return 0, state.Errorf(state.NoLeader, "no leader")
}

// TestWhileTheMeshDoesNotAgree a node answers with the certificate that its state has,
// and asks nobody for the one that it lacks.
func TestWhileTheMeshDoesNotAgree(t *testing.T) {
	mesh := disagreement{newAgreement(t), make(chan struct{})}
	a := NewACME(ACMEConfig{Domains: []string{"a.test", "b.test"}, CA: "https://127.0.0.1:1/directory", Self: "n1", Mesh: mesh, Logger: slog.New(slog.DiscardHandler)})
	defer a.Close()
	pair, issuer := certstest.New(t, "a.test"), a.issuer.IssuerKey()
	for name, data := range map[string][]byte{
		certmagic.StorageKeys.SiteCert(issuer, "a.test"):       pair.Cert,
		certmagic.StorageKeys.SitePrivateKey(issuer, "a.test"): pair.Key,
		certmagic.StorageKeys.SiteMeta(issuer, "a.test"):       []byte("{}"),
	} {
		if err := a.store.Store(t.Context(), name, data); err != nil {
			t.Fatal(err)
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	done, locked := make(chan error, 1), mesh.View()
	go func() { done <- a.Run(ctx) }()
	for range 2 {
		select {
		case <-mesh.asked:
		case <-locked.Changed():
			t.Fatalf("it asks for a certificate: %+v", mesh.View().CertLocks())
		}
	}
	if a.First() == nil {
		t.Error("it has no certificate to answer with")
	}
	stop()
	<-done
}
