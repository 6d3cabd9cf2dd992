package retry

import (
	"context"
	"iter"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestBackoffDoublesUpToItsMaximum(t *testing.T) {
	for _, row := range []struct {
		backoff  Backoff
		failures int
		want     time.Duration
	}{
		{Backoff{time.Second, time.Minute}, 1, time.Second},
		{Backoff{time.Second, time.Minute}, 6, 32 * time.Second},
		{Backoff{time.Second, time.Minute}, 7, time.Minute},
		{Backoff{time.Second, time.Minute}, math.MaxInt, time.Minute},
		{Backoff{time.Hour, time.Minute}, 1, time.Minute},
		{Backoff{0, time.Minute}, math.MaxInt, 0},
	} {
		if got := row.backoff.After(row.failures); got != row.want {
			t.Errorf("%+v after %d failures: got %v, want %v", row.backoff, row.failures, got, row.want)
		}
	}
}

func TestSleepEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		began := time.Now()
		for _, row := range []struct {
			sleep, total time.Duration
			active       bool
		}{{-time.Second, 0, true}, {time.Second, time.Second, true}, {time.Hour, time.Minute, false}, {0, time.Minute, false}} {
			if got := Sleep(ctx, row.sleep); got != row.active || time.Since(began) != row.total {
				t.Errorf("Sleep(%v): got %t after %v, want %t after %v", row.sleep, got, time.Since(began), row.active, row.total)
			}
		}
	})
}

func TestLoopsEndWithTheirContext(t *testing.T) {
	for _, row := range []struct {
		name string
		loop func(context.Context, time.Duration) iter.Seq[time.Time]
		want []time.Duration
	}{
		{"Ticks", Ticks, []time.Duration{time.Minute, 2 * time.Minute}},
		{"Rounds", Rounds, []time.Duration{0, time.Minute, 2 * time.Minute}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 150*time.Second)
			defer cancel()
			began := time.Now()
			var got []time.Duration
			for now := range row.loop(ctx, time.Minute) {
				got = append(got, now.Sub(began))
			}
			if !slices.Equal(got, row.want) {
				t.Errorf("%s: got %v, want %v", row.name, got, row.want)
			}
			for range row.loop(t.Context(), time.Minute) {
				break // panics if the loop goes on
			}
		})
	}
}
