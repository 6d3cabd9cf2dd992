package cli

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"

	"malla/blobs/retry"
	"malla/cluster/cgroup"
)

// By default Go's garbage collector waits until there is as much garbage as live memory. With a
// million files that is gigabytes, too much for a small machine.

// maxGarbage is the garbage allowance in bytes. A fifth of the live memory beyond that size is
// allowed in addition.
const maxGarbage = 384 << 20

// garbageAllowance returns the garbage allowance for a node with the given memory limit. With one gigabyte,
// FFmpeg needs more than half of it for a full HD film.
func garbageAllowance(memory uint64) uint64 { return min(maxGarbage, memory/16) }

// minGarbageDivisor is the divisor for the part of the allowance that is always granted. Without it, a
// node with a small library would collect a hundred times a second during a scan.
const minGarbageDivisor = 12

// expectedHeap is the number of bytes that will soon be live. While a node loads its state, nothing
// that it keeps is garbage, and every collection scans all of it. So collection is put off until
// the heap has reached that size.
var expectedHeap atomic.Uint64

// tuneGC makes the garbage collector run earlier when the heap is large or the node is idle, unless GOGC is set.
func tuneGC(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}
	free := uint64(maxGarbage)
	if _, memory, err := cgroup.Memory(ctx); err == nil {
		free = garbageAllowance(memory)
	}
	retuneGC(gcTuning{free, 100})
	go releaseWhenIdle(ctx)
}

// A node is idle if it has allocated less than idleBytes in idleTime.
const (
	idleTime  = 3 * time.Second
	idleBytes = 2 << 20
)

// releaseWhenIdle returns garbage to the system after a burst of work. Go keeps the allowance for ever.
func releaseWhenIdle(ctx context.Context) {
	var before, least uint64
	for range retry.Ticks(ctx, idleTime) {
		allocated, held := memoryUse()
		if allocated-before < idleBytes && worthReleasing(held, least) {
			debug.FreeOSMemory()
			allocated, least = memoryUse()
		}
		before, least = allocated, min(least, held)
	}
}

// worthReleasing reports whether the process has grown enough, from its least size since the last release, to pay
// for a collection.
func worthReleasing(held, least uint64) bool { return held > least+max(32<<20, least/8) }

// memoryUse returns the bytes that were ever allocated, and those that the process holds now.
func memoryUse() (allocated, held uint64) {
	of := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(of)
	return of[0].Value.Uint64(), of[1].Value.Uint64() - of[2].Value.Uint64()
}

// gcTuning holds the garbage allowance in bytes and the current GC percentage.
type gcTuning struct {
	allowance uint64
	percent   int
}

// retuneGC adjusts the GC percentage, and arranges to run again after the next collection.
func retuneGC(g gcTuning) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	if next := gcPercent(live[0].Value.Uint64(), expectedHeap.Load(), g.allowance); next != g.percent {
		g.percent = next
		debug.SetGCPercent(next)
	}
	runtime.AddCleanup(new([64]byte), retuneGC, g)
}

// expectHeap sets the expected size of the live heap until done is called.
func expectHeap(bytes uint64) (done func()) {
	expectedHeap.Store(bytes)
	runtime.GC() // cheap: the heap is still almost empty
	return func() { expectedHeap.Store(0) }
}

// gcPercent returns the allowed garbage as a percentage of the live heap. It changes in steps,
// because every change stops the world.
func gcPercent(live, expected, free uint64) int {
	most := max(live, expected)
	most += min(max(most, free/minGarbageDivisor), free+(most-min(most, free))/5)
	live = max(live, 4<<20) // Go's minimum heap size
	return int((most-live)*20/live+1) * 5
}
