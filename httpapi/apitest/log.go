package apitest

import (
	"context"
	"errors"
	"sync"
	"testing"

	"malla/cluster/state"
)

// Log is a log of one node: what is proposed is agreed, unless there is no leader.
type Log struct {
	*state.State
	mu         sync.Mutex
	index      uint64
	leaderless bool
}

// Propose implements [httpapi.Proposer].
func (l *Log) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leaderless {
		return state.Result{}, state.Errorf(state.NoLeader, "the mesh has no leader")
	}
	data, err := state.Encode(state.RequestOf(cmd), cmd)
	if err != nil {
		return state.Result{}, err
	}
	if len(data) > 256<<10 { // as in package cluster
		return state.Result{}, state.Errorf(state.Invalid, "the request is too large: %d bytes", len(data))
	}
	l.index++
	return l.Apply(l.index, data)
}

// ReadIndex confirms what is there: this node is all there is.
func (l *Log) ReadIndex(context.Context) (uint64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leaderless {
		return 0, state.Errorf(state.NoLeader, "the mesh has no leader")
	}
	return l.index, nil
}

// SetLeader gives the mesh a leader, or takes it away.
func (l *Log) SetLeader(on bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leaderless = !on
}

// Must commits commands, and fails the test if one is refused.
func (l *Log) Must(t testing.TB, cmds ...state.Command) {
	t.Helper()
	for _, cmd := range cmds {
		if _, err := l.Propose(t.Context(), cmd); err != nil {
			t.Fatalf("%T: %v", cmd, err)
		}
	}
}

// Follower is a mesh whose newest index is asked for.
type Follower struct {
	*Log
	Newest func() uint64
}

// ReadIndex implements [httpapi.Proposer].
func (l Follower) ReadIndex(ctx context.Context) (uint64, error) {
	index := l.Newest()
	return index, l.WaitIndex(ctx, index)
}

// Upgrade has the mesh agree on all that this version knows.
func (r *Rig) Upgrade() {
	r.T.Helper()
	for _, n := range []string{"n1", "n2"} {
		r.Log.Must(r.T, state.RegisterNode{ID: state.NodeID(n), Name: n, Level: state.Level, At: r.Clock.Now()})
	}
	r.Log.Must(r.T, state.RaiseLevel{To: state.Level})
}

// GoOffline makes the node one in offline mode that has no majority.
func (r *Rig) GoOffline() (back func()) {
	r.mayWait.Store(true)
	r.Log.SetLeader(false)
	r.Mesh.SetUnready(errors.New("no leader"))
	return func() {
		r.Log.SetLeader(true)
		r.Mesh.SetUnready(nil)
	}
}

// SkipTo makes the log continue after index, as if that many entries had been committed.
func (l *Log) SkipTo(index uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.index = index
}
