package probe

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
func (p *Prober) Reprobe(ctx context.Context, item state.Media) state.Media {
	if p.cfg.FFmpeg == nil || !p.cfg.State.View().NeedsProbe(&item) {
		return item
	}
	ref := item.Content.Blob.Ref
	if err := p.reprobe(ctx, item.Content); err != nil {
		p.cfg.Logger.InfoContext(ctx, "cannot update the description of a file yet", "media", item.ID, "err", err)
	}
	if now, ok := p.cfg.State.View().Media(item.ID); ok && now.Content.Blob.Ref == ref {
		item.Content, item.Modified = now.Content, now.Modified
	}
	return item
}

func (p *Prober) reprobe(ctx context.Context, old state.Content) error {
	info, err := p.Info(ctx, old.Blob)
	if err != nil {
		return err
	}
	info.Tags, info.Created = nil, ""
	reset := info.NeedsStream() || info.Main().Index != InfoOf(old).Main().Index || math.Abs(info.Duration-old.Duration) > 1
	ctx, cancel := context.WithTimeout(ctx, reprobeCommit)
	defer cancel()
	_, err = p.cfg.Proposer.Propose(ctx, state.UpdateContent{Content: Describe(old.Blob, info), Reset: reset})
	return err
}
