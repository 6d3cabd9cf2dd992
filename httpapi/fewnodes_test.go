package httpapi

import (
	"context"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// fewNodes is the picture of a mesh.
type fewNodes struct {
	mu    sync.Mutex
	nodes []api.NodeStatus
	ready error
	begun error
	late  int // questions until it has begun; 0: it is as begun says

	forgotten    []string
	without      []state.NodeID // of the last rotation asked for
	keepSessions time.Duration
}

func (m *fewNodes) set(nodes ...api.NodeStatus) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.nodes = nodes
}

func (m *fewNodes) unready(why error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ready = why
}

func (m *fewNodes) Self() api.NodeStatus { return m.Nodes()[0] }

func (m *fewNodes) Nodes() []api.NodeStatus {
	m.mu.Lock()
	defer m.mu.Unlock()
	return append([]api.NodeStatus(nil), m.nodes...)
}

func (m *fewNodes) CanDrain(id string) error {
	if id == "n2" {
		return state.Errorf(state.Conflict, "it does not answer")
	}
	return nil
}

func (m *fewNodes) CanForget(_ context.Context, id string) error { return m.CanDrain(id) }

func (m *fewNodes) Forget(_ context.Context, id string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forgotten = append(m.forgotten, id)
	return nil
}

func (m *fewNodes) Uncopied(context.Context, state.SourceID) (api.Uncopied, error) {
	return api.Uncopied{Copying: 3, CopyingBytes: 7_000_000_000}, nil
}

func (m *fewNodes) Strength() api.Strength {
	return api.Strength{Nodes: 2, Voters: 2, Alive: 2, Text: "survives the loss of no node"}
}

func (m *fewNodes) RotateSecret(_ context.Context, without []state.NodeID, keepSessions time.Duration) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.without, m.keepSessions = without, keepSessions
	return nil
}

func (m *fewNodes) Begun() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.late > 0 {
		if m.late--; m.late == 0 {
			m.begun = nil
		}
	}
	return m.begun
}

func (m *fewNodes) Ready() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ready
}
