package cli

import (
	"context"
	"runtime"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"
)

func TestGarbageIsReleasedWhenIdle(t *testing.T) {
	const garbage = 128 << 20
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go releaseWhenIdle(ctx)
		runtime.KeepAlive(make([]byte, garbage))
		_, busy := memoryUse()
		<-time.After(5 * idleTime) // no real time passes
		if _, idle := memoryUse(); idle > busy-garbage/2 {
			t.Errorf("the process holds %d MiB, and held %d MiB with the garbage", idle>>20, busy>>20)
		}
	})
}

func TestGarbageIsBounded(t *testing.T) {
	for _, row := range []struct {
		live, expected uint64 // MiB
		want           int    // per cent
	}{
		{10, 0, 325},
		{50, 0, 105},
		{384, 0, 105},
		{1 << 10, 0, 55},
		{2 << 10, 0, 35},
		{20 << 10, 0, 25},
		{10, 1 << 10, 15_000},
		{1 << 10, 1 << 10, 55},
		{2 << 10, 1 << 10, 35},
	} {
		if got := gcPercent(row.live<<20, row.expected<<20, maxGarbage); got < row.want-row.want/10 || got > row.want+row.want/10 {
			t.Errorf("with %d MiB in use, and %d soon, there may be %d %% of garbage, want about %d", row.live, row.expected, got, row.want)
		}
	}
}

func TestSmallMachinesHaveLessGarbage(t *testing.T) {
	for memory, want := range map[uint64]uint64{512 << 20: 32 << 20, 1 << 30: 64 << 20, 4 << 30: 256 << 20, 64 << 30: 384 << 20} {
		if got := garbageAllowance(memory); got != want {
			t.Errorf("with %d MiB of memory: %d MiB, want %d", memory>>20, got>>20, want>>20)
		}
	}
}
