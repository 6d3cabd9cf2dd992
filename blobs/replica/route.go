package replica

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
)

// A route is what all downloads from one node share.
type route struct {
	movedAt atomic.Pointer[time.Time] // when bytes last arrived from the node
	play    lane                      // for readers
	copy    lane                      // for copies, which the bandwidth limit may hold up
}

// A lane limits the pieces in flight. Downloads take turns, so that one chunk is complete before
// the next takes bandwidth.
type lane struct {
	turn    *semaphore.Weighted
	streams *semaphore.Weighted // see [streamWeight]
}

// One TCP connection moves little over a long distance: about 150 kB/s with a round trip of 200 ms
// and 0.5 % packet loss. So the number of connections grows with the round trip.
const (
	minStreams = 8
	maxStreams = 32
	perStream  = 6 * time.Millisecond

	allStreams = 960 // total weight of a lane's streams
)

// streamWeight returns the share of a lane that one piece in flight takes.
func streamWeight(latency time.Duration) int64 {
	return allStreams / min(max(int64(latency/perStream), minStreams), maxStreams)
}

func newLane() lane { return lane{semaphore.NewWeighted(1), semaphore.NewWeighted(allStreams)} }

// routes holds the route to each node.
type routes struct{ sync.Map }

func (all *routes) to(node string) *route {
	r, known := all.Load(node)
	if !known {
		fresh := &route{play: newLane(), copy: newLane()}
		fresh.movedAt.Store(new(time.Time))
		r, _ = all.LoadOrStore(node, fresh)
	}
	return r.(*route)
}

func (r *route) moved() { r.movedAt.Store(new(time.Now())) }

// idle returns for how long no bytes have arrived.
func (r *route) idle() time.Duration { return time.Since(*r.movedAt.Load()) }

// watch returns a context that is canceled once nothing at all has arrived from the node for
// patience. A request that waits behind others on a full connection is not stalled. The caller must
// call stop.
func (r *route) watch(ctx context.Context, patience time.Duration) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for wait := patience; wait > 0; wait = patience - r.idle() {
			select {
			case <-time.After(wait):
			case <-ctx.Done():
				return
			}
		}
		cancel(errStalled)
	}()
	return ctx, func() { cancel(nil) }
}
