// Package retry has the waits between attempts, for all packages of malla.
package retry

import (
	"context"
	"time"

	"github.com/cenkalti/backoff/v5"
)

// A Backoff is a delay that doubles with each failure.
type Backoff struct{ First, Max time.Duration }

// After returns the delay after a number of consecutive failures, which must be at least 1. It is never above Max.
func (b Backoff) After(failures int) time.Duration {
	delays := backoff.ExponentialBackOff{InitialInterval: b.First, Multiplier: 2, MaxInterval: b.Max}
	delay := delays.NextBackOff()
	for n := 1; n < failures && 0 < delay && delay < b.Max; n++ {
		delay = delays.NextBackOff()
	}
	return min(delay, b.Max)
}

// Sleep waits for d or until ctx ends, and reports whether ctx is still active.
func Sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
