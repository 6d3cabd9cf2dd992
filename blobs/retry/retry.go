// Package retry has the waits between attempts and between the rounds of a loop, for all packages of malla.
package retry

import (
	"context"
	"iter"
	"time"

	"github.com/cenkalti/backoff/v7"
)

// A Backoff is a delay that doubles with each failure.
type Backoff struct{ First, Max time.Duration }

// After returns the delay after a number of consecutive failures, which must be at least 1. It is never above Max.
func (b Backoff) After(failures int) time.Duration {
	if b.First <= 0 { // the library would choose a default
		return 0
	}
	delays := backoff.ExponentialBackOff{InitialInterval: b.First, Multiplier: 2, MaxInterval: b.Max}
	delay := delays.NextBackOff()
	for n := 1; n < failures && delay < b.Max; n++ {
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

// Ticks yields the time after each interval, until ctx ends. Like a [time.Ticker], it drops ticks for a slow loop.
func Ticks(ctx context.Context, interval time.Duration) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for {
			select {
			case now := <-ticker.C:
				if !yield(now) {
					return
				}
			case <-ctx.Done():
				return
			}
		}
	}
}

// Rounds is like [Ticks], but yields at once too, even if ctx has ended.
func Rounds(ctx context.Context, interval time.Duration) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		if yield(time.Now()) {
			Ticks(ctx, interval)(yield)
		}
	}
}

// Wake asks the loop that waits on c for another round. It never blocks: if c is full, a round is due already.
func Wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
