// Package organizer runs on the leader. It gives a folder to items that have none, and derives tags
// from the folders that items are in, and minimum ages from the ratings of videos.
package organizer

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// Config is what an Organizer needs. All fields must be set.
type Config struct {
	State    States
	Proposer Proposer
	Blobs    Blobs
	Leads    func() bool // whether this node is the leader
	Now      func() time.Time
	Logger   *slog.Logger
}

// States provides the replicated state.
type States interface {
	View() *state.View
}

// Proposer appends commands to the replicated log.
type Proposer interface {
	Propose(ctx context.Context, cmd state.Command) (state.Result, error)
}

// Blobs reads stored bytes.
type Blobs interface {
	Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error)
}

// An Organizer maintains the libraries of all users.
type Organizer struct {
	cfg         Config
	derivedUpTo uint64 // log index up to which tags were derived for all folders; see [Organizer.DeriveTags]
	livePhotos  livePhotos
}

// New returns the Organizer of a node.
func New(cfg Config) *Organizer {
	return &Organizer{cfg: cfg, livePhotos: livePhotos{}}
}

const (
	placeInterval  = 5 * time.Second
	proposeTimeout = 5 * time.Second // timeout for a commit
)

// Run calls [Organizer.DeriveTags] and [Organizer.PlaceItems] regularly while this node is the leader. It
// also reads .nfo files and derives ages, separately, so that slow work cannot delay a stricter rating.
// It returns ctx.Err() when ctx ends.
func (o *Organizer) Run(ctx context.Context) error {
	var duties sync.WaitGroup
	defer duties.Wait()
	duties.Go(func() { o.follow(ctx, o.newNFOReader) })
	duties.Go(func() { o.follow(ctx, o.newAgeDeriver) })
	shelve, guess := time.NewTicker(placeInterval), time.NewTicker(deriveInterval)
	defer shelve.Stop()
	defer guess.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-guess.C:
			if o.cfg.Leads() {
				o.DeriveTags(ctx)
			} else {
				o.derivedUpTo = 0
			}
		case <-shelve.C:
			if o.cfg.Leads() {
				o.PlaceItems(ctx)
			}
		}
	}
}
