// Package intros finds the intros of episodes, so that players can offer to skip them. An intro is
// audio that an episode shares with its neighbours in the season.
//
// The first minutes of each file are fingerprinted once, and the fingerprint is stored as a blob.
// An episode is compared again whenever its neighbours change. Nodes share both steps as they share
// previews, without a scheduler. Nodes whose FFmpeg lacks Chromaprint take no part.
//
// # Concurrency
//
// Run is called once.
package intros

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/pipeline"
	"malla/node/previews"
)

// Config configures a [Detector].
type Config struct {
	Node     state.NodeID
	State    *state.State
	Proposer state.Proposer
	Blobs    input.Blobs
	Intake   blobs.Writer
	FFmpeg   *ffmpeg.Runner
	Makers   func() []blobs.Holder          // the nodes that can currently make fingerprints
	Recall   func(state.Content) media.Info // rebuilds the probe result of an item
	Used     func() time.Time               // when a user last sent a request to this node
	Scratch  string                         // directory for temporary files; emptied at start
	Logger   *slog.Logger
}

// A Detector finds intros. The zero value is not usable; see New.
type Detector struct {
	cfg      Config
	seasons  *seasons // nil while detection is off
	makers   []blobs.Holder
	failed   pipeline.Queue[state.MediaID]
	reviewed time.Time // of the last review

	rested time.Time // when the rest after the last task ends
}

// backoff is the delay for an episode whose task has failed.
var backoff = retry.Backoff{First: reviewEvery / 2, Max: 4 * 24 * time.Hour}

// New returns a [Detector] that does nothing until Run is called.
func New(cfg Config) *Detector { return &Detector{cfg: cfg} }

const (
	// tick is the interval between checks for changes. Nobody waits for an intro.
	tick = time.Second
	// reviewEvery is the interval between checks for retries.
	reviewEvery = 10 * time.Minute

	// Until users have been quiet for this long, the node rests after each task, for restFactor times as
	// long as the task took.
	quiet      = 15 * time.Second
	restFactor = 4
)

// Run works on one episode at a time until ctx ends.
func (d *Detector) Run(ctx context.Context) error {
	if err := errors.Join(os.RemoveAll(d.cfg.Scratch), os.MkdirAll(d.cfg.Scratch, 0o700)); err != nil {
		return fmt.Errorf("empty scratch folder: %w", err)
	}
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for ctx.Err() == nil {
		if t, ok := d.next(d.cfg.State.View()); ok {
			d.process(ctx, t)
			continue
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// next returns the task that this node should do now.
func (d *Detector) next(view *state.View) (task, bool) {
	if !view.DetectsIntros() {
		d.seasons = nil
		return task{}, false
	}
	if previews.Busy(view, d.cfg.Node) || time.Since(d.cfg.Used()) < quiet && time.Now().Before(d.rested) {
		return task{}, false
	}
	d.update(view)
	for in := range d.seasons.changed.Due(time.Now()) {
		tasks, mine := tasksOf(episodesOf(view, in)), previews.AssignedTo(view, d.cfg.Node, d.makers)
		for _, t := range tasks {
			waits := t.item.Unhashed() || t.item.Source != "" && view.AnalysisPaused(d.cfg.Node, time.Now())
			if !waits && mine(t.item) && !d.failed.IsDelayed(t.item.ID, time.Now()) && view.CheckIntact(t.item) == nil {
				return t, true
			}
		}
		d.seasons.changed.Done(in)
		if delete(d.seasons.waiting, in); len(tasks) > 0 {
			d.seasons.waiting[in] = true
		}
	}
	return task{}, false
}

// update finds the seasons that may have work for this node.
func (d *Detector) update(view *state.View) {
	if d.seasons == nil {
		d.seasons, d.reviewed = &seasons{waiting: map[season]bool{}}, time.Now()
	}
	if time.Since(d.reviewed) > reviewEvery {
		d.reviewed = time.Now()
		d.seasons.recheck()
	}
	d.seasons.update(view)
	if d.seasons.changed.Len()+len(d.seasons.waiting) == 0 {
		return
	}
	if now := d.cfg.Makers(); !slices.Equal(now, d.makers) {
		d.makers = now
		d.seasons.recheck()
	}
}

// process does a task. After a failure, it doubles the time until the next attempt.
func (d *Detector) process(ctx context.Context, t task) {
	began := time.Now()
	var err error
	if len(t.others) > 0 {
		err = d.compare(ctx, t)
	} else {
		err = d.fingerprint(ctx, t.item)
	}
	d.rested = time.Now().Add(restFactor * time.Since(began))
	if err == nil || ctx.Err() != nil {
		d.failed.Done(t.item.ID)
		return
	}
	d.failed.Fail(t.item.ID, time.Now(), backoff)
	if !errors.Is(err, state.ErrStale) { // the item is gone
		d.cfg.Logger.Warn("searching for an intro failed; will retry", "media", t.item.ID, "err", err)
	}
}
