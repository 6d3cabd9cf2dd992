package probe

import (
	"context"
	"sync/atomic"

	"malla/blobs"
	"malla/node/ffmpeg"
)

// watchIndexing returns the context in which to index a blob. Call done afterwards.
func (p *Prober) watchIndexing(ctx context.Context, blob blobs.Blob) (_ context.Context, done func()) {
	moved := new(atomic.Int64)
	p.indexed.Store(blob.Ref, moved)
	return ffmpeg.WithActivity(ctx, moved), func() { p.indexed.CompareAndDelete(blob.Ref, moved) }
}

// IndexProgress returns how much of a blob this node has read for its index, from 0 to 1. It is 0 unless that is in progress.
func (p *Prober) IndexProgress(blob blobs.Blob) float64 {
	const most = 0.99 // a file that is unusual is read again
	moved, ok := p.indexed.Load(blob.Ref)
	if !ok {
		return 0
	}
	return min(float64(moved.(*atomic.Int64).Load())/float64(max(1, blob.Size)), most)
}
