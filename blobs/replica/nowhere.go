package replica

import (
	"context"
	"errors"
	"slices"

	"malla/blobs"
)

// Nowhere returns the blobs with a chunk for which every node has answered that it has no copy.
func (r *Replica) Nowhere(ctx context.Context, all []blobs.Blob) []blobs.Blob {
	if slices.ContainsFunc(r.members().nodes, blobs.Peer.Missing) {
		return nil
	}
	return slices.DeleteFunc(r.Uncopied(ctx, all), func(b blobs.Blob) bool {
		return !errors.Is(r.CheckReadable(ctx, b), blobs.ErrNotFound)
	})
}

// CheckReadable returns the first error from opening the manifest and the chunks of a blob.
func (r *Replica) CheckReadable(ctx context.Context, b blobs.Blob) error {
	m, err := r.Manifest(ctx, b.Ref)
	if err != nil {
		return err
	}
	for _, ref := range append([]blobs.Ref{b.Ref}, m.Chunks...) { // the manifest may be only in memory
		c, err := r.OpenChunk(ctx, ref)
		if err != nil {
			return err
		}
		c.Close()
	}
	return nil
}
