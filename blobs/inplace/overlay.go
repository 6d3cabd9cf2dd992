package inplace

import (
	"context"
	"errors"

	"malla/blobs"
)

// Overlay returns a store that looks for chunks in the files first and then in cache.
func (s *Store) Overlay(cache blobs.Store) blobs.Store { return overlay{cache, s} }

type overlay struct {
	blobs.Store
	files *Store
}

// ServedPath is [Store.ServedPath].
func (o overlay) ServedPath(manifest blobs.Ref) (string, bool) { return o.files.ServedPath(manifest) }

// Link creates dst as a hard link to a chunk in the cache.
func (o overlay) Link(ctx context.Context, ref blobs.Ref, dst string) error {
	if cache, ok := o.Store.(interface {
		Link(ctx context.Context, ref blobs.Ref, dst string) error
	}); ok {
		return cache.Link(ctx, ref, dst)
	}
	return blobs.ErrNotFound
}

func (o overlay) Open(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	c, err := o.files.Open(ctx, ref)
	if err == nil || ref.IsProvisional() {
		return c, err
	}
	cached, none := o.Store.Open(ctx, ref)
	if errors.Is(none, blobs.ErrNotFound) {
		return nil, err // the more specific error
	}
	return cached, none
}
