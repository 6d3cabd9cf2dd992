package stream

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"malla/cluster/state"
)

func TestReprobePausesOnlyIfViewersWouldWait(t *testing.T) {
	for took, want := range map[time.Duration]int{0: 2, 2 * time.Second: 1} {
		synctest.Test(t, func(t *testing.T) {
			tries := 0
			s := &Streams{cfg: Config{Reprobe: func(_ context.Context, m state.Media) state.Media {
				tries++
				time.Sleep(took)
				return m
			}}}
			s.tryReprobe(t.Context(), state.Media{ID: "a"})
			if s.tryReprobe(t.Context(), state.Media{ID: "b"}); tries != want {
				t.Errorf("failures after %v: got %d attempts, want %d", took, tries, want)
			}
		})
	}
}
