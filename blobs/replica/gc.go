package replica

import (
	"context"
	"slices"
	"time"

	"malla/blobs"
)

// gcObserveFor is how long a chunk must be observed as unreferenced before it is collected, unless
// CollectAfter is shorter. It is measured on the monotonic clock, so neither one round with a wrong
// state nor a jump of the system clock deletes anything.
const gcObserveFor = time.Hour

// gcObserveWhenFull replaces [gcObserveFor] while the disk is full. It is long enough for a node that has just
// started to learn of a running backup; see [gcHold].
const gcObserveWhenFull = 2 * holdEvery

// grace is the grace period that an unreferenced chunk gets before it is collected.
type grace struct {
	unused time.Duration // time since it was last put or kept
	seen   time.Duration // time for which it was observed as unreferenced
	short  bool          // shorter than an upload may take, so every node must confirm that no upload needs the chunk
}

// gracePeriod returns the grace period. It is shorter while the disk is full, because users then delete
// files to free space.
func (p *repair) gracePeriod(m members) grace {
	usual := grace{unused: p.r.cfg.CollectAfter, seen: min(gcObserveFor, p.r.cfg.CollectAfter)}
	if !m.full() || p.r.cfg.ShortAfter >= usual.unused || !m.allAlive() {
		return usual
	}
	return grace{unused: p.r.cfg.ShortAfter, seen: min(gcObserveWhenFull, p.r.cfg.ShortAfter), short: true}
}

// allAlive reports whether all members are online.
func (m members) allAlive() bool {
	return !slices.ContainsFunc(m.nodes, blobs.Peer.Missing)
}

// refreshUploadChunks refreshes the chunks of this node's long-running uploads on their holders. The holders
// do not know about the upload, and would otherwise collect chunks that were replicated days before
// it finishes.
func (p *repair) refreshUploadChunks(ctx context.Context) {
	start := time.Now()
	held := map[blobs.Ref]time.Time{}
	for ref := range p.r.cfg.Held {
		since, known := p.held[ref]
		if !known {
			since = start
		}
		if start.Sub(since) > p.r.cfg.CollectAfter/2 && time.Since(start) < moveFor && ctx.Err() == nil {
			if err := p.r.confirm(ctx, "", ref); err != nil {
				p.r.cfg.Logger.Warn("could not confirm a chunk of an upload in progress", "ref", ref.String(), "err", err)
			} else {
				since = start
			}
		}
		held[ref] = since
	}
	p.held = held
}

// collect deletes chunks that have been unreferenced for long enough. It deletes nothing unless
// newest is true, because a stale state may lack a record that references them.
func (p *repair) collect(ctx context.Context, m members, newest bool) {
	if p.r.hold.active() {
		p.orphans = nil
		return
	}
	now, grace := time.Now(), p.gracePeriod(m)
	unnamed := p.collectable(now, grace)
	if len(unnamed) > 0 && p.r.broken() {
		return
	}
	held := p.heldHere()
	seen := map[blobs.Ref]time.Time{}
	var ripe []agedRef
	for _, u := range unnamed {
		if held[u.ref] {
			continue
		}
		since, again := p.orphans[u.ref]
		if !again {
			since = now
		}
		seen[u.ref] = since
		if newest && again && now.Sub(since) >= grace.seen {
			ripe = append(ripe, u)
		}
	}
	p.orphans = seen
	if grace.short {
		ripe = p.unwanted(ctx, m, ripe)
	}
	p.remove(ctx, ripe, now.Add(-grace.unused))
}

// uncacheDropped removes the chunks of deleted blobs from the cache. If another blob has one too, it is fetched again.
func (p *repair) uncacheDropped(ctx context.Context) {
	if p.r.cfg.Cache == nil {
		return
	}
	for _, ref := range p.referenced.dropped {
		_ = p.r.cfg.Cache.Delete(ctx, ref) // otherwise it is evicted in its turn
	}
}

// heldHere returns the chunks of the uploads that this node knows.
func (p *repair) heldHere() map[blobs.Ref]bool {
	held := map[blobs.Ref]bool{}
	for ref := range p.r.cfg.Held {
		held[ref] = true
	}
	return held
}

// remove deletes the chunks unless they were used after the given time.
func (p *repair) remove(ctx context.Context, ripe []agedRef, unused time.Time) {
	for _, u := range ripe {
		if p.r.hold.active() {
			return
		}
		gone, err := p.r.cfg.Local.Remove(ctx, u.ref, unused)
		if err != nil {
			p.r.cfg.Logger.Warn("could not delete an unused chunk", "ref", u.ref.String(), "err", err)
		}
		if blobs.IsFullOrBroken(err) {
			return
		}
		if gone {
			delete(p.orphans, u.ref)
			p.changeStatus(func(s *Status) { s.Collected++; s.CollectedBytes += u.size })
		}
	}
}

// unwanted returns the chunks that no other node needs for an upload. An upload that started long
// ago may rely on the copies here.
func (p *repair) unwanted(ctx context.Context, m members, all []agedRef) []agedRef {
	refs := make([]blobs.Ref, len(all))
	for i, u := range all {
		refs[i] = u.ref
	}
	others := m.others(func(blobs.Peer) bool { return true })
	free, asks := map[blobs.Ref]int{}, map[string][]blobs.Ref{}
	for _, node := range others {
		asks[node] = refs
	}
	if len(all) == 0 || !p.ask(ctx, queryUnwanted, asks, func(ref blobs.Ref, yes bool) {
		if yes {
			free[ref]++
		}
	}) {
		return nil
	}
	return slices.DeleteFunc(all, func(u agedRef) bool { return free[u.ref] < len(others) })
}

// collectable returns the unreferenced chunks that were old enough at the last scan and cannot belong
// to a blob with an unreadable manifest.
func (p *repair) collectable(now time.Time, grace grace) []agedRef {
	var all []agedRef
	owing := p.referenced.unreadBlobs()
	for _, b := range p.buckets {
		for _, u := range b.unreferenced {
			if now.Sub(u.used) > grace.unused && !owing.mayOwn(u) {
				all = append(all, u)
			}
		}
	}
	return all
}

// freeing returns the size of the unreferenced chunks on this disk and the longest time until they
// are collected.
func (p *repair) freeing(m members, now time.Time) (bytes int64, until time.Duration) {
	usual := p.gracePeriod(m)
	for _, u := range p.collectable(now, grace{}) {
		since, known := p.orphans[u.ref]
		if !known {
			since = now
		}
		bytes += u.size
		until = max(until, usual.unused-now.Sub(u.used), usual.seen-now.Sub(since))
	}
	return bytes, until
}
