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
