package stream

import (
	"context"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

const (
	reprobeWait  = 10 * time.Second // that a viewer waits for a new description
	reprobePause = 10 * time.Minute // after a slow failure, whose cause often affects all items
	reprobeSlow  = time.Second
)

// reprobe returns the item with a current description, if that is quick to get. It is called where
// playback starts.
func (s *Streams) reprobe(ctx context.Context, item state.Media) state.Media {
	if s.cfg.Reprobe == nil || !s.cfg.State.View().NeedsProbe(&item) {
		return item
	}
	return s.tryReprobe(ctx, item)
}

// tryReprobe probes the item again, unless that has recently made a viewer wait in vain.
func (s *Streams) tryReprobe(ctx context.Context, item state.Media) state.Media {
	began := time.Now()
	if began.Unix() < s.reprobeAt.Load() {
		return item
	}
	limited, cancel := context.WithTimeout(ctx, reprobeWait)
	defer cancel()
	if item = s.cfg.Reprobe(limited, item); !item.Content.Detailed && time.Since(began) > reprobeSlow {
		s.reprobeAt.Store(time.Now().Add(reprobePause).Unix())
	}
	return item
}

// cacheRef identifies what an item's parts are made from: its bytes and their description.
func cacheRef(item state.Media) blobs.Ref {
	ref := item.Content.Blob.Ref
	if mayPlayRoughly(item) {
		return blobs.RefOf([]byte(ref.String() + " rough"))
	}
	if item.Content.Detailed {
		return ref
	}
	return blobs.RefOf([]byte(ref.String() + " without traits"))
}
