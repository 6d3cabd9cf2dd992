package stream

import (
	"context"
	"time"

	"malla/cluster/state"
	"malla/cluster/tracing"
)

const (
	// prefetchClips is how many clips are prefetched: as many as play while one more is encoded.
	prefetchClips = 2
	// stillWatching is how long a viewer is assumed to keep watching after fetching a clip.
	stillWatching = 10 * time.Second
)

// isSequential reports whether the previous clip is cached, which suggests sequential playback.
// Nothing is prefetched for guests who seek around: each of their requests would cost three clips.
func (s *Streams) isSequential(item state.Media, p part) bool {
	return p.clip > 0 && s.cache.has(keyOf(cacheRef(item), p.after(-1).String()))
}

// prefetch prefetches the clips after p, up to last, each on its own node. Call it only once p is
// ready, so that they do not compete with it for CPU.
func (s *Streams) prefetch(asked context.Context, item state.Media, p part, last int) {
	ctx, leave := context.WithCancel(tracing.Inherit(s.jobs.ctx, asked))
	time.AfterFunc(stillWatching, leave)
	for n := 1; n <= prefetchClips && p.clip+n <= last; n++ {
		next := p.after(n).String()
		if s.cache.has(keyOf(cacheRef(item), next)) {
			continue
		}
		s.jobs.spawn(func() {
			if body, err := s.obtain(ctx, item, next, true); err == nil && body != nil {
				body.Close()
			}
		})
	}
}
