package awake

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestAwakeFollowsTheWorkAndBridgesShortGaps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		now := func() int { return int(time.Since(began).Seconds()) }
		busy := func() bool {
			return slices.ContainsFunc([][2]int{{20, 100}, {150, 200}, {500, 9000}}, func(work [2]int) bool { return work[0] <= now() && now() <= work[1] })
		}
		var changes []int
		note := func() { changes = append(changes, now()) }
		ctx, cancel := context.WithTimeout(t.Context(), 602*time.Second)
		defer cancel()

		err := while(ctx, busy, func() func() { note(); return note })
		if want := []int{20, 260, 500, 602}; !slices.Equal(changes, want) || err != ctx.Err() {
			t.Errorf("got requests and releases at %v s and %v, want %v and the end of the context", changes, err, want)
		}
	})
}
