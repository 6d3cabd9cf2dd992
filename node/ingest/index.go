package ingest

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/media"
)

// maxIndex is the maximum size of a video index in bytes.
const maxIndex = 32 << 20

// index builds and stores the index of a video. It returns the blob and its upload id.
func (l *Importer) index(ctx context.Context, s *probeFile, info media.Info) (blobs.Blob, string, error) {
	leave, err := l.acquire(ctx, l.indexing)
	if err != nil {
		return blobs.Blob{}, "", err
	}
	defer leave()
	x, err := l.cfg.FFmpeg.Index(ctx, s.Name(), info)
	if err != nil {
		return blobs.Blob{}, "", err
	}
	data, err := x.MarshalBinary()
	if err != nil {
		return blobs.Blob{}, "", fmt.Errorf("write index: %w", err)
	}
	id := rand.Text()
	blob, err := l.cfg.Intake.Write(ctx, id, bytes.NewReader(data), maxIndex)
	if err != nil {
		return blobs.Blob{}, "", fmt.Errorf("store index: %w", err)
	}
	return blob, id, nil
}

// forget releases an upload id, whether or not a record references its blob.
func (l *Importer) forget(id string) {
	if id == "" {
		return
	}
	if err := l.cfg.Intake.Forget(id); err != nil {
		l.cfg.Logger.Warn("cannot release the upload of an index", "err", err)
	}
}

// Index returns the index of an item's video, building it if necessary.
func (l *Importer) Index(ctx context.Context, item state.Media) (media.Index, error) {
	return l.indexOf(ctx, &item)
}

// indexOf reads the index of the item's video. If none was built on import, it builds one and
// records it.
func (l *Importer) indexOf(ctx context.Context, item *state.Media) (media.Index, error) {
	if item.Content.Index.Ref.IsZero() {
		if err := l.addIndex(ctx, item); err != nil {
			return media.Index{}, err
		}
	}
	r, err := l.cfg.Blobs.Open(ctx, item.Content.Index.Ref)
	if err != nil {
		return media.Index{}, fmt.Errorf("read index: %w", err)
	}
	defer r.Close()
	return media.ReadIndex(r)
}

// addIndex builds and records the index of an item that has none.
func (l *Importer) addIndex(ctx context.Context, item *state.Media) error {
	if l.cfg.FFmpeg == nil {
		return errNoFFmpeg
	}
	s, err := l.open(ctx, item.Content.Blob)
	if err != nil {
		return fmt.Errorf("make index: %w", err)
	}
	defer s.drop()
	info := InfoOf(item.Content)
	if !s.indexed {
		if err := s.complete(); err != nil {
			return fmt.Errorf("make index: %w", err)
		}
	}
	blob, id, err := l.index(blobs.AllowDeferral(ctx), s, info)
	if err != nil {
		return fmt.Errorf("make index: %w", err)
	}
	_, err = l.cfg.Proposer.Propose(ctx, state.SetIndex{ID: item.ID, Blob: item.Content.Blob.Ref, Index: blob})
	if err != nil && !errors.Is(err, state.ErrStale) {
		return err
	}
	l.forget(id)
	item.Content.Index = blob
	return nil
}
