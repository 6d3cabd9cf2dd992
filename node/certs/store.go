package certs

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"strings"
	"sync"
	"time"

	"github.com/caddyserver/certmagic"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// A Mesh gives access to the replicated state and the liveness of nodes.
type Mesh interface {
	View() *state.View
	// Propose commits a command, as cluster.Cluster does.
	Propose(ctx context.Context, cmd state.Command) (state.Result, error)
	// ReadIndex returns once the view includes every change that any node acknowledged before the
	// call.
	ReadIndex(ctx context.Context) (uint64, error)
	// Alive reports whether a node is believed to be up.
	Alive(id state.NodeID) bool
}

// store keeps certificates and certmagic's locks in the replicated state. Writes wait for the mesh
// as long as necessary, so that an issued certificate is not lost.
type store struct {
	mesh  Mesh
	self  state.NodeID
	runID string          // prefix of CertLock.By for every lock that this process takes
	ctx   context.Context // done when the node stops

	mu        sync.Mutex        // guards the field below
	heldLocks map[string]string // locks held by this node: name -> CertLock.By
}

var _ certmagic.Storage = (*store)(nil)

func newStore(ctx context.Context, mesh Mesh, self state.NodeID) *store {
	return &store{mesh: mesh, self: self, runID: rand.Text(), ctx: ctx, heldLocks: map[string]string{}}
}

// propose retries until cmd is committed, is permanently rejected, or ctx is done. It returns once
// the view includes the command, because a caller that has just got a lock checks the view for
// earlier results and orders what is missing.
func (s *store) propose(ctx context.Context, cmd state.Command) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	for {
		result, err := s.mesh.Propose(ctx, cmd)
		if err == nil {
			return s.await(ctx, result.Index)
		}
		if !errors.Is(err, state.ErrNoLeader) && !errors.Is(err, state.ErrBusy) {
			return err
		}
		if !retry.Sleep(ctx, time.Second) {
			return err
		}
	}
}

// await returns once the view has reached index.
func (s *store) await(ctx context.Context, index uint64) error {
	for view := s.mesh.View(); view.Index() < index; view = s.mesh.View() {
		select {
		case <-view.Changed():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// Store implements [certmagic.Storage].
func (s *store) Store(ctx context.Context, name string, data []byte) error {
	return s.propose(ctx, state.KeepCertFile{CertFile: state.CertFile{Name: name, Data: data, At: time.Now().UTC()}})
}

// Load implements [certmagic.Storage].
func (s *store) Load(ctx context.Context, name string) ([]byte, error) {
	view := s.mesh.View()
	f, there := view.CertFile(name)
	if !there && strings.Contains(name, "/challenge_tokens/") && len(view.CertLocks()) > 0 {
		// The CA's challenge may arrive just before the token is replicated to this node.
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		s.mesh.ReadIndex(ctx)
		f, there = s.mesh.View().CertFile(name)
	}
	if !there {
		return nil, fs.ErrNotExist
	}
	return f.Data, nil
}

// Delete implements [certmagic.Storage].
func (s *store) Delete(ctx context.Context, name string) error {
	if !s.Exists(ctx, name) {
		return nil
	}
	return s.propose(ctx, state.DropCertFiles{Name: name})
}

// Exists implements [certmagic.Storage].
func (s *store) Exists(ctx context.Context, name string) bool {
	_, err := s.Stat(ctx, name)
	return err == nil
}

// List implements [certmagic.Storage].
func (s *store) List(_ context.Context, folder string, recursive bool) ([]string, error) {
	var names []string
	for _, f := range s.mesh.View().CertFiles(folder) {
		name := f.Name
		if rest := strings.TrimPrefix(strings.TrimPrefix(name, folder), "/"); !recursive {
			first, _, _ := strings.Cut(rest, "/")
			name = strings.TrimSuffix(name, rest) + first
		}
		if len(names) == 0 || names[len(names)-1] != name {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil, fs.ErrNotExist
	}
	return names, nil
}

// Stat implements [certmagic.Storage].
func (s *store) Stat(_ context.Context, name string) (certmagic.KeyInfo, error) {
	view := s.mesh.View()
	if f, there := view.CertFile(name); there {
		return certmagic.KeyInfo{Key: name, Modified: f.At, Size: int64(len(f.Data)), IsTerminal: true}, nil
	}
	if len(view.CertFiles(name)) > 0 {
		return certmagic.KeyInfo{Key: name}, nil
	}
	return certmagic.KeyInfo{}, fs.ErrNotExist
}

// Lock implements [certmagic.Locker]. It takes over locks from nodes that are down.
func (s *store) Lock(ctx context.Context, name string) error {
	take := state.TakeCertLock{CertLock: state.CertLock{Name: name, Node: s.self, By: s.runID + rand.Text()}}
	for {
		err := s.propose(ctx, take)
		if err == nil {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.heldLocks[name] = take.By
			return nil
		}
		if !errors.Is(err, state.ErrConflict) {
			return err
		}
		if take.From, err = s.waitForLock(ctx, name); err != nil {
			return err
		}
	}
}

// lockTakeoverAfter is how long a node must be down before others take its locks. A node that has just
// started has not seen all others yet.
const lockTakeoverAfter = 5 * time.Second

// waitForLock waits until the lock is free or its holder is down. In the second case it returns the
// holder's CertLock.By.
func (s *store) waitForLock(ctx context.Context, name string) (gone string, err error) {
	seen := time.Now()
	for {
		view := s.mesh.View()
		lock, taken := view.CertLock(name)
		switch {
		case !taken:
			return "", nil
		case s.mesh.Alive(lock.Node):
			seen = time.Now()
		case time.Since(seen) > lockTakeoverAfter:
			return lock.By, nil
		}
		select {
		case <-view.Changed():
		case <-time.After(time.Second):
		case <-ctx.Done():
			return "", ctx.Err()
		case <-s.ctx.Done():
			return "", s.ctx.Err()
		}
	}
}

// Unlock implements [certmagic.Locker].
func (s *store) Unlock(ctx context.Context, name string) error {
	s.mu.Lock()
	by := s.heldLocks[name]
	delete(s.heldLocks, name)
	s.mu.Unlock()
	return s.propose(ctx, state.LeaveCertLock{Name: name, By: by})
}

// releaseStaleLocks releases the locks that this node held in an earlier run, until ctx is done. Other nodes
// would wait for them forever, since the node is alive. It checks every view, because the first
// ones may be too old to show such a lock.
func (s *store) releaseStaleLocks(ctx context.Context) error {
	for {
		view := s.mesh.View()
		for _, lock := range view.CertLocks() {
			if lock.Node == s.self && !strings.HasPrefix(lock.By, s.runID) {
				s.propose(ctx, state.LeaveCertLock{Name: lock.Name, By: lock.By}) // fails only if the node is stopping
			}
		}
		select {
		case <-view.Changed():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
