// Package organizer has the stages of the [pipeline] that keep the libraries in order. On the leader, they give a
// folder to items that have none, derive tags from folders, record albums, films and series with their shares, read
// .nfo files, and derive minimum ages. On every node, one keeps the indexes of the catalog up to date.
package organizer

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/pipeline"
)

// Config is what an Organizer needs. All fields must be set.
type Config struct {
	State    state.Views
	Proposer state.Proposer
	Blobs    blobs.Opener
	Leads    func() bool // whether this node is the leader
	Now      func() time.Time
	Logger   *slog.Logger
}

// An Organizer maintains the libraries of all users.
type Organizer struct{ cfg Config }

// New returns the Organizer of a node.
func New(cfg Config) *Organizer { return &Organizer{cfg} }

const (
	placeInterval = 5 * time.Second
	shortPause    = 250 * time.Millisecond
	sortPause     = 500 * time.Millisecond // lets more of a folder arrive
	batchSize     = 200                    // items per log entry; a large entry would hold up other commands
)

// commitBackoff is the delay after a proposal has failed.
var commitBackoff = retry.Backoff{First: time.Second, Max: 5 * time.Second}

// Run runs all stages, each by itself, so that slow work cannot delay a stricter rating. It returns ctx.Err() when
// ctx ends.
func (o *Organizer) Run(ctx context.Context) error {
	leads := func(level int) func(*state.View) bool {
		return func(v *state.View) bool { return o.cfg.Leads() && v.Level() >= level }
	}
	var stages sync.WaitGroup
	defer stages.Wait()
	for _, r := range []pipeline.Runner{
		{Start: o.newSorter, Pause: sortPause, Active: leads(state.ArrivalLevel)},
		{Start: o.newNFOReader, Pause: shortPause, Active: leads(state.AgeLevel)},
		{Start: o.newAgeDeriver, Pause: shortPause, Active: leads(state.AgeLevel)},
	} {
		r.State = o.cfg.State
		stages.Go(func() { r.Run(ctx) })
	}
	stages.Go(func() { o.updateIndexes(ctx) })
	for range retry.Ticks(ctx, placeInterval) {
		if o.cfg.Leads() {
			o.PlaceItems(ctx)
		}
	}
	return ctx.Err()
}

// updateIndexes keeps the catalog up to date, so that a request has to handle only the latest changes.
func (o *Organizer) updateIndexes(ctx context.Context) {
	pipeline.Runner{State: o.cfg.State, Pause: time.Second, Start: func() pipeline.Stage { return indexer{} }}.Run(ctx)
}

type indexer struct{}

func (indexer) Step(_ context.Context, v *state.View, _ state.Changes) time.Duration {
	catalog.Of(v)
	return pipeline.Idle
}

// finish removes a key from a queue if the proposal for it has succeeded, and otherwise delays it.
func finish[K comparable](q *pipeline.Queue[K], k K, err error) {
	if err != nil {
		q.Fail(k, time.Now(), commitBackoff)
	} else {
		q.Done(k)
	}
}
