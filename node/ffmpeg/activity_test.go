package ffmpeg

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"malla/node/nodetest/suite"
)

func TestActivityCountsReadingBeforeTheFirstFrame(t *testing.T) {
	suite.Slow(t)
	r, in := newRunner(t, Limits{}), writeFile(t, "a.mkv", blinking(t, "a.mkv", "-preset ultrafast"))
	var moved atomic.Int64
	if _, err := r.describe(WithActivity(t.Context(), &moved), probe(t, r, in), in); err != nil || moved.Load() == 0 {
		t.Errorf("got %d bytes, %v, want those of the packet headers", moved.Load(), err)
	}
}

func TestActivityCountsAChildOnlyWhileItReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var moved atomic.Int64
		ctx, stop := context.WithCancelCause(WithActivity(t.Context(), &moved))
		began := time.Now()
		watch(ctx, time.Minute, func() int64 { return 0 }, func() int64 { return min(600, int64(time.Since(began).Seconds())) << 20 }, stop)
		if got := moved.Load(); got != 600<<20 || time.Since(began) != 11*time.Minute {
			t.Errorf("got %d bytes in %v, want 600 MiB and a stall after 11 minutes", got, time.Since(began))
		}
	})
}
