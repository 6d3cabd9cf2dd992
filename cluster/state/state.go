// Package state holds the replicated state of a mesh: users, libraries, jobs and
// their tasks, sharing, settings, and the nodes themselves. It is the state machine
// behind the Raft log.
//
// The state changes only through commands ([Command]), which [State.Apply] applies in
// log order. All nodes that have applied the same entries have the same state. Readers
// use a [View], which is immutable; [View.Changed] signals that there is a newer one.
//
// # Invariants
//
//   - Commands are deterministic: they do not use the clock, randomness or map order.
//     Times, IDs and salts are part of the command.
//   - A refused command changes nothing.
//   - Records are never modified in place, because a View may hold them forever.
//   - A node that cannot apply an entry like the others reports the error and stops.
//
// # Format levels
//
// During an upgrade, old and new nodes run side by side and must reach the same state,
// byte for byte. So every addition to the state belongs to a format level, a number
// that only grows. Each node registers the newest level that it supports ([Level]), and
// the leader raises the mesh to the level that all nodes support ([RaiseLevel]). Dead
// nodes count until they are removed. Old and new nodes alike refuse a command of a
// higher level with Busy. A node that does not support the mesh's level cannot join,
// and stops if it is already a member.
//
// To change the state, raise Level by one (once per release) and do one of these:
//
//   - Add a command, with a level method that returns the new level.
//   - Add a field to a command, omitted from the JSON when zero. The level method
//     returns the new level only if the field is set. Callers check [View.Level] if
//     the command must work without the field until then.
//   - Add a field to a record, omitted from the JSON when zero. Only commands of the
//     new level may set it, because an older node would drop it.
//   - Change what a command does from the new level on. The command must check
//     [View.Level] of the state that it is applied to, never the constant Level.
//   - Add a table to the list for the new level. Only commands of that level may write
//     to it, and snapshots of lower levels omit it.
//
// Never change what an existing command does to an existing state, the meaning or
// encoding of a field, or the order of the tables. Add a new command instead, and keep
// the old one for the logs that contain it. This also applies to bug fixes.
//
// Before raising Level, save the data of the last release as test data with
// node/testdata/stored/make.sh. Every later release must be able to open all of it.
//
// # Concurrency
//
// Apply and Restore must be called from one goroutine. Everything else is safe for
// concurrent use.
package state

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"malla/cluster/memdb"
)

// State is this node's copy of the replicated state.
type State struct {
	mu   sync.RWMutex // guards view
	view *View

	checked sync.Map // address of an entry's first byte -> the commands that Check decoded
}

// New returns an empty state at index 0.
func New() *State {
	return &State{view: &View{records: newRecords(memdb.NewTrees), changed: make(chan struct{}), local: new(localValues)}}
}

// A Result is the result of a successful command.
type Result struct {
	Index uint64 `json:"index"`        // of the log entry; a state at this index or later shows the effect
	ID    string `json:"id,omitempty"` // of the record that was created or found
}

// An Outcome is the result or refusal of one command in a log entry.
type Outcome struct {
	Result
	Refusal *Error // the same on every node
}

// Apply applies an entry with a single command. See [State.ApplyAll].
func (s *State) Apply(index uint64, data []byte) (Result, error) {
	outcomes, err := s.ApplyAll(index, data)
	if err != nil {
		return Result{}, err
	}
	if refusal := outcomes[0].Refusal; refusal != nil {
		return outcomes[0].Result, refusal
	}
	return outcomes[0].Result, nil
}

// ApplyAll applies the log entry at index, written by [Encode] or [Join], and returns the outcome
// of each command. An error means that this node cannot reach the same state as the others and must
// stop: its copy of the entry is damaged ([ErrDamaged]), or the entry needs a newer version
// ([ErrTooOld]).
func (s *State) ApplyAll(index uint64, data []byte) ([]Outcome, error) {
	items, err := s.read(data)
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w", index, err)
	}
	after, outcomes, err := applyEntry(s.View().records, index, items)
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w", index, err)
	}
	s.publish(after, index, s.View().local)
	return outcomes, nil
}

// Check returns an error if nodes of this version cannot apply the entry. A refused command is not
// an error. The decoded commands are cached for ApplyAll, so the entry must not be modified until
// forget is called.
func (s *State) Check(entry []byte) (forget func(), err error) {
	items, err := decode(entry)
	if err != nil {
		return nil, err
	}
	for _, it := range items {
		if it.cmd == nil && it.Level <= Level {
			return nil, fmt.Errorf("%w: unknown command %q", ErrDamaged, it.Name)
		}
	}
	s.checked.Store(&entry[0], items)
	return func() { s.checked.Delete(&entry[0]) }, nil
}

// read returns the commands of an entry.
func (s *State) read(entry []byte) ([]decodedCommand, error) {
	if len(entry) > 0 {
		if items, there := s.checked.LoadAndDelete(&entry[0]); there {
			return items.([]decodedCommand), nil
		}
	}
	return decode(entry)
}

// Skip advances the state's index by n without applying an entry, for a state that continues in a
// new log.
func (s *State) Skip(n uint64) {
	v := s.View()
	s.publish(v.records, v.index+n, v.local)
}

// publish makes r the current view, at index. r must not be modified afterwards.
func (s *State) publish(r *records, index uint64, local *localValues) {
	r.Freeze()
	next := &View{records: r, index: index, changed: make(chan struct{}), local: local, sharedAlbums: new(sync.Map)}
	s.mu.Lock()
	old := s.view
	s.view = next
	s.mu.Unlock()
	close(old.changed)
	r.Spill()
}

// View returns the current state.
func (s *State) View() *View {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.view
}

// Shows returns an error unless v includes the effect of a committed command. This keeps a lagging
// node from reporting that the command's result does not exist.
func (v *View) Shows(r Result) error {
	if v.index < r.Index {
		return &Error{Kind: NoLeader, Msg: "this node lags behind the mesh", Unsure: true}
	}
	return nil
}

// Index returns the index of the last applied entry.
func (s *State) Index() uint64 { return s.View().index }

// WaitIndex blocks until the state has reached index or ctx is done.
func (s *State) WaitIndex(ctx context.Context, index uint64) error {
	for {
		v := s.View()
		if v.index >= index {
			return nil
		}
		select {
		case <-v.changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// A View is an immutable state at one log index. It is safe for concurrent use.
type View struct {
	records *records
	index   uint64
	changed chan struct{} // closed when there is a newer view

	local        *localValues // see [Local]; nil in a view whose records still change
	sharedAlbums *sync.Map    // what the IDs in album grants lead to: see [oncePerView]; may be nil

	committed *records // in a draft, the records without the offline changes; otherwise nil
}

// Index returns the index of the last log entry that the view includes.
func (v *View) Index() uint64 { return v.index }

// Len returns the total number of records.
func (v *View) Len() int {
	n := 0
	for _, tb := range slices.Concat(tables...) {
		n += tb.size(v.records)
	}
	return n
}

// Changed returns a channel that is closed when there is a newer view. To watch without missing a
// change, take a view, act on it, wait on that view's channel, and repeat.
func (v *View) Changed() <-chan struct{} { return v.changed }

// Views provides the replicated state.
type Views interface {
	View() *View
}

// A Proposer appends commands to the replicated log.
type Proposer interface {
	Propose(ctx context.Context, cmd Command) (Result, error)
}
