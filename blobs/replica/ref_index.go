package replica

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"malla/blobs"
)

// refIndex indexes the blobs and chunks that the replicated state references.
type refIndex struct {
	small       smallBlobSet                  // blobs of at most one chunk, with the usual number of copies
	blobs       map[blobs.Ref]*referencedBlob // all other blobs, by manifest
	unavailable []blobs.Blob                  // blobs whose manifest could not be read, but may exist on some node
	lost        []blobs.Blob                  // blobs whose manifest no node has
	untried     bool                          // whether time ran out before each manifest was tried once
	freed       map[blobs.Ref]bool            // chunks of blobs that are no longer referenced
	dropped     []blobs.Ref                   // those of them that the last update has found
	round       uint64                        // counts updates
	overrides   *copyOverrides
	manifest    func(ctx context.Context, ref blobs.Ref) (blobs.Manifest, error)
}

type referencedBlob struct {
	size   int64 // of the blob
	chunks []blobs.Ref
	read   bool
	round  uint64 // the last update that saw it referenced
	tried  uint64 // the last update that tried to read its manifest
	copies blobs.Copies
}

func newRefIndex(manifest func(context.Context, blobs.Ref) (blobs.Manifest, error), uneven *copyOverrides) refIndex {
	return refIndex{
		small:     smallBlobSet{fresh: map[blobs.Ref]*smallBlob{}},
		blobs:     map[blobs.Ref]*referencedBlob{},
		freed:     map[blobs.Ref]bool{},
		overrides: uneven,
		manifest:  manifest,
	}
}

// update reads the manifests of newly referenced blobs, drops blobs that are no longer referenced,
// and returns which buckets changed. It spends at most [moveFor] on unreadable manifests; the next
// update starts with others. It returns only ctx's error.
func (n *refIndex) update(ctx context.Context, each iter.Seq2[blobs.Blob, blobs.Copies], none *lossTracker) (changed [256]bool, err error) {
	n.round++
	n.unavailable, n.lost, n.dropped, n.untried = nil, nil, nil, false
	var unread []blobs.Blob
	some := len(n.overrides.all()) > 0 // whether any blob has, or had, a custom number of copies
	for blob, copies := range each {
		some = some || copies != (blobs.Copies{})
		if copies == (blobs.Copies{}) && n.blobs[blob.Ref] == nil {
			if known, added := n.small.see(blob, uint32(n.round)); known {
				if added {
					changed[blob.Ref[0]], changed[blob.SHA256[0]] = true, true
				}
				continue
			}
		}
		b := n.blobs[blob.Ref]
		if b != nil && b.round == n.round {
			b.copies = b.copies.Merge(copies)
			continue
		}
		if b == nil {
			b = &referencedBlob{}
			n.blobs[blob.Ref] = b
			changed[blob.Ref[0]] = true
		}
		b.round, b.copies = n.round, copies
		if m, known := deriveManifest(blob); !b.read && known { // a small blob with a custom number of copies
			b.setChunks(m, &changed)
		}
		if !b.read {
			unread = append(unread, blob)
		}
	}
	if err := n.read(ctx, unread, none, &changed); err != nil {
		return changed, err
	}
	n.small.drop(uint32(n.round), func(x *smallBlob) {
		changed[x.ref[0]], changed[x.chunk[0]] = true, true
		if x.size > 0 {
			n.free(x.chunk)
		}
	})
	for ref, b := range n.blobs {
		if b.round != n.round {
			changed[ref[0]] = true
			mark(&changed, b.chunks)
			delete(n.blobs, ref)
			n.free(b.chunks...)
		}
	}
	if some {
		n.overrides.update(n, &changed)
	}
	return changed, nil
}

func (n *refIndex) free(chunks ...blobs.Ref) {
	for _, c := range chunks {
		n.freed[c] = true
	}
	n.dropped = append(n.dropped, chunks...)
}

// read reads manifests, least recently tried first.
func (n *refIndex) read(ctx context.Context, unread []blobs.Blob, none *lossTracker, changed *[256]bool) error {
	slices.SortStableFunc(unread, func(a, b blobs.Blob) int { return cmp.Compare(n.blobs[a.Ref].tried, n.blobs[b.Ref].tried) })
	failing := time.Duration(0) // time spent on failed reads
	for _, blob := range unread {
		b, start := n.blobs[blob.Ref], time.Now()
		if failing <= moveFor {
			b.tried = n.round
			m, err := n.manifest(blobs.Temporary(ctx, b.copies.Temporary), blob.Ref)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if none.record(blob.Ref, err); err == nil {
				b.setChunks(m, changed)
				continue
			}
			failing += time.Since(start)
		}
		if none.isLost(blob.Ref) {
			n.lost = append(n.lost, blob)
			continue
		}
		n.unavailable = append(n.unavailable, blob)
		n.untried = n.untried || b.tried == 0
	}
	return nil
}

// setChunks records the manifest's chunks.
func (b *referencedBlob) setChunks(m blobs.Manifest, changed *[256]bool) {
	b.size, b.chunks, b.read = m.Size, m.Chunks, true
	mark(changed, b.chunks)
}

// deriveManifest derives the manifest of a blob of at most one chunk from the blob's size and hash. It
// reports whether that was possible.
func deriveManifest(blob blobs.Blob) (m blobs.Manifest, ok bool) {
	if blob.Size > blobs.ChunkSize {
		return m, false
	}
	m = blobs.Manifest{Size: blob.Size, SHA256: blob.SHA256}
	if blob.Size > 0 {
		m.Chunks = []blobs.Ref{blob.SHA256}
	}
	return m, m.Blob().Ref == blob.Ref
}

func mark(changed *[256]bool, chunks []blobs.Ref) {
	for _, c := range chunks {
		changed[c[0]] = true
	}
}

// in returns the referenced chunks and manifests of the selected buckets, sorted within each
// bucket.
func (n *refIndex) in(which *[256]bool) [256][]sizedRef {
	var all [256][]sizedRef
	add := func(ref blobs.Ref, size int64) {
		if which[ref[0]] {
			all[ref[0]] = append(all[ref[0]], sizedRef{ref, size})
		}
	}
	for x := range n.small.all() {
		if which[x.ref[0]] {
			m := x.manifest()
			add(m.Blob().Ref, manifestSize(len(m.Chunks)))
		}
		if x.size > 0 {
			add(x.chunk, int64(x.size))
		}
	}
	for ref, list := range n.blobs {
		add(ref, manifestSize(len(list.chunks)))
		for i, c := range list.chunks {
			add(c, min(blobs.ChunkSize, list.size-int64(i)*blobs.ChunkSize))
		}
	}
	for i := range all {
		slices.SortFunc(all[i], func(a, b sizedRef) int { return compareRefs(a.ref, b.ref) })
		all[i] = slices.CompactFunc(all[i], func(a, b sizedRef) bool { return a.ref == b.ref })
	}
	return all
}

// manifestSize returns the encoded size of a manifest with the given number of chunks.
func manifestSize(chunks int) int64 { return 48 + int64(chunks*refSize) }

// unreadBlobs identifies apparently unreferenced chunks that may belong to blobs with unreadable
// manifests. It matches by size, which is all that is known about such chunks.
type unreadBlobs struct {
	away, lost map[int64]bool // sets of chunk sizes; -1 matches any size
	freed      map[blobs.Ref]bool
}

func (n *refIndex) unreadBlobs() unreadBlobs {
	return unreadBlobs{chunkSizes(n.unavailable), chunkSizes(n.lost), n.freed}
}

func chunkSizes(all []blobs.Blob) map[int64]bool {
	sizes := map[int64]bool{}
	for _, b := range all {
		switch last := b.Size % blobs.ChunkSize; {
		case b.Size <= blobs.ChunkSize:
			sizes[-1] = true // the blob does not match what the state says
		case last > 0:
			sizes[last] = true
			fallthrough
		default:
			sizes[blobs.ChunkSize] = true
		}
	}
	return sizes
}

// mayOwn reports whether the chunk may belong to such a blob. Lost manifests do not protect the
// chunks of deleted blobs; otherwise space could never be freed again.
func (o unreadBlobs) mayOwn(u agedRef) bool {
	return o.away[-1] || o.away[u.size] || (o.lost[-1] || o.lost[u.size]) && !o.freed[u.ref]
}
