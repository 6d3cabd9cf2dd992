package replica

import (
	"context"
	"maps"
	"slices"
	"time"

	"malla/blobs"
)

// settledAfter is how old a directory's last change must be before a listing can be reused. Two
// changes within the resolution of the file system's clock look like one.
const settledAfter = 2 * time.Second

// buckets groups chunks by the first byte of their refs. A bucket is immutable; a new scan replaces
// it.
type buckets [256]*bucket

// bucket is the result of scanning the chunks with one first byte.
type bucket struct {
	stamp   time.Time // the directory's modification time before the scan
	settled bool      // whether any later change would alter stamp

	chunks, bytes               int64 // on this disk
	referenced, referencedBytes int64 // of those, referenced by the state
	missing                     []sizedRef
	pinned                      []sizedRef // also missing, but only because users want a copy here
	surplus                     []agedRef  // referenced, but belonging on other nodes
	unreferenced                []agedRef
	pairs                       []sharedDigests // index into members.nodes -> the chunks shared with that node
}

type sizedRef struct {
	ref  blobs.Ref
	size int64
}

type agedRef struct {
	ref  blobs.Ref
	size int64
	used time.Time // as of the last scan
}

// sharedDigests summarizes the chunks that this node and another node should both have.
type sharedDigests struct {
	want digest // all of them
	here digest // those that are on this disk
}

// refresh rescans the buckets whose chunks changed on disk or in the state. In an idle mesh this
// costs 256 stat calls.
func (p *repair) refresh(ctx context.Context, m members, lacks lacksFunc, changed *[256]bool) error {
	var stale [256]bool
	var stamps [256]time.Time
	for i := range p.buckets {
		var err error
		if stamps[i], err = p.r.cfg.Local.Stamp(byte(i)); err != nil {
			return err
		}
		b := p.buckets[i]
		stale[i] = b == nil || changed[i] || p.used[i] || !b.settled || !b.stamp.Equal(stamps[i])
	}
	if !slices.Contains(stale[:], true) {
		return nil
	}
	wanted := p.referenced.in(&stale)
	for i := range stale {
		if !stale[i] {
			continue
		}
		began := time.Now()
		b, err := p.fill(ctx, m, lacks, byte(i), wanted[i])
		if err != nil {
			return err
		}
		b.stamp, b.settled = stamps[i], began.Sub(stamps[i]) > settledAfter
		p.buckets[i], p.used[i] = b, false
	}
	return nil
}

// fill builds a bucket by merging the sorted lists of wanted and stored chunks.
func (p *repair) fill(ctx context.Context, m members, lacks lacksFunc, first byte, wanted []sizedRef) (*bucket, error) {
	b := &bucket{pairs: make([]sharedDigests, len(m.nodes))}
	self := m.index(m.self)
	full := m.full() // other nodes stand in for the chunks it lacks
	holders := make([]int, 0, m.copies)
	count := func(w sizedRef, here bool) (mine bool) {
		holders = m.holders(holders[:0], w.ref, lacks)
		if mine = slices.Contains(holders, self); mine && (here || !full) {
			for _, h := range holders {
				b.pairs[h].want.add(w.ref)
				if here {
					b.pairs[h].here.add(w.ref)
				}
			}
		}
		return mine
	}
	pinned := maps.Clone(p.pinned.buckets[first]) // those not seen yet
	missing := func(w sizedRef) {
		if count(w, false) {
			b.missing = append(b.missing, w)
			delete(pinned, w.ref)
		}
	}
	err := p.r.cfg.Local.In(ctx, first, func(ref blobs.Ref, size int64, used time.Time) error {
		b.chunks++
		b.bytes += size
		_, keep := pinned[ref]
		delete(pinned, ref)
		for len(wanted) > 0 && compareRefs(wanted[0].ref, ref) < 0 {
			missing(wanted[0])
			wanted = wanted[1:]
		}
		if len(wanted) == 0 || wanted[0].ref != ref {
			if !keep {
				b.unreferenced = append(b.unreferenced, agedRef{ref, size, used})
			}
			return nil
		}
		b.referenced++
		b.referencedBytes += size
		if !count(wanted[0], true) && !keep {
			b.surplus = append(b.surplus, agedRef{ref, size, used})
		}
		wanted = wanted[1:]
		return nil
	})
	for _, w := range wanted {
		missing(w)
	}
	for ref, size := range pinned {
		b.pinned = append(b.pinned, sizedRef{ref, size})
	}
	return b, err
}

// lacks reports whether the chunk is missing from the bucket.
func (b *bucket) lacks(ref blobs.Ref) bool {
	if b == nil {
		return false
	}
	_, found := slices.BinarySearchFunc(b.missing, ref, func(s sizedRef, ref blobs.Ref) int { return compareRefs(s.ref, ref) })
	return found
}
