package probe

import (
	"context"

	"malla/cluster/state"
	"malla/node/input"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// TrackSizes is [mediafile.TrackSizes] for an item, which may be an upload that has begun early. What cannot be read is left out.
func (p *Prober) TrackSizes(ctx context.Context, item *state.Media) map[int]int64 {
	if media.Container(item.Content.Container) != media.Matroska {
		return nil
	}
	blob := item.Content.Blob
	from := input.Stored(p.cfg.Blobs, blob)
	if u, _ := p.cfg.State.View().Upload(string(item.ID)); u.Early != nil && blob.Ref.IsProvisional() {
		from = input.Arriving(p.cfg.Blobs, p.cfg.Arriving, &u, u.Early.Tail, min(blob.Size/2, maxHead))
	}
	f := from.Unlinked(p.reading(ctx, item))
	defer f.Close()
	return mediafile.TrackSizes(f, blob.Size)
}
