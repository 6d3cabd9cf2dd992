package apitest

import (
	"context"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// Mesh is the picture of a mesh.
type Mesh struct {
	mu    sync.Mutex
	nodes []api.NodeStatus
	ready error
	begun error
	late  int // questions until it has begun; 0: it is as begun says

	Forgotten    []string
	Without      []state.NodeID // of the last rotation asked for
	KeepSessions time.Duration
}

// Set replaces the nodes. The first one serves the API.
func (m *Mesh) Set(nodes ...api.NodeStatus) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.nodes = nodes
}

// SetUnready sets the error that Ready returns.
func (m *Mesh) SetUnready(why error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ready = why
}

// Self implements [httpapi.Mesh].
func (m *Mesh) Self() api.NodeStatus { return m.Nodes()[0] }

// Nodes implements [httpapi.Mesh].
func (m *Mesh) Nodes() []api.NodeStatus {
	m.mu.Lock()
	defer m.mu.Unlock()
	return append([]api.NodeStatus(nil), m.nodes...)
}

// CanDrain implements [httpapi.Mesh].
func (m *Mesh) CanDrain(id string) error {
	if id == "n2" {
		return state.Errorf(state.Conflict, "it does not answer")
	}
	return nil
}

// CanForget implements [httpapi.Mesh].
func (m *Mesh) CanForget(_ context.Context, id string) error { return m.CanDrain(id) }

// Forget implements [httpapi.Mesh].
func (m *Mesh) Forget(_ context.Context, id string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Forgotten = append(m.Forgotten, id)
	return nil
}

// Uncopied is the Uncopied of [httpapi.Config].
func (m *Mesh) Uncopied(context.Context, state.SourceID) (api.Uncopied, error) {
	return api.Uncopied{Copying: 3, CopyingBytes: 7_000_000_000}, nil
}

// Strength implements [httpapi.Mesh].
func (m *Mesh) Strength() api.Strength {
	return api.Strength{Nodes: 2, Voters: 2, Alive: 2, Text: "survives the loss of no node"}
}

// RotateSecret implements [httpapi.Mesh].
func (m *Mesh) RotateSecret(_ context.Context, without []state.NodeID, keepSessions time.Duration) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Without, m.KeepSessions = without, keepSessions
	return nil
}

// Begun implements [httpapi.Mesh].
func (m *Mesh) Begun() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.late > 0 {
		if m.late--; m.late == 0 {
			m.begun = nil
		}
	}
	return m.begun
}

// Ready implements [httpapi.Mesh].
func (m *Mesh) Ready() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ready
}

// SetStarting makes Begun return why, until it has been asked that many times. With 0 times, it keeps doing so.
func (m *Mesh) SetStarting(why error, times int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.begun, m.late = why, times
}
