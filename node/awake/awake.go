// Package awake prevents idle sleep while there is work. Load alone does not keep a computer awake. The display may still turn off.
//
// The request to the system ends with this process, however that ends. A system that cannot sleep, or that refuses the request,
// is no error: the work goes on.
package awake

import (
	"context"
	"time"
)

const (
	pollEvery = 5 * time.Second
	// releaseAfter bridges the gaps between tasks. A computer whose user left long ago would sleep in the first one.
	releaseAfter = time.Minute
)

// While prevents idle sleep whenever busy returns true, and for a minute afterwards. It returns the error of ctx when that ends.
func While(ctx context.Context, busy func() bool) error { return while(ctx, busy, prevent) }

func while(ctx context.Context, busy func() bool, prevent func() (release func())) error {
	for waitUntil(ctx, busy) {
		release, lastBusy := prevent(), time.Now()
		waitUntil(ctx, func() bool {
			if busy() {
				lastBusy = time.Now()
			}
			return time.Since(lastBusy) >= releaseAfter
		})
		release()
	}
	return ctx.Err()
}

// waitUntil polls a condition. It returns false if ctx ends first.
func waitUntil(ctx context.Context, holds func() bool) bool {
	for ctx.Err() == nil {
		if holds() {
			return true
		}
		select {
		case <-time.After(pollEvery):
		case <-ctx.Done():
		}
	}
	return false
}
