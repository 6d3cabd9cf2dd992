// Package pipeline is the frame for all background work that derives data from the libraries: tags, ages, the
// contents of .nfo files and cue sheets, the catalog, previews, intros and online metadata.
//
// Each stage reads the change feed with a [Feed], notes in a [Queue] what the changes concern, and works that
// off. The queue also holds what has failed until it is tried again. A stage decides from the state what is
// to be done, so it is harmless to note too much, or to start again from nothing, as a new leader does.
package pipeline

import (
	"context"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// A Feed is a position in the change feed. The zero value is at the start.
type Feed struct{ upTo uint64 }

// Next returns the changes since the previous call. The first call returns everything.
func (f *Feed) Next(v *state.View) state.Changes {
	if f.upTo == v.Index() {
		return state.Changes{}
	}
	changes := v.ChangesSince(f.upTo)
	f.upTo = v.Index()
	return changes
}

// A Stage keeps one kind of derived data up to date.
type Stage interface {
	// Step notes the changes that have led to v, and does some of the work. It returns how long the next call can wait
	// if nothing changes: 0 if there is more work, or [Idle].
	Step(ctx context.Context, v *state.View, changes state.Changes) (wait time.Duration)
}

// Idle is the wait of a stage that has nothing left to do.
const Idle = 24 * time.Hour

// A Runner runs a stage.
type Runner struct {
	State state.Views
	Start func() Stage
	// Pause is the time between a change and the step that handles it, so that changes are handled in batches.
	Pause time.Duration
	// Active reports whether the stage should run, for example because this node is the leader. nil means always. After a
	// break, and when the mesh reaches another format level, a new stage is started.
	Active func(*state.View) bool
}

// activeCheck is how often a runner asks Active while the state does not change.
const activeCheck = 5 * time.Second

// Run runs the stage until ctx ends.
func (r Runner) Run(ctx context.Context) {
	var stage Stage
	var feed Feed
	level := 0
	for ctx.Err() == nil {
		v := r.State.View()
		changed, wait := v.Changed(), Idle
		if r.Active != nil && !r.Active(v) {
			stage = nil
		} else {
			if stage == nil || level != v.Level() {
				stage, feed, level = r.Start(), Feed{}, v.Level()
			}
			wait = stage.Step(ctx, v, feed.Next(v))
		}
		if r.Active != nil {
			wait = min(wait, activeCheck)
		}
		if wait > 0 && awaitEvent(ctx, changed, wait) {
			retry.Sleep(ctx, r.Pause)
		}
	}
}

// awaitEvent returns when event is closed, after the timeout, or when ctx ends. It reports whether it was the event.
func awaitEvent(ctx context.Context, event <-chan struct{}, timeout time.Duration) bool {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-event:
		return true
	case <-timer.C:
	case <-ctx.Done():
	}
	return false
}

const proposeTimeout = 5 * time.Second

// Commit proposes commands in order, and stops at the first that fails or takes too long.
func Commit[C state.Command](ctx context.Context, p state.Proposer, cmds ...C) error {
	for _, cmd := range cmds {
		proposing, cancel := context.WithTimeout(ctx, proposeTimeout)
		_, err := p.Propose(proposing, cmd)
		if cancel(); err != nil {
			return err
		}
	}
	return nil
}
