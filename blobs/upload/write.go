package upload

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"malla/blobs"
)

// Write stores the content of r, at most limit bytes, and returns once the blob is replicated.
// After an error nothing of it remains. Until Forget(id) is called, Discard(id) undoes the write.
// Pass an empty id if that is not needed.
func (s *Store) Write(ctx context.Context, id string, r io.Reader, limit int64) (blobs.Blob, error) {
	return s.store(ctx, id, func(c *chunker) error { return c.fill(ctx, s.watched(id, 0, r), min(limit, blobs.MaxBlobSize)) })
}

func (s *Store) watched(id string, offset int64, r io.Reader) io.Reader {
	if s.cfg.Watch == nil || id == "" {
		return r
	}
	return s.cfg.Watch(id, offset, r)
}

// store creates a blob from the bytes that fill writes.
func (s *Store) store(ctx context.Context, id string, fill func(*chunker) error) (blobs.Blob, error) {
	work := NewID() // two writes under one id must not share files
	if id == "" {
		id = work
		defer s.Forget(id)
	}
	path := func(chunk int) string { return filepath.Join(s.cfg.Dir, fmt.Sprintf("%s.%d.part", work, chunk)) }
	u := &upload{id: id, writer: id, single: true, state: state{updated: time.Now()}}
	u.busy.Lock() // prevents a Discard during the write
	defer u.busy.Unlock()
	u.noteLocal(ctx)
	s.add(u)
	c := newChunker(s.cfg, id, path, func(chunk chunkDone) error {
		u.apply(entry{At: time.Now(), Chunk: &chunk})
		return nil
	})
	err := fill(c)
	var blob blobs.Blob
	if err == nil {
		blob, err = c.finish(ctx)
	}
	if err != nil {
		s.remove(id)
		c.stop()
		s.discard(ctx, id, c.tried)
		return blobs.Blob{}, err
	}
	u.apply(entry{At: time.Now(), Done: &blob})
	return blob, nil
}

// discard removes chunks even if ctx is canceled, which is often the reason for discarding. Chunks
// on unreachable nodes are left to the garbage collector.
func (s *Store) discard(ctx context.Context, id string, refs []blobs.Ref) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	if err := s.cfg.Dest.Discard(ctx, id, slices.Clone(refs)); err != nil {
		s.cfg.Logger.WarnContext(ctx, "chunks of a rejected upload are left for garbage collection", "upload", id, "err", err)
	}
}
