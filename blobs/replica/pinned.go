package replica

import (
	"context"
	"maps"
	"slices"

	"malla/blobs"
)

// pinnedChunks lists the chunks that this node stores because users want a copy in its zone. They
// come on top of placement: other nodes do not count on them, but readers in the zone find them.
type pinnedChunks struct {
	buckets   [256]map[blobs.Ref]int64     // by the first byte of the ref: chunk -> its size
	manifests map[blobs.Ref]blobs.Manifest // of the pinned blobs with several chunks
	unread    bool                         // some manifest could not be read
}

// updatePinned finds the pinned chunks that belong on this node, and marks the buckets that changed.
// In a zone of several nodes, each chunk goes to the one that placement prefers, which may hold it
// anyway.
func (p *repair) updatePinned(ctx context.Context, m members, changed *[256]bool) {
	now, self := pinnedChunks{manifests: map[blobs.Ref]blobs.Manifest{}}, m.index(m.self)
	elsewhere := func(i int) bool { return !m.counting[i] || zoneOf(m.nodes[i]) != zoneOf(m.nodes[self]) }
	add := func(ref blobs.Ref, size int64) {
		if !slices.Contains(m.places.First(nil, ref, 1, elsewhere), self) {
			return
		}
		if now.buckets[ref[0]] == nil {
			now.buckets[ref[0]] = map[blobs.Ref]int64{}
		}
		now.buckets[ref[0]][ref] = size
	}
	for blob := range p.r.cfg.Pinned {
		manifest, small := deriveManifest(blob)
		if !small {
			var known bool
			if manifest, known = p.pinned.manifests[blob.Ref]; !known {
				var err error
				manifest, err = p.r.manifest(ctx, blob.Ref)
				known = err == nil
			}
			if known {
				now.manifests[blob.Ref] = manifest
			}
			now.unread = now.unread || !known
		}
		add(blob.Ref, manifestSize(blobs.ChunkCount(blob.Size)))
		for i, ref := range manifest.Chunks {
			add(ref, manifest.ChunkLen(i))
		}
	}
	for i, before := range p.pinned.buckets {
		changed[i] = changed[i] || !maps.Equal(before, now.buckets[i])
	}
	p.pinned = now
}

// fetchPinned fetches the pinned chunks that this disk lacks. Its results are those of
// [repair.fetchMissing].
func (p *repair) fetchPinned(ctx context.Context, m members) (left, late bool) {
	var missing []sizedRef
	for _, b := range p.buckets {
		missing = append(missing, b.pinned...)
	}
	before := p.done()
	// A chunk that no node has is not lost: its served folder may only be disconnected.
	failed, rest, err := p.fetchAll(ctx, m, rotated(missing), &lossTracker{seen: map[blobs.Ref]span{}})
	return failed > 0 || len(rest) > 0 || p.pinned.unread, err == nil && len(rest) > 0 && p.done() > before
}
