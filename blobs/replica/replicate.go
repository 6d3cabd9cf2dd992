package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"malla/blobs"
)

// Spread moves the file at path into the local store as the chunk ref and replicates it. It returns
// once as many copies as [Config].Ack requires are durable on distinct nodes, starting with this
// one, and in two zones if a second one can be reached. The other copies are made in the background. The caller must have hashed the content. After
// an error the chunk may be on some nodes, and the caller should Discard it.
//
// The error is [blobs.ErrFull] if this disk or too many others are full, and [blobs.ErrUnavailable]
// if too few nodes are reachable.
func (r *Replica) Spread(ctx context.Context, upload string, ref blobs.Ref, path string) error {
	upload = blobs.UploadName(ctx, upload)
	if _, err := r.cfg.Local.Adopt(ctx, upload, ref, path); err != nil {
		return err
	}
	return r.replicate(ctx, upload, ref)
}

// replicate copies a local chunk to its other holders.
func (r *Replica) replicate(ctx context.Context, upload string, ref blobs.Ref) error {
	sp := r.newReplication(ctx, upload, ref)
	if sp.want == 0 && sp.enough() {
		return nil
	}
	if !r.begin(sp) {
		return errStopping
	}
	select {
	case err := <-sp.acked:
		if err == nil {
			break
		}
		<-sp.done
		return err
	case <-ctx.Done():
		r.windDown(sp)
		return context.Cause(ctx)
	}
	// Back-pressure: if too many replications are running in the background, wait for this one.
	select {
	case r.backgroundSlots <- struct{}{}:
		sp.moveToBackground()
	case <-sp.done:
	case <-ctx.Done():
	}
	return nil
}

// windDown cancels the replications after giving them a moment to finish. A transfer that is
// canceled between its last byte and the response could create a copy after the chunk was
// discarded.
func (r *Replica) windDown(all ...*replication) {
	late := time.NewTimer(r.cfg.SlowAfter)
	defer late.Stop()
	for _, sp := range all {
		select {
		case <-sp.done:
		case <-late.C:
			late.Reset(0) // do not wait for the others either
		}
		sp.cancel()
		<-sp.done
	}
}

// begin starts sp and registers it for Close and Discard. It returns false if the Replica is
// closed.
func (r *Replica) begin(sp *replication) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		sp.cancel()
		return false
	}
	if r.replications[sp.upload] == nil {
		r.replications[sp.upload] = map[*replication]struct{}{}
	}
	r.replications[sp.upload][sp] = struct{}{}
	r.wg.Go(func() {
		sp.run()
		r.mu.Lock()
		delete(r.replications[sp.upload], sp)
		if len(r.replications[sp.upload]) == 0 {
			delete(r.replications, sp.upload)
		}
		r.mu.Unlock()
		close(sp.done)
		sp.release(r.backgroundSlots)
	})
	return true
}

// replication is the replication of one chunk to its other holders.
type replication struct {
	r      *Replica
	upload string
	ref    blobs.Ref
	m      members
	want   int // copies to make on them
	need   int // of those, how many before the write is acknowledged
	here   int // copies on this node: 1, or 0 if they do not count
	full   int // live nodes that were skipped because they are full

	// Only run changes these.
	needZones int          // zones with a copy before the write is acknowledged
	targets   []blobs.Peer // other nodes that were not asked yet, best first
	running   []*push
	made      []blobs.Peer    // other nodes that have a copy
	zones     map[string]bool // zones that have one

	ctx    context.Context
	cancel context.CancelFunc
	acked  chan error    // receives the result: nil as soon as need is met
	done   chan struct{} // closed when the replication has ended

	mu           sync.Mutex // guards the field below
	inBackground bool       // whether it holds a slot of [Replica.backgroundSlots]
}

func (r *Replica) newReplication(ctx context.Context, upload string, ref blobs.Ref) *replication {
	m, route := r.members(), blobs.RouteOf(ctx)
	routed := upload == blobs.TempUpload && !m.zoned
	if upload == blobs.TempUpload {
		m.copies = min(m.copies, blobs.TempCopies)
	}
	if routed && route.Single {
		m.copies = 1
	}
	sp := &replication{
		r: r, upload: upload, ref: ref, m: m, zones: map[string]bool{},
		here:  1,
		full:  len(m.others(func(p blobs.Peer) bool { return p.Full && p.CopiesCount() })),
		acked: make(chan error, 1),
		done:  make(chan struct{}),
	}
	if m.draining() {
		sp.here = 0
	} else {
		sp.zones[zoneOf(m.peer(m.self))] = true
	}
	sp.needZones = m.zonesToAck()
	sp.need = m.acks(r.target.Load().ack) - sp.here
	writers := m.writers(ref)
	if routed {
		writers = moveToFront(moveToFront(writers, route.Home), m.self)
	}
	for i, id := range writers {
		if id == m.self {
			continue
		}
		sp.targets = append(sp.targets, m.peer(id))
		if i < m.copies {
			sp.want++
		}
	}
	slices.SortStableFunc(sp.targets[:sp.want], func(a, b blobs.Peer) int { return cmp.Compare(a.Latency, b.Latency) })
	// Fallback nodes replace full and dead holders. The local copy counts.
	sp.want = max(sp.want, sp.need)
	// The replication outlives the request, but not the Replica.
	sp.ctx, sp.cancel = context.WithCancel(context.WithoutCancel(ctx))
	return sp
}

// moveToFront makes a node the first, if it is in the list.
func moveToFront(nodes []string, node string) []string {
	if i := slices.Index(nodes, node); i > 0 {
		copy(nodes[1:], nodes[:i])
		nodes[0] = node
	}
	return nodes
}

// A push is the transfer of the chunk to one node.
type push struct {
	to      blobs.Peer
	moved   atomic.Bool // data has moved since the last check
	stalled bool        // another node was asked in its place
	err     error
}

// run copies the chunk to sp.want nodes in parallel, and tries the next node for each one that
// fails or stalls.
func (sp *replication) run() {
	defer sp.cancel()
	results := make(chan *push, len(sp.targets))
	check := time.NewTicker(sp.r.cfg.SlowAfter)
	defer check.Stop()
	var errs []error
	for {
		if sp.enough() {
			sp.answer(nil)
			if sp.m.policy.Paused { // repair makes these copies later
				sp.targets = slices.DeleteFunc(sp.targets, sp.m.inOtherZone)
			}
			if len(sp.made) >= sp.want {
				sp.cancel() // the stalled transfers are no longer needed
			}
		}
		for i := sp.nextTarget(); i >= 0 && sp.ctx.Err() == nil; i = sp.nextTarget() {
			p, from := &push{to: sp.targets[i]}, sp.sourceFor(sp.targets[i])
			sp.targets, sp.running = slices.Delete(sp.targets, i, i+1), append(sp.running, p)
			p.moved.Store(sp.m.far(p.to)) // its first report takes several round trips
			go func() {
				p.err = sp.push(p, from)
				results <- p
			}()
		}
		if len(sp.running) == 0 {
			break
		}
		select {
		case p := <-results:
			sp.running = slices.DeleteFunc(sp.running, func(other *push) bool { return other == p })
			if p.err == nil {
				sp.made, sp.zones[zoneOf(p.to)] = append(sp.made, p.to), true
			} else if sp.ctx.Err() == nil {
				errs = append(errs, p.err)
				sp.r.cfg.Logger.WarnContext(sp.ctx, "chunk transfer failed, skipping the node", "node", p.to.ID, "ref", sp.ref.String(), "err", p.err)
			}
		case <-check.C:
			sp.needZones = min(sp.needZones, sp.r.members().zonesToAck())
			for _, p := range sp.running {
				p.stalled = !p.moved.Swap(false) || p.stalled
			}
		}
	}
	if len(sp.made) < sp.need || !sp.enough() && sp.ctx.Err() != nil {
		sp.answer(sp.shortage(len(sp.made), errs))
	}
	sp.answer(nil) // if no other zone took the chunk, repair copies it there later
}

// enough reports whether the write can be acknowledged.
func (sp *replication) enough() bool { return len(sp.made) >= sp.need && len(sp.zones) >= sp.needZones }

// nextTarget returns the index of the target to start now, or -1. The chunk leaves for far nodes
// only once: further ones wait until they can fetch it from the first.
func (sp *replication) nextTarget() int {
	copies, zones, leaving := len(sp.made), len(sp.zones), false
	for _, p := range sp.running {
		if p.stalled {
			continue
		}
		copies++
		if !sp.zones[zoneOf(p.to)] {
			zones++
		}
		leaving = leaving || sp.m.far(p.to)
	}
	leaving = leaving && !slices.ContainsFunc(sp.made, sp.m.far)
	for i, to := range sp.targets {
		switch {
		case copies >= sp.want && (zones >= sp.needZones || sp.zones[zoneOf(to)]):
		case leaving && sp.m.far(to):
			copies++ // its turn comes later
		default:
			return i
		}
	}
	return -1
}

// sourceFor returns the node from which a far target fetches the chunk: one in its zone, or any
// other far node, or else this one.
func (sp *replication) sourceFor(to blobs.Peer) string {
	source := sp.m.self
	for _, p := range sp.made {
		if zoneOf(p) == zoneOf(to) {
			return p.ID
		}
		if sp.m.far(p) {
			source = p.ID
		}
	}
	return source
}

// answer sets the result of [Replica.Spread]. Only the first call counts.
func (sp *replication) answer(err error) {
	select {
	case sp.acked <- err:
	default:
	}
}

// push copies the chunk to a node. A far one fetches it from the given node.
func (sp *replication) push(p *push, from string) error {
	node, moved := p.to.ID, func() { p.moved.Store(true) }
	if sp.m.far(p.to) {
		size, err := sp.r.cfg.Local.Stat(sp.ctx, sp.ref)
		if err != nil {
			return err
		}
		return sp.r.peers.pull(sp.ctx, node, from, sp.upload, sizedRef{sp.ref, size}, moved)
	}
	there := false
	note := func(_ blobs.Ref, yes bool) { there = yes }
	if err := sp.r.peers.ask(sp.ctx, node, queryKeep, sp.upload, []blobs.Ref{sp.ref}, note); err != nil || there {
		return err
	}
	c, err := sp.r.cfg.Local.Open(sp.ctx, sp.ref)
	if err != nil {
		return err
	}
	defer c.Close()
	return sp.r.peers.put(sp.ctx, node, sp.upload, sp.ref, c, moved)
}

// shortage returns the error for too few copies. It is [blobs.ErrFull] if the full nodes would have
// made up the difference.
func (sp *replication) shortage(made int, errs []error) error {
	kind := blobs.ErrUnavailable
	full := sp.full
	for _, err := range errs {
		if errors.Is(err, blobs.ErrFull) {
			full++
		}
	}
	if full > 0 && made < sp.need && made+full >= sp.need {
		kind = blobs.ErrFull
	}
	// Do not wrap the causes: a peer's ErrFull must not make this error match it.
	return fmt.Errorf("%w: chunk %s has %d of %d copies, in %d of %d zones: %v", kind, sp.ref.Short(),
		made+sp.here, sp.need+sp.here, len(sp.zones), sp.needZones, errors.Join(errs...))
}

// moveToBackground records that sp has taken a background slot, which is released when it ends.
func (sp *replication) moveToBackground() {
	sp.mu.Lock()
	defer sp.mu.Unlock()
	select {
	case <-sp.done:
		<-sp.r.backgroundSlots
	default:
		sp.inBackground = true
	}
}

func (sp *replication) release(behind chan struct{}) {
	sp.mu.Lock()
	defer sp.mu.Unlock()
	if sp.inBackground {
		<-behind
	}
}

// Discard removes the chunks that only the given upload stored. It cancels replications that do not
// finish soon, and then each node deletes the chunks that the upload created there and that nobody
// has put or kept since. Doubtful chunks are left to the garbage collector. Nothing is deleted if a
// record references the blob after all, or if the mesh cannot confirm that none does. The caller
// must ensure that nothing will reference the blob later.
func (r *Replica) Discard(ctx context.Context, upload string, refs []blobs.Ref) error {
	// The caller believes that no record references the blob. But it may have seen a stale state,
	// or an earlier attempt may have been committed without its knowledge.
	if err := r.cfg.Newest(ctx); err != nil {
		return fmt.Errorf("discard upload %s: %w", upload, err)
	}
	for named := range r.cfg.Referenced {
		if slices.Contains(refs, named.Ref) {
			return fmt.Errorf("discard upload %s: a record references %s", upload, named.Ref.Short())
		}
	}
	r.mu.Lock()
	behind := slices.Collect(maps.Keys(r.replications[upload]))
	r.mu.Unlock()
	r.windDown(behind...)
	var errs []error
	for _, ref := range refs {
		if _, err := r.cfg.Local.Discard(ctx, upload, ref); err != nil {
			errs = append(errs, err)
		}
	}
	for _, node := range r.members().others(func(blobs.Peer) bool { return true }) {
		errs = append(errs, r.peers.ask(ctx, node, queryDiscard, upload, refs, func(blobs.Ref, bool) {}))
	}
	return errors.Join(errs...)
}

// Confirm ensures that each chunk has as many durable, intact copies as [Config].Ack requires, and
// restarts its grace period. Use it before a record references a blob that was not just uploaded.
func (r *Replica) Confirm(ctx context.Context, upload string, refs []blobs.Ref) error {
	var all errgroup.Group
	all.SetLimit(8) // each one mostly waits for disks and other nodes
	var failed atomic.Bool
	for _, ref := range refs {
		all.Go(func() error {
			if failed.Load() {
				return nil
			}
			if err := r.confirm(ctx, blobs.UploadName(ctx, upload), ref); err != nil {
				failed.Store(true)
				return fmt.Errorf("confirm %s: %w", ref.Short(), err)
			}
			return nil
		})
	}
	return all.Wait()
}

func (r *Replica) confirm(ctx context.Context, upload string, ref blobs.Ref) error {
	if _, local := r.cfg.Local.KeepFor(ctx, upload, ref); local != nil {
		c, err := r.OpenChunk(ctx, ref)
		if errors.Is(err, blobs.ErrNotFound) && !errors.Is(local, blobs.ErrNotFound) && !errors.Is(local, blobs.ErrCorrupt) {
			return fmt.Errorf("%w: this node may have the only copy, but cannot read it: %v", blobs.ErrUnavailable, local)
		}
		if err != nil {
			return err
		}
		defer c.Close()
		if _, err := r.cfg.Local.PutFor(ctx, upload, ref, c); err != nil {
			return err
		}
	}
	return r.replicate(ctx, upload, ref)
}
