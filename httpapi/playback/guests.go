package playback

import (
	"context"
	"sync"

	"malla/cluster/tracing"
	"malla/httpapi/problem"
)

// Limits on concurrent work for guests, who have a public link but no account. A browser sends six
// requests at once, and a household shares one address.
const (
	visitorWishes = 18
	linkWishes    = 72
	guestTaggers  = 1 // files retagged for guests at once; other users download files too
)

// errGuests is returned when a guest exceeds these limits. Players retry.
var errGuests = problem.Unavailable.With("this link is getting too many requests: try again in a moment")

// guests counts the work in progress for guests.
type guests struct {
	mu       sync.Mutex     // guards the field below
	requests map[string]int // requests per link and per visitor
	tagging  chan struct{}  // semaphore for retagging
}

func newGuests() *guests {
	return &guests{requests: map[string]int{}, tagging: make(chan struct{}, guestTaggers)}
}

// enter counts a guest's request until leave is called.
func (g *guests) enter(who tracing.Guest) (leave func(), err error) {
	if who == (tracing.Guest{}) {
		return func() {}, nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	link, visitor := "link "+who.Link, "visitor "+who.Visitor
	if g.requests[link] >= linkWishes || g.requests[visitor] >= visitorWishes {
		return nil, errGuests
	}
	add := func(n int) {
		for _, key := range []string{link, visitor} {
			if g.requests[key] += n; g.requests[key] == 0 {
				delete(g.requests, key)
			}
		}
	}
	add(1)
	return sync.OnceFunc(func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		add(-1)
	}), nil
}

// tag waits for a guest's turn to have a file retagged.
func (g *guests) tag(ctx context.Context, who tracing.Guest) (leave func(), err error) {
	entered, err := g.enter(who)
	if err != nil || who == (tracing.Guest{}) {
		return entered, err
	}
	select {
	case g.tagging <- struct{}{}:
		return func() { <-g.tagging; entered() }, nil
	case <-ctx.Done():
		entered()
		return nil, ctx.Err()
	}
}

// guest returns the guest of the call, or the zero value for a user of the mesh.
func (c call) guest() tracing.Guest { return tracing.GuestOf(c.R().Context()) }

// TakeTurn implements [endpoint.Downloads].
func (c call) TakeTurn() (func(), error) { return c.guests.tag(c.R().Context(), c.guest()) }
