package ingest

import (
	"context"
	"math"
	"time"

	"malla/cluster/state"
)

// reprobeCommit is how long recording a probe may take. Playback must go on without a majority.
const reprobeCommit = 2 * time.Second

// Reprobe returns the item with a current description. It probes an item that was added below format
// level 9 again, once. If that fails, it returns the item as it is.
func (l *Importer) Reprobe(ctx context.Context, item state.Media) state.Media {
	if l.cfg.FFmpeg == nil || !l.cfg.State.View().NeedsProbe(&item) {
		return item
	}
	ref := item.Content.Blob.Ref
	if err := l.reprobe(ctx, item.Content); err != nil {
		l.cfg.Logger.InfoContext(ctx, "cannot update the description of a file yet", "media", item.ID, "err", err)
	}
	if now, ok := l.cfg.State.View().Media(item.ID); ok && now.Content.Blob.Ref == ref {
		item.Content, item.Modified = now.Content, now.Modified
	}
	return item
}

func (l *Importer) reprobe(ctx context.Context, old state.Content) error {
	info, told, err := l.skim(ctx, old.Blob)
	if err != nil {
		return err
	}
	if !told {
		s, err := l.open(ctx, old.Blob)
		if err != nil {
			return err
		}
		defer s.drop()
		if info, err = l.probe(ctx, s, old.Blob); err != nil {
			return err
		}
	}
	info.Tags, info.Created = nil, ""
	reset := info.NeedsStream() || info.Main().Index != InfoOf(old).Main().Index || math.Abs(info.Duration-old.Duration) > 1
	ctx, cancel := context.WithTimeout(ctx, reprobeCommit)
	defer cancel()
	_, err = l.cfg.Proposer.Propose(ctx, state.UpdateContent{Content: Describe(old.Blob, info), Reset: reset})
	return err
}
