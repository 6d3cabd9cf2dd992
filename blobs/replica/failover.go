package replica

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"malla/blobs"
)

// failoverReader reads one chunk from the nodes that have it. If a node fails, it resumes at the next node
// from the missing byte. If a node is slow, it sends a hedged request to a second one. The bytes it
// returns are not verified. It is not safe for concurrent use, and the caller must call stop.
type failoverReader struct {
	r    *Replica
	ctx  context.Context
	ref  blobs.Ref
	mode fetchMode

	readers      []string      // nodes to ask next, best first
	stalled      []string      // nodes that were only slow; retried with a longer timeout
	stallTimeout time.Duration // time without progress after which a node counts as stalled
	retrying     bool          // the stalled nodes are being retried; there is no third attempt
	unsure       map[string]bool
	errs         []error // the error of each failed node

	n        int64    // bytes read
	size     int64    // of the chunk, as the sender reports it; -1 until known
	sources  []string // nodes that supplied bytes
	block    []byte   // unread part of the last block
	finalErr error    // why reading ended

	active    []*chunkTransfer // active streams: one, or two while hedging
	transfers []*chunkTransfer // all streams that were started
}

// fetchMode selects how a [failoverReader] uses several nodes.
type fetchMode int

const (
	fetchHedged     fetchMode = iota // for a waiting user: hedge slow requests
	fetchSequential                  // for repair and conversions: one node at a time
	fetchSingleNode                  // all bytes from one node, to find out which node sends wrong data
)

// newFailoverReader returns a [failoverReader] that asks recently failed nodes last.
func (r *Replica) newFailoverReader(ctx context.Context, m members, ref blobs.Ref, readers []string, way fetchMode) *failoverReader {
	l := &failoverReader{r: r, ctx: ctx, ref: ref, mode: way, size: -1, stallTimeout: r.cfg.SlowAfter, unsure: map[string]bool{}}
	l.readers = r.slow.moveToEnd(slices.Clone(readers))
	for _, p := range m.nodes {
		if p.Missing() {
			l.unsure[p.ID] = true
		}
	}
	return l
}

func (l *failoverReader) Read(p []byte) (int, error) {
	for len(l.block) == 0 {
		if l.finalErr == nil && l.n == l.size {
			l.finalErr = io.EOF
		}
		if l.finalErr == nil {
			l.finalErr = l.next()
		}
		if len(l.block) == 0 && l.finalErr != nil {
			return 0, l.finalErr
		}
	}
	n := copy(p, l.block)
	l.block = l.block[n:]
	return n, nil
}

// next waits for the next block of whichever node sends it first.
func (l *failoverReader) next() error {
	late := time.NewTimer(l.r.cfg.HedgeAfter)
	defer late.Stop()
	for {
		if len(l.active) == 0 && !l.begin() {
			return errNoReader
		}
		var first, second <-chan block
		first = l.active[0].blocks
		if len(l.active) > 1 {
			second = l.active[1].blocks
		}
		var b block
		select {
		case b = <-first:
		case b = <-second:
		case <-late.C:
			l.hedge()
			continue
		case <-l.ctx.Done():
			return l.ctx.Err()
		}
		if b.err == nil || b.err == io.EOF {
			l.take(b)
			return b.err
		}
		if err := l.drop(b); err != nil {
			return err
		}
		late.Reset(l.r.cfg.HedgeAfter)
	}
}

// errNoReader means that no node is left to ask. The errs field has the reasons.
var errNoReader = errors.New("no other node could have it")

// begin asks the next node for the remaining bytes, and reports whether there was such a node.
func (l *failoverReader) begin() bool {
	if len(l.readers) == 0 && len(l.stalled) > 0 {
		l.readers, l.stalled = l.stalled, nil
		l.stallTimeout, l.retrying = l.r.cfg.Stall, true
	}
	if len(l.readers) == 0 {
		return false
	}
	node := l.readers[0]
	l.readers = l.readers[1:]
	a := l.r.startTransfer(l.ctx, node, l.ref, l.n, l.stallTimeout)
	l.active, l.transfers = append(l.active, a), append(l.transfers, a)
	return true
}

// hedge asks a second node for the bytes that the first is slow to send, if the hedging budget
// allows it.
func (l *failoverReader) hedge() {
	if l.mode == fetchHedged && len(l.active) == 1 && len(l.readers) > 0 && l.r.hedges.spend() {
		l.r.cfg.Logger.DebugContext(l.ctx, "requested the chunk from a second node", "node", l.readers[0], "beside", l.active[0].node, "ref", l.ref.String())
		l.begin()
	}
}

// take makes b the current block and cancels the competing stream.
func (l *failoverReader) take(b block) {
	for _, a := range l.active {
		if a != b.transfer {
			a.cancel()
			l.unsure[a.node] = true
			l.r.slow.record(a.node, true)
			l.stalled = append(l.stalled, a.node) // retried if all others fail; cannot loop, since bytes were read each time
		}
	}
	l.active = append(l.active[:0], b.transfer)
	l.block, l.size = b.data, b.size
	l.n += int64(len(b.data))
	if !slices.Contains(l.sources, b.transfer.node) {
		l.sources = append(l.sources, b.transfer.node)
	}
}

// drop records that a node failed. It returns an error if the read cannot continue on another node.
func (l *failoverReader) drop(b block) error {
	l.active = slices.DeleteFunc(l.active, func(a *chunkTransfer) bool { return a == b.transfer })
	if l.ctx.Err() != nil {
		return l.ctx.Err()
	}
	l.recordFailure(b.transfer.node, b.err)
	if l.mode == fetchSingleNode && l.n > 0 {
		return b.err
	}
	return nil
}

// recordFailure records why a node did not send the chunk.
func (l *failoverReader) recordFailure(node string, err error) {
	l.errs = append(l.errs, err)
	if errors.Is(err, blobs.ErrNotFound) {
		delete(l.unsure, node)
		return
	}
	l.unsure[node] = true
	l.r.slow.record(node, true)
	l.r.cfg.Logger.WarnContext(l.ctx, "chunk transfer failed, skipping the node", "node", node, "ref", l.ref.String(), "err", err)
	if errors.Is(err, errStalled) && !l.retrying {
		l.stalled = append(l.stalled, node)
	}
}

// stop cancels all streams and waits for them. Blocks must not be used afterwards.
func (l *failoverReader) stop() {
	for _, a := range l.transfers {
		a.cancel()
	}
	for _, a := range l.transfers {
		<-a.done
		for _, buf := range a.bufs {
			transferBuffers.Put(buf)
		}
	}
	l.transfers, l.active, l.block = nil, nil, nil
}

// chunkTransfer is the transfer of one chunk from one node, block by block.
type chunkTransfer struct {
	node   string
	blocks chan block // in order; the last one has an error
	cancel context.CancelFunc
	done   chan struct{}            // closed when the transfer has ended
	bufs   [2]*[transferBuffer]byte // one is filled while the other is read
}

// block is the next piece of a [chunkTransfer]. Its data is valid until the block after the next one is
// requested.
type block struct {
	transfer *chunkTransfer
	data     []byte
	size     int64 // of the whole chunk, as the node reports it
	err      error // io.EOF after the last byte
}

// transferBuffer is the size of a block. A node that takes longer than HedgeAfter to send one counts as
// slow.
const transferBuffer = 128 << 10

var transferBuffers = sync.Pool{New: func() any { return new([transferBuffer]byte) }}

// startTransfer requests the chunk from the node, starting at offset from.
func (r *Replica) startTransfer(ctx context.Context, node string, ref blobs.Ref, from int64, patience time.Duration) *chunkTransfer {
	ctx, cancel := context.WithCancel(ctx)
	a := &chunkTransfer{node: node, blocks: make(chan block), cancel: cancel, done: make(chan struct{})}
	for i := range a.bufs {
		a.bufs[i] = transferBuffers.Get().(*[transferBuffer]byte)
	}
	go func() {
		defer close(a.done)
		defer cancel()
		err := r.peers.get(ctx, patience, node, ref, from, func(body *progressReader, size int64) error {
			return a.pump(ctx, body, size)
		})
		if err != nil {
			a.send(ctx, block{transfer: a, err: err})
		}
	}()
	return a
}

// pump sends the body as blocks until it ends or fails.
func (a *chunkTransfer) pump(ctx context.Context, body io.Reader, size int64) error {
	for i := 0; ; i = 1 - i {
		n, err := fill(body, a.bufs[i][:])
		if err != nil && err != io.EOF {
			if n > 0 && !a.send(ctx, block{transfer: a, data: a.bufs[i][:n], size: size}) {
				return ctx.Err()
			}
			return err
		}
		if !a.send(ctx, block{transfer: a, data: a.bufs[i][:n], size: size, err: err}) {
			return ctx.Err()
		}
		if err == io.EOF {
			return nil
		}
	}
}

// fill is like [io.ReadFull] but returns the reader's own error.
func fill(r io.Reader, p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var more int
		more, err = r.Read(p[n:])
		n += more
	}
	return n, err
}

// send waits until the block is received. It returns false if ctx ends first.
func (a *chunkTransfer) send(ctx context.Context, b block) bool {
	select {
	case a.blocks <- b:
		return true
	case <-ctx.Done():
		return false
	}
}

// hedgeBudget limits hedged requests, so that a mesh that is slow from overload does not get twice the
// load.
type hedgeBudget struct {
	mu   sync.Mutex // guards the field below
	left float64    // hedged requests currently allowed
}

const (
	hedgeShare = 0.05 // fraction of fetches that may be hedged
	maxHedges  = 8    // maximum burst
)

func newHedgeBudget() *hedgeBudget { return &hedgeBudget{left: maxHedges} }

// earn adds the budget for one fetch.
func (h *hedgeBudget) earn() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.left = min(maxHedges, h.left+hedgeShare)
}

// spend takes one hedged request from the budget and reports whether that was possible.
func (h *hedgeBudget) spend() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.left < 1 {
		return false
	}
	h.left--
	return true
}
