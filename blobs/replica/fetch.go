package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"malla/blobs"
)

// OpenChunk returns the verified chunk from this node or from any node that has it. The error is
// [blobs.ErrNotFound] if every node answered that it has no copy, and [blobs.ErrUnavailable] if
// some nodes could not be asked.
func (r *Replica) OpenChunk(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	return r.openChunk(ctx, fetchRequest{ref: ref, acquire: r.memory.wait})
}

// openChunk is [Replica.OpenChunk] for a request that needs no stores.
func (r *Replica) openChunk(ctx context.Context, w fetchRequest) (blobs.Chunk, error) {
	if w.ref.IsProvisional() {
		return nil, blobs.ErrProvisional
	}
	for {
		c, err := r.openLocal(ctx, w.ref)
		if err == nil {
			return c, nil
		}
		if ctx.Err() != nil {
			return nil, err
		}
		if r.cfg.Cache == nil {
			return r.fetch(ctx, w)
		}
		turn, wait := r.fetches.begin(w.ref)
		if turn {
			w.endTurn = sync.OnceFunc(func() { r.fetches.end(w.ref) })
			defer w.endTurn()
			return r.fetch(ctx, w)
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// openLocal opens the chunk if this node has it. A damaged copy is repaired in the background. The
// error is [blobs.ErrNotFound] only if the disk works.
func (r *Replica) openLocal(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	c, err := r.cfg.Local.Open(ctx, ref)
	r.noteDamage(ref, err)
	if err == nil || r.cfg.Cache == nil {
		return c, err
	}
	c, cached := r.cfg.Cache.Open(ctx, ref)
	if errors.Is(cached, blobs.ErrNotFound) && !errors.Is(err, blobs.ErrCorrupt) {
		return nil, err
	}
	return c, cached
}

func (r *Replica) noteDamage(ref blobs.Ref, err error) {
	if errors.Is(err, blobs.ErrCorrupt) {
		r.repair.fetchLater(ref, false)
	}
}

// fetches deduplicates concurrent fetches of the same chunk.
type fetches struct {
	mu      sync.Mutex                  // guards the field below
	running map[blobs.Ref]chan struct{} // chunk -> closed when its fetch ends
}

// begin reports whether the caller should fetch the chunk. If not, it returns a channel to wait on.
func (f *fetches) begin(ref blobs.Ref) (turn bool, wait <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if done, running := f.running[ref]; running {
		return false, done
	}
	f.running[ref] = make(chan struct{})
	return true, nil
}

func (f *fetches) end(ref blobs.Ref) {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(f.running[ref])
	delete(f.running, ref)
}

// fetchRequest is a request to fetch a chunk from other nodes.
type fetchRequest struct {
	ref     blobs.Ref
	stores  []blobs.Store // the chunk goes to the first of these that accepts it
	acquire acquireFunc   // acquires a memory slot if none does
	mode    fetchMode
	refused error // why the last store did not accept it

	// For far nodes.
	size    int64      // of the chunk; 0 if unknown
	copy    bool       // it is for a copy in the first store, and no reader is waiting
	early   *earlyRead // if set, the chunk may be returned while it is still arriving
	endTurn func()     // if set, lets others join the download
}

// An earlyRead says where a reader begins, and for how long it may wait for later bytes.
type earlyRead struct {
	ctx    context.Context
	offset int64
}

// errLocalStore means that a local store failed, not the sending node.
var errLocalStore = errors.New("not stored locally")

// fetch gets the chunk from another node. If this node is one of its holders, the copy is stored
// durably, which repairs it. Otherwise it goes to the cache, as does temporary data, whose holders
// are not known before the next round.
func (r *Replica) fetch(ctx context.Context, w fetchRequest) (blobs.Chunk, error) {
	m := r.members()
	if _, inPlace := originsOf(ctx); m.holds(w.ref) && !inPlace && !blobs.IsTemporary(ctx) {
		w.stores = append(w.stores, r.cfg.Local)
	}
	if r.cfg.Cache != nil {
		w.stores = append(w.stores, r.cfg.Cache)
	}
	if blobs.IsTemporary(ctx) { // lines are full while a film is converted, so a second request would only add to that
		w.mode = fetchSequential
	}
	r.hedges.earn()
	return r.fetchInto(ctx, m, w)
}

// fetchInto reads the chunk from any nodes that have it, near ones first.
func (r *Replica) fetchInto(ctx context.Context, m members, w fetchRequest) (blobs.Chunk, error) {
	origins, _ := originsOf(ctx)
	near, far := m.readers(w.ref, origins)
	if len(near) > 1 && near[0] == blobs.RouteOf(ctx).Home && origins == nil {
		near[0], near[1] = near[1], near[0]
	}
	paused := false
	if w.copy && m.policy.Paused {
		all := len(near) + len(far)
		abroad := func(node string) bool { return m.inOtherZone(m.peer(node)) }
		near, far = slices.DeleteFunc(near, abroad), slices.DeleteFunc(far, abroad)
		paused = len(near)+len(far) < all
	}
	c, err := r.fetchNear(ctx, m, w, near)
	missing := errors.Is(err, blobs.ErrNotFound)
	if len(far) > 0 && (missing || errors.Is(err, blobs.ErrUnavailable)) {
		if w.endTurn != nil {
			w.endTurn()
		}
		var farErr error
		if c, farErr = r.fetchFar(ctx, m, w, far); !errors.Is(farErr, blobs.ErrNotFound) {
			err = farErr
		}
	}
	if paused && (errors.Is(err, blobs.ErrNotFound) || errors.Is(err, blobs.ErrUnavailable)) {
		return nil, errPaused
	}
	return c, err
}

// fetchNear streams the chunk from the given nodes. A node that sends wrong bytes is not asked
// again.
func (r *Replica) fetchNear(ctx context.Context, m members, w fetchRequest, readers []string) (blobs.Chunk, error) {
	for {
		l := r.newFailoverReader(ctx, m, w.ref, readers, w.mode)
		if len(readers) == 0 {
			return nil, l.failure(m)
		}
		c, err := r.receive(ctx, &w, l)
		l.stop()
		switch {
		case err == nil:
			for _, node := range l.sources {
				r.slow.record(node, false)
			}
			return c, nil
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, errNoReader):
			return nil, l.failure(m)
		case errors.Is(err, errLocalStore): // retry with the remaining stores
		case len(l.sources) == 0:
			return nil, err
		case len(l.sources) > 1:
			w.mode = fetchSingleNode // one of them sent wrong bytes; find out which
		default:
			node := l.sources[0]
			r.slow.record(node, true)
			r.cfg.Logger.WarnContext(ctx, "chunk transfer failed, skipping the node", "node", node, "ref", w.ref.String(), "err", err)
			readers = slices.DeleteFunc(readers, func(id string) bool { return id == node })
			if len(readers) == 0 {
				return nil, fmt.Errorf("%w: chunk %s: %w", blobs.ErrUnavailable, w.ref.Short(), err)
			}
		}
	}
}

// failure returns the error for a chunk that no node sent.
func (l *failoverReader) failure(m members) error {
	if len(l.unsure) == 0 && !m.absent && !l.r.broken() {
		return fmt.Errorf("%w: %s on %d nodes", blobs.ErrNotFound, l.ref.Short(), len(m.nodes))
	}
	if m.absent {
		l.errs = append(l.errs, errAbsent)
	}
	return fmt.Errorf("%w: chunk %s: %v", blobs.ErrUnavailable, l.ref.Short(), errors.Join(l.errs...))
}

var errAbsent = errors.New("a node that may have it has not returned to the mesh")

// slowFor is how long a node is asked last after a failed read.
const slowFor = 30 * time.Second

// slowNodes records which nodes failed recently. Without it, a reader would wait for a dead node before
// each chunk until the mesh detects the failure.
type slowNodes struct {
	mu    sync.Mutex           // guards the field below
	since map[string]time.Time // node -> time of its last failure
}

func (s *slowNodes) record(node string, failed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if failed {
		s.since[node] = time.Now()
	} else {
		delete(s.since, node)
	}
}

// moveToEnd moves the nodes that failed recently to the end.
func (s *slowNodes) moveToEnd(nodes []string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	failed := func(node string) int {
		if time.Since(s.since[node]) < slowFor {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(nodes, func(a, b string) int { return failed(a) - failed(b) })
	return nodes
}

// receive writes the incoming chunk to the first store that accepts it, and opens it. A store that
// fails is not tried again.
func (r *Replica) receive(ctx context.Context, w *fetchRequest, body *failoverReader) (blobs.Chunk, error) {
	for len(w.stores) > 0 {
		s := w.stores[0]
		err := s.Put(ctx, w.ref, body)
		if err == nil {
			c, err := s.Open(ctx, w.ref)
			if err == nil {
				return c, nil
			}
			// A small cache may have evicted it already. Fall back to memory.
			w.stores, w.refused = w.stores[1:], err
			return nil, fmt.Errorf("%w: %w", errLocalStore, err)
		}
		if body.finalErr != nil && body.finalErr != io.EOF || errors.Is(err, blobs.ErrCorrupt) || errors.Is(err, blobs.ErrTooLarge) {
			return nil, err // the sender failed, not the store
		}
		w.stores, w.refused = w.stores[1:], err
		if body.n > 0 {
			return nil, fmt.Errorf("%w: %w", errLocalStore, err)
		}
	}
	return w.receiveInMemory(ctx, body)
}

func (w *fetchRequest) receiveInMemory(ctx context.Context, body *failoverReader) (blobs.Chunk, error) {
	free, err := w.acquire(ctx)
	if err != nil {
		return nil, errors.Join(err, w.refused)
	}
	data, err := io.ReadAll(io.LimitReader(body, blobs.ChunkSize+1))
	if err == nil && blobs.RefOf(data) != w.ref {
		err = fmt.Errorf("%w: %s", blobs.ErrCorrupt, w.ref.Short())
	}
	if err != nil {
		free()
		return nil, err
	}
	return memoryChunk{bytes.NewReader(data), free}, nil
}

// memoryChunk is a chunk held in memory because no local disk had space for it.
type memoryChunk struct {
	*bytes.Reader
	free func()
}

func (c memoryChunk) Close() error {
	c.free()
	return nil
}

// memorySlots is a semaphore that limits the number of chunks held in memory.
type memorySlots chan struct{}

// acquireFunc acquires a memory slot. Calling free releases it.
type acquireFunc func(context.Context) (free func(), err error)

// errNoSlot means that no memory slot is available.
var errNoSlot = errors.New("no memory buffer available")

// wait is a [acquireFunc] that blocks. It is for callers that need the chunk next and hold no other
// slot.
func (p memorySlots) wait(ctx context.Context) (free func(), err error) {
	select {
	case p <- struct{}{}:
		return sync.OnceFunc(func() { <-p }), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// noSlot is a [acquireFunc] that always fails, for callers that want the chunk only on disk.
func noSlot(context.Context) (free func(), err error) { return nil, errNoSlot }

// try is a [acquireFunc] for prefetching. It never blocks, because otherwise all slots could go to
// chunks that are never read.
func (p memorySlots) try(context.Context) (free func(), err error) {
	select {
	case p <- struct{}{}:
		return sync.OnceFunc(func() { <-p }), nil
	default:
		return nil, errNoSlot
	}
}

// fileOf returns the chunk's file, which allows zero-copy transfers, or the chunk itself if it has
// no file.
func fileOf(c blobs.Chunk) io.Reader {
	if f, ok := c.(interface{ File() *os.File }); ok {
		return f.File()
	}
	return c
}
