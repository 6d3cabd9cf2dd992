package cluster

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"malla/cluster/state"
)

// An fsm is the raft.FSM that applies the log to the state.
type fsm struct {
	state       *state.State
	fail        func(error)
	committed   func(index, term uint64) // called before each entry is applied
	configured  func()                   // called when the Raft configuration changes; must not block
	snapshotted func()                   // called when a snapshot has been written
	dir         string                   // the node's directory
	broken      atomic.Bool
	tooOld      error // why a snapshot was not restored

	mu       sync.Mutex // guards the field below, and is held while the state changes
	loadedTo uint64     // the state includes the entries up to here, which Raft has not applied yet; else 0
}

// applyResult is the result of applying an entry.
type applyResult struct {
	outcomes []state.Outcome // one per command
	err      error           // why this node stopped
}

var errStopped = errors.New("this node stopped at an entry that it cannot apply")

// Apply implements raft.FSM. A rejected command is a normal result, the same on every node. An
// unreadable entry means local corruption, and an unknown one comes from a newer version. In both
// cases Apply reports a fatal error and applies nothing more, because the state would silently
// diverge from other nodes.
func (m *fsm) Apply(l *raft.Log) any {
	m.mu.Lock()
	defer m.mu.Unlock()
	if l.Index <= m.loadedTo {
		if l.Index == m.loadedTo {
			m.loadedTo = 0
		}
		return applyResult{} // nobody waits for an entry from before the restart
	}
	return m.apply(l)
}

func (m *fsm) apply(l *raft.Log) applyResult {
	if m.broken.Load() {
		return applyResult{err: errStopped}
	}
	m.committed(l.Index, l.Term)
	outcomes, err := m.state.ApplyAll(l.Index, l.Data)
	if err != nil {
		m.broken.Store(true)
		m.fail(fmt.Errorf("apply the log: %w", err))
	}
	return applyResult{outcomes, err}
}

// StoreConfiguration implements raft.ConfigurationStore. It is the only way a follower is notified
// of configuration changes.
func (m *fsm) StoreConfiguration(uint64, raft.Configuration) { m.configured() }

// Snapshot implements raft.FSM. It is cheap and does not block writers.
func (m *fsm) Snapshot() (raft.FSMSnapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.loadedTo != 0 {
		return nil, raft.ErrNothingNewToSnapshot // Raft would label it with an earlier index
	}
	if m.broken.Load() {
		return nil, errStopped // the snapshot would lack entries
	}
	return fsmSnapshot{m.state.Snapshot(), m.dir, m.snapshotted}, nil
}

// Restore implements raft.FSM.
func (m *fsm) Restore(r io.ReadCloser) error {
	defer r.Close()
	if m.tooOld != nil {
		return m.tooOld // do not fall back to an older snapshot: the log may have a gap after it
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	err := restore(m.state, r)
	if err == nil {
		m.loadedTo = 0
	}
	m.stopAt(err)
	return err
}

// stopAt stops the node if the error from a restore is fatal.
func (m *fsm) stopAt(err error) {
	switch {
	case errors.Is(err, state.ErrTooOld):
		m.tooOld = err
		m.fail(err) // Raft would only fetch the same snapshot again
	case errors.Is(err, state.ErrNeedsEmptyState):
		m.broken.Store(true)
		m.fail(restartError{err}) // the snapshot is on disk, and the next start reads it
	}
}

// A restartError is an [ErrRestart] with a different message.
type restartError struct{ error }

func (restartError) Is(other error) bool { return other == ErrRestart }

// Restart returns an [ErrRestart] with the message of why.
func Restart(why error) error { return restartError{why} }
