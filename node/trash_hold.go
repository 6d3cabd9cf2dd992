package node

import (
	"context"
	"time"

	"malla/cluster/state"
	"malla/node/library"
)

// holdOriginals keeps a sweep at the given time from deleting the originals for which [library.IsHeld] is true. It
// returns the latest time that the sweep may have: an earlier one as long as some of them cannot be marked.
func (l *leader) holdOriginals(ctx context.Context, at time.Time) time.Time {
	v, safe := l.state.View(), at
	canMark := v.Level() >= state.FilmLevel
	for x := range v.ReplacedOriginals() {
		if x.Held || x.Goes.After(at) || !library.IsHeld(v, x) {
			continue
		}
		canMark = canMark && l.propose(ctx, state.HoldTrashed{ID: x.Media.ID, Index: x.Index})
		if !canMark && !x.Goes.After(safe) {
			safe = x.Goes.Add(-time.Nanosecond)
		}
	}
	if safe.Before(at) && v.Level() < state.FilmLevel {
		l.holdWarnings.Do(func() {
			l.log.Warn("cleanup of the trash, jobs and temporary files is paused to keep the originals of replaced films: finish the upgrade")
		})
	}
	return safe
}
