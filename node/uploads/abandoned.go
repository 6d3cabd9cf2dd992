package uploads

import (
	"context"
	"errors"
	"sync"

	"malla/blobs/upload"
	"malla/cluster/state"
)

// requests tracks the reservations of the requests that are running on this node.
type requests struct {
	mu      sync.Mutex                 // guards the field below
	running map[string]context.Context // upload id -> the last request that reserved for it
}

// add tracks an upload until ctx ends.
func (r *requests) add(ctx context.Context, id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running[id] == ctx {
		return
	}
	if r.running == nil {
		r.running = map[string]context.Context{}
	}
	r.running[id] = ctx
	context.AfterFunc(ctx, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.running[id] == ctx {
			delete(r.running, id)
		}
	})
}

func (r *requests) has(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.running[id] != nil && r.running[id].Err() == nil
}

// releaseAbandoned ends the reservations that no client can resume, and reports whether there were
// any: those of this node whose request is over, and those of other nodes for which gone is true.
// If gone is wrong, no data is lost and no limit is exceeded, because the import checks the quota again.
func (m *Manager) releaseAbandoned(ctx context.Context, view *state.View, gone func(*state.Upload) bool) bool {
	var ids []string
	for u := range view.Uploads() {
		if u.Resumable == nil && u.Node != "" && (u.Node == m.self && !m.receives(u.ID) || u.Node != m.self && gone(u)) {
			ids = append(ids, u.ID)
		}
	}
	m.Release(ctx, ids...)
	return len(ids) > 0
}

// makeRoom releases abandoned reservations after an upload was refused, and reports whether it is worth
// trying again. before is the state before the refusal: another request may have released them since.
func (m *Manager) makeRoom(ctx context.Context, before *state.View, owner state.UserID) bool {
	gone := m.onSilentNode(ctx, owner)
	caughtUp, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_, err := m.cfg.Proposer.ReadIndex(caughtUp)
	return err == nil && (m.releaseAbandoned(ctx, m.cfg.State.View(), gone) || m.releaseAbandoned(ctx, before, gone))
}

// receives reports whether this node has a request or a journal for an upload.
func (m *Manager) receives(id string) bool {
	if m.requests.has(id) {
		return true
	}
	local, err := m.cfg.Store.Get(id)
	if err != nil {
		return !errors.Is(err, upload.ErrNotFound)
	}
	return !local.Created.IsZero() // it is resumable, and gets its record soon
}

// onDeadNode reports whether this node leads, and the upload's node is dead or was removed.
func (m *Manager) onDeadNode(u *state.Upload) bool {
	return m.cfg.Leads() && !m.cfg.Store.Alive(string(u.Node))
}

// onSilentNode returns a function that reports whether an upload is the owner's, and its node does not
// answer. A client retries sooner than the mesh declares a node dead.
func (m *Manager) onSilentNode(ctx context.Context, owner state.UserID) func(*state.Upload) bool {
	silent := map[state.NodeID]bool{}
	return func(u *state.Upload) bool {
		if u.Owner != owner {
			return false
		}
		if _, asked := silent[u.Node]; !asked {
			silent[u.Node] = !m.cfg.Store.Answers(context.WithoutCancel(ctx), string(u.Node), u.ID)
		}
		return silent[u.Node]
	}
}
