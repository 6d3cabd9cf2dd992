// Package statetest provides a state for tests, and a check for code that keeps an old state in
// memory. A [state.View] references all records as they were at the time, so long-lived objects
// must not hold one.
package statetest

import (
	"context"
	"runtime"
	"testing"
	"time"
	"weak"

	"malla/cluster/state"
)

// A Log simulates the Raft log of a single node: every proposal is committed at once.
type Log struct{ *state.State }

// New returns a log at the newest format level, with one node, n1, and one user, u1.
func New(t testing.TB) Log { return NewAt(t, state.Level) }

// NewAt is like New, at the given format level.
func NewAt(t testing.TB, level int) Log {
	t.Helper()
	l := Log{state.New()}
	l.Must(t,
		state.RegisterNode{ID: "n1", Name: "node1", Level: state.Level, At: time.Now()}, state.RaiseLevel{To: level},
		state.AddUser{ID: "u1", Name: "ana", Password: "phc", At: time.Now()},
	)
	return l
}

// Propose applies a command.
func (l Log) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	entry, err := state.Encode("", cmd)
	if err != nil {
		return state.Result{}, err
	}
	return l.Apply(l.Index()+1, entry)
}

// Must applies the commands and fails the test if one is refused.
func (l Log) Must(t testing.TB, cmds ...state.Command) {
	t.Helper()
	for _, cmd := range cmds {
		if _, err := l.Propose(t.Context(), cmd); err != nil {
			t.Fatalf("%T: %v", cmd, err)
		}
	}
}

// LetsGo changes a record through must, and fails the test if the old version is not garbage
// collected. The state must have a user and be at the newest format level.
func LetsGo(t testing.TB, view func() *state.View, must func(testing.TB, ...state.Command)) {
	t.Helper()
	var old weak.Pointer[state.User]
	var change state.SetLimits
	for u := range view().Users() {
		old, change = weak.Make(u), state.SetLimits{User: u.ID, Before: u.Limits, Limits: state.Limits{Jobs: state.AtMost(77)}}
	}
	must(t, change)
	for began := time.Now(); old.Value() != nil; runtime.GC() {
		if time.Since(began) > 10*time.Second {
			t.Fatal("something keeps the old state in memory")
		}
	}
}
