package ffmpeg

import (
	"context"
	"sync/atomic"
)

type activityKey struct{}

// WithActivity returns a context in which a [Runner] adds the bytes that it and its children read and write to
// moved. Reading a large file can take many minutes without any other sign of progress.
func WithActivity(ctx context.Context, moved *atomic.Int64) context.Context {
	return context.WithValue(ctx, activityKey{}, moved)
}

// activityOf returns the counter of [WithActivity], or one that nobody reads.
func activityOf(ctx context.Context) *atomic.Int64 {
	if moved, ok := ctx.Value(activityKey{}).(*atomic.Int64); ok {
		return moved
	}
	return new(atomic.Int64)
}

// AddActivity counts bytes for [WithActivity].
func AddActivity(ctx context.Context, bytes int) { activityOf(ctx).Add(int64(bytes)) }

// A Phase is a part of a task for which FFmpeg reports no progress. Its bytes for [WithActivity] show that instead.
type Phase string

const (
	Reading  Phase = "read"  // the input is fetched, or searched before it is converted
	Checking Phase = "check" // the output is compared with the input
	Storing  Phase = "store"
)

type phaseKey struct{}

// WithPhases returns a context in which [BeginPhase] calls begin.
func WithPhases(ctx context.Context, begin func(p Phase, bytes int64)) context.Context {
	return context.WithValue(ctx, phaseKey{}, begin)
}

// BeginPhase announces work that moves about that many bytes. It lasts until the next phase, or until FFmpeg reports progress.
func BeginPhase(ctx context.Context, p Phase, bytes int64) {
	if begin, ok := ctx.Value(phaseKey{}).(func(Phase, int64)); ok {
		begin(p, bytes)
	}
}
