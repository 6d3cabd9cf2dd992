package replica

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"malla/blobs/retry"
)

// A route is what all downloads from one node share.
type route struct {
	movedAt atomic.Pointer[time.Time] // when bytes last arrived from the node
	play    *lane                     // for readers
	copy    *lane                     // for copies, which the bandwidth limit may hold up
}

// A lane limits the pieces in flight, each of which has its own connection. Downloads take turns,
// so that one chunk is complete before the next takes bandwidth.
//
// One TCP connection moves little over a long distance: about 150 kB/s with a round trip of 200 ms
// and 0.5 % packet loss. Too many fill the router's queue, and delay everything else in that home.
// So the limit rises while answers come quickly, and falls when they are held up, as in LEDBAT
// (RFC 6817).
type lane struct {
	turn  *semaphore.Weighted
	freed chan struct{} // holds a token after a piece has ended

	mu         sync.Mutex // guards the fields below
	flying     int
	limit      float64
	fastest    time.Duration // see observe
	observedAt time.Time
}

const (
	minStreams  = 4
	maxStreams  = 56
	targetDelay = 100 * time.Millisecond // in the queues on the way
	streamGain  = 0.15                   // how far the limit rises with an answer that had no delay

	forgetFastest = 30 * time.Second // without an answer
	clockJump     = 5 * time.Second  // a longer delay means that a clock was set
	clockDrift    = 10_000           // clocks drift by at most one part in so many
)

func newLane() *lane {
	return &lane{turn: semaphore.NewWeighted(1), freed: make(chan struct{}, 1), limit: maxStreams}
}

// enter waits until another piece may be requested. The caller must have the turn, and must call
// leave after a nil error.
func (l *lane) enter(ctx context.Context) error {
	for ctx.Err() == nil {
		l.mu.Lock()
		free := l.flying < int(l.limit)
		if free {
			l.flying++
		}
		l.mu.Unlock()
		if free {
			return nil
		}
		select {
		case <-l.freed:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

func (l *lane) leave() {
	l.mu.Lock()
	l.flying--
	l.mu.Unlock()
	retry.Wake(l.freed)
}

// observe adjusts the limit to the time that an answer took from the sender to here. The clocks need
// not agree, because only the difference from the fastest answer counts. A round trip would not do:
// it includes the queue of this node's own uploads.
func (l *lane) observe(took time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	since := time.Since(l.observedAt)
	if since > forgetFastest || took-l.fastest > clockJump {
		l.fastest = took
	}
	l.fastest, l.observedAt = min(took, l.fastest+min(since, forgetFastest)/clockDrift), time.Now()
	step := min(max(1-float64(took-l.fastest)/float64(targetDelay), -3), 1)
	l.limit = min(max(l.limit+streamGain*step, minStreams), maxStreams)
}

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

func (r *route) lane(copy bool) *lane {
	if copy {
		return r.copy
	}
	return r.play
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
			if !retry.Sleep(ctx, wait) {
				return
			}
		}
		cancel(errStalled)
	}()
	return ctx, func() { cancel(nil) }
}
