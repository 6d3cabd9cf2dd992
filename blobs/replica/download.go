package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"malla/blobs"
)

// A download fetches one chunk from distant nodes, in verified pieces and over several connections.
// All who need the chunk share it. A reader can use a piece as soon as it is there, and the pieces
// that it needs next go first. The download pauses when nobody needs it any more.
type download struct {
	r      *Replica
	ref    blobs.Ref
	stores []blobs.Store // the complete chunk goes to the first of these that accepts it
	ctx    context.Context
	cancel context.CancelFunc

	mu      sync.Mutex    // guards the fields below
	changed chan struct{} // closed and replaced after each change
	users   int
	copy    bool         // only copies need it
	source  *source      // the node that is being asked
	next    []blobs.Peer // nodes to ask after that
	known   []string     // all nodes that were or will be asked
	retried []string     // nodes that got their second chance
	errs    []error      // of each node that failed
	unsure  bool         // a node failed that may have the chunk

	size    int64 // -1 until known
	pieces  [maxPieces][]byte
	asked   [maxPieces]bool // in flight or here
	missing int             // number of pieces, once the size is known
	cursor  int             // where to continue asking
	result  blobs.Chunk     // replaces the pieces once all are here
	err     error           // why the download failed
}

// A source is one attempt to download from a node.
type source struct {
	node     blobs.Peer
	patience time.Duration
	ctx      context.Context
	cancel   context.CancelFunc
}

const (
	// readAhead is the number of pieces after a reader's position that do not wait for their turn.
	readAhead = 8
	// lingerFor is how long a paused download keeps its pieces. Players ask for one range after
	// another.
	lingerFor = 30 * time.Second
)

// fetchFar gets a chunk from far nodes. If the request allows it, the chunk is returned as soon as
// its first needed piece is here. The error is [blobs.ErrNotFound] if all nodes said that they lack
// it.
func (r *Replica) fetchFar(ctx context.Context, m members, w fetchRequest, nodes []string) (blobs.Chunk, error) {
	var peers []blobs.Peer
	for _, node := range r.slow.moveToEnd(nodes) {
		peers = append(peers, m.peer(node))
	}
	d, err := r.joinDownload(w, peers)
	if err != nil {
		return nil, err
	}
	c := &downloadedChunk{d: d, ctx: ctx}
	if w.early != nil {
		c.ctx = w.early.ctx
		err = d.await(ctx, int(w.early.offset/pieceSize))
	} else {
		err = d.await(ctx, -1)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	c.SectionReader = io.NewSectionReader(readerAtFunc(c.readAt), 0, d.chunkSize())
	if w.copy { // a reader may have started the download, for its cache
		if err := w.stores[0].Put(ctx, w.ref, io.NewSectionReader(c, 0, c.Size())); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	return c, nil
}

// joinDownload returns the download of a chunk, which it starts if necessary. The caller must leave
// it.
func (r *Replica) joinDownload(w fetchRequest, nodes []blobs.Peer) (*download, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil, errStopping
	}
	if d := r.downloads[w.ref]; d != nil && d.join(w.copy, nodes) {
		return d, nil
	}
	d := &download{r: r, ref: w.ref, stores: w.stores, changed: make(chan struct{}), copy: true, size: -1}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	if w.size > 0 {
		d.setSize(w.size)
	}
	d.join(w.copy, nodes)
	d.nextSource()
	r.downloads[w.ref] = d
	r.wg.Go(func() {
		d.run()
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.downloads[w.ref] == d {
			delete(r.downloads, w.ref)
		}
	})
	return d, nil
}

// join adds a user and the nodes that it would ask, unless the download has ended.
func (d *download) join(copy bool, nodes []blobs.Peer) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ctx.Err() != nil {
		return false
	}
	d.users, d.copy = d.users+1, d.copy && copy
	for _, p := range nodes {
		if !slices.Contains(d.known, p.ID) {
			d.known, d.next = append(d.known, p.ID), append(d.next, p)
		}
	}
	d.notify()
	return true
}

func (d *download) leave() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.notify()
	if d.users--; d.users == 0 && d.result != nil {
		return d.result.Close()
	}
	return nil
}

// notify wakes all who wait for the download. d.mu must be held, as for the next three methods.
func (d *download) notify() {
	close(d.changed)
	d.changed = make(chan struct{})
}

// end ends the download, unless it has ended already. Without a result, err says why.
func (d *download) end(result blobs.Chunk, err error) {
	if d.result != nil || d.err != nil {
		return
	}
	d.result, d.err, d.pieces = result, err, [maxPieces][]byte{}
	d.cancel()
	d.notify()
}

// nextSource turns to the next node, or ends the download if there is none.
func (d *download) nextSource() {
	if len(d.next) == 0 {
		kind := blobs.ErrNotFound
		if d.unsure {
			kind = blobs.ErrUnavailable
		}
		d.end(nil, fmt.Errorf("%w: chunk %s: %v", kind, d.ref.Short(), errors.Join(d.errs...)))
		return
	}
	s := &source{node: d.next[0], patience: d.r.cfg.Stall}
	if d.next = d.next[1:]; len(d.next) > 0 && !d.copy {
		s.patience = d.r.cfg.SlowAfter
	}
	s.ctx, s.cancel = context.WithCancel(d.ctx)
	d.source = s
	for n, piece := range d.pieces {
		d.asked[n] = piece != nil
	}
}

// request asks the current source for a piece, and calls done when that request has ended.
func (d *download) request(n int, done func()) {
	d.asked[n] = true
	s, q := d.source, pieceRequest{d.source.node.ID, d.ref, n, d.copy}
	d.r.wg.Go(func() { // the download's own goroutine keeps the counter above zero
		route := d.r.routes.to(q.node)
		ctx, stop := route.watch(s.ctx, s.patience)
		begun := func(size int64, took time.Duration) {
			route.lane(q.copy).observe(took)
			d.setSize(size)
		}
		piece, size, err := d.r.peers.getPiece(ctx, q, begun, route.moved)
		stop()
		done()
		if pieces := d.deliver(s, n, piece, size, err); pieces != nil {
			d.complete(pieces)
		}
	})
}

// setSize records the chunk's size, so that the other pieces can be requested.
func (d *download) setSize(size int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.size < 0 {
		d.size, d.missing = size, pieceCount(size)
		d.notify()
	}
}

// deliver records the result of a request. After the last piece it returns all of them.
func (d *download) deliver(s *source, n int, piece []byte, size int64, err error) [][]byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	if s != d.source || d.ctx.Err() != nil {
		return nil
	}
	defer d.notify()
	if err == nil && size != d.size {
		err = fmt.Errorf("%w: %d bytes instead of %d", blobs.ErrCorrupt, size, d.size)
	}
	if err != nil {
		d.recordFailure(s.node, fmt.Errorf("fetch %s from %s: %w", d.ref.Short(), s.node.ID, err))
		s.cancel()
		d.nextSource()
		return nil
	}
	d.pieces[n] = piece
	if d.missing--; d.missing > 0 {
		return nil
	}
	d.r.slow.record(s.node.ID, false)
	return slices.Clone(d.pieces[:pieceCount(d.size)])
}

// recordFailure records why a node did not send a piece. d.mu must be held.
func (d *download) recordFailure(node blobs.Peer, err error) {
	if d.errs = append(d.errs, err); errors.Is(err, blobs.ErrNotFound) {
		return
	}
	d.unsure = true
	d.r.slow.record(node.ID, true)
	d.r.cfg.Logger.Warn("chunk transfer failed, skipping the node", "node", node.ID, "ref", d.ref.String(), "err", err)
	waitedLong := errors.Is(err, errStalled) && d.source.patience == d.r.cfg.Stall
	if !waitedLong && !errors.Is(err, blobs.ErrCorrupt) && !slices.Contains(d.retried, node.ID) {
		d.next, d.retried = append(d.next, node), append(d.retried, node.ID)
	}
}

// complete verifies and stores the whole chunk. If no disk has space, it stays in memory while it
// is read.
func (d *download) complete(pieces [][]byte) {
	data := bytes.Join(pieces, nil)
	var result blobs.Chunk
	for _, s := range d.stores {
		if result == nil && s.Put(d.ctx, d.ref, bytes.NewReader(data)) == nil {
			result, _ = s.Open(d.ctx, d.ref) // a small cache may have evicted it already
		}
	}
	var err error
	switch {
	case result != nil:
	case blobs.RefOf(data) == d.ref:
		result = memoryChunk{bytes.NewReader(data), func() {}}
	default:
		err = fmt.Errorf("%w: the pieces of chunk %s do not match its hash", blobs.ErrUnavailable, d.ref.Short())
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		d.r.slow.record(d.source.node.ID, true)
	}
	if d.end(result, err); result != nil && (d.users == 0 || d.result == nil) {
		result.Close()
	}
}

// run asks for the pieces that no reader is waiting for, until the download ends.
func (d *download) run() {
	for d.ctx.Err() == nil {
		d.mu.Lock()
		changed, s, paused, copy, due := d.changed, d.source, d.users == 0, d.copy, d.unasked() >= 0
		d.mu.Unlock()
		if due {
			d.dispatch(s, copy)
			continue
		}
		var expired <-chan time.Time
		if paused {
			expired = time.After(lingerFor)
		}
		select {
		case <-changed:
		case <-d.ctx.Done():
		case <-expired:
			d.mu.Lock()
			if d.users == 0 {
				d.cancel()
			}
			d.mu.Unlock()
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.end(nil, errStopping)
}

// unasked returns the next piece to ask for, or -1. d.mu must be held.
func (d *download) unasked() int {
	if d.users == 0 || d.size < 0 {
		return -1
	}
	count := pieceCount(d.size)
	for i := range count {
		if n := (d.cursor + i) % count; !d.asked[n] {
			return n
		}
	}
	return -1
}

// dispatch waits for this download's turn, and then asks s for pieces as streams become free.
func (d *download) dispatch(s *source, copy bool) {
	lane := d.r.routes.to(s.node.ID).lane(copy)
	if lane.turn.Acquire(s.ctx, 1) != nil {
		return
	}
	defer lane.turn.Release(1)
	for more := true; more && lane.enter(s.ctx) == nil; {
		d.mu.Lock()
		if n := d.unasked(); n >= 0 && s == d.source && d.ctx.Err() == nil {
			d.request(n, lane.leave)
		} else {
			lane.leave()
		}
		more = d.unasked() >= 0 && copy == d.copy
		d.mu.Unlock()
	}
}

// await waits for piece n, or for the whole chunk if n is -1.
func (d *download) await(ctx context.Context, n int) error {
	for {
		d.mu.Lock()
		here := d.result != nil || n >= 0 && (d.pieces[n] != nil || d.size >= 0 && n >= pieceCount(d.size))
		changed, err := d.changed, d.err
		if d.ctx.Err() == nil {
			d.hurry(n)
		}
		d.mu.Unlock()
		if here || err != nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// hurry asks for the pieces from n on without waiting for a turn. Until the size is known, it asks
// for one piece only, which then gets a connection that is already open. d.mu must be held.
func (d *download) hurry(n int) {
	end := 1
	if n < 0 {
		n = 0
	} else if d.cursor, end = n, n+1; d.size >= 0 {
		end = min(n+readAhead, pieceCount(d.size))
	}
	for ; n < end; n++ {
		if !d.asked[n] {
			d.request(n, func() {})
		}
	}
}

func (d *download) chunkSize() int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.size
}

// A downloadedChunk is a [blobs.Chunk] whose reads wait for a download.
type downloadedChunk struct {
	*io.SectionReader
	d      *download
	ctx    context.Context
	closed bool
}

type readerAtFunc func(p []byte, off int64) (int, error)

func (f readerAtFunc) ReadAt(p []byte, off int64) (int, error) { return f(p, off) }

func (c *downloadedChunk) readAt(p []byte, off int64) (read int, err error) {
	for read < len(p) {
		n := int(off / pieceSize)
		if err := c.d.await(c.ctx, n); err != nil {
			return read, err
		}
		c.d.mu.Lock()
		piece, result := c.d.pieces[n], c.d.result
		c.d.mu.Unlock()
		if result != nil {
			more, err := result.ReadAt(p[read:], off)
			return read + more, err
		}
		if piece != nil { // otherwise the download has just failed
			more := copy(p[read:], piece[off%pieceSize:])
			read, off = read+more, off+int64(more)
		}
	}
	return read, nil
}

func (c *downloadedChunk) Close() error {
	if c.closed {
		return nil
	}
	c.closed = true
	return c.d.leave()
}
