package writeback

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/cluster/state"
)

// entries are those that a mesh was asked to agree on.
type entries struct {
	mu  sync.Mutex
	all []state.AddPlays
	err error
}

func (e *entries) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.all = append(e.all, cmd.(state.AddPlays))
	return state.Result{}, e.err
}

func TestManyPlaysAreFewEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &entries{}
		n := New(Config{Proposer: log})
		began := time.Now()
		if err := n.AddPlay(state.Play{At: 1}); err != nil || time.Since(began) > 0 {
			t.Errorf("the first one waited %s: %v, want no wait", time.Since(began), err)
		}
		var all sync.WaitGroup
		for i := range 2500 {
			all.Go(func() {
				if err := n.AddPlay(state.Play{At: int64(i)}); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		told := 0
		for _, e := range log.all {
			told += len(e.Plays)
		}
		if len(log.all) != 4 || told != 2501 || time.Since(began) != playInterval {
			t.Errorf("%d entries told %d plays in %s, want 4 entries and 2501 plays in %v", len(log.all), told, time.Since(began), playInterval)
		}
		log.err = errors.New("no leader")
		if err := n.AddPlay(state.Play{}); !errors.Is(err, log.err) {
			t.Errorf("a play that was not told: %v", err)
		}
	})
}
