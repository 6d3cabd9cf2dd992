package pipeline

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
)

// A reporter sends a summary of each step that has changes.
type reporter chan string

func (r reporter) Step(_ context.Context, _ *state.View, c state.Changes) time.Duration {
	if !c.Empty() {
		r <- fmt.Sprintf("all=%t files=%d left=%d", c.All, len(c.Files), len(c.Left))
	}
	return Idle
}

func TestRunnerFeedsChangesAndStartsAgainAfterABreak(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, steps := statetest.New(t), make(reporter, 10)
		add := func(id string) state.Command {
			c := state.Content{Blob: blobs.Blob{Ref: blobs.RefOf([]byte(id)), Size: 1}, Kind: "audio"}
			return state.AddMedia{ID: state.MediaID(id), Owner: "u1", Name: id, Content: c}
		}
		want := func(summary string) {
			t.Helper()
			if got := <-steps; got != summary {
				t.Fatalf("got the step %q, want %q", got, summary)
			}
			synctest.Wait()
		}
		var resting atomic.Bool
		asked := make(chan bool, 100)
		log.Must(t, add("a"))
		go Runner{State: log, Pause: time.Second, Start: func() Stage { return steps }, Active: func(*state.View) bool {
			asked <- resting.Load()
			return !resting.Load()
		}}.Run(t.Context())
		want("all=true files=1 left=0")
		log.Must(t, add("b"), add("c"), state.RemoveMedia{Owner: "u1", ID: "a"})
		want("all=false files=2 left=1")
		for resting.Store(true); !<-asked; {
		}
		synctest.Wait()
		resting.Store(false)
		want("all=true files=2 left=0")
	})
}
