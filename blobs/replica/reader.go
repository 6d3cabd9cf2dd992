package replica

import (
	"context"
	"errors"
	"fmt"
	"io"

	"malla/blobs"
)

const (
	// prefetchAfter is how many bytes must be read sequentially before prefetching starts, so that a
	// player that only probes a file fetches one chunk.
	prefetchAfter = 1 << 20
	// maxPrefetch limits how many chunks are prefetched for a reader that had to wait. They come from
	// several holders in parallel.
	maxPrefetch = 4
)

// Open returns a reader for the blob. The reader also implements [io.WriterTo], with zero-copy
// transfers for local chunks. It fetches under ctx and is not safe for concurrent use.
func (r *Replica) Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	if ref.IsProvisional() {
		return r.openProvisional(ctx, ref)
	}
	ctx = r.withOrigins(ctx, ref)
	m, err := r.manifestToRead(ctx, ref)
	if err != nil {
		return nil, err
	}
	return r.OpenChunks(ctx, m.Chunks, m.Size), nil
}

// OpenChunks is like [Replica.Open] for chunks that have no manifest yet, with size bytes in all.
func (r *Replica) OpenChunks(ctx context.Context, chunks []blobs.Ref, size int64) blobs.Reader {
	ctx, cancel := context.WithCancel(ctx)
	return &reader{r: r, manifest: blobs.Manifest{Size: size, Chunks: chunks}, ctx: ctx, cancel: cancel, index: -1, width: 1}
}

// manifestToRead is like [Replica.Manifest], but derives the manifest of a small blob if that saves
// a request to a distant node, or if the blob is cached and its origin is offline.
func (r *Replica) manifestToRead(ctx context.Context, ref blobs.Ref) (blobs.Manifest, error) {
	if m, ok := r.manifests.get(ref); ok {
		return m, nil
	}
	if _, err := r.cfg.Local.Stat(ctx, ref); err != nil {
		blob, _ := r.cfg.Describe(ref)
		if m, small := deriveManifest(blob); small && (r.members().anyFar() || r.Here(ctx, blob)) {
			return m, nil
		}
	}
	return r.Manifest(ctx, ref)
}

// originsKey is a context key that marks the read of a file that exists only in served folders. This
// node only caches its chunks, even if placement makes it a holder.
type originsKey struct{}

// withOrigins returns the context in which to read a blob.
func (r *Replica) withOrigins(ctx context.Context, ref blobs.Ref) context.Context {
	if r.cfg.InPlace == nil || !r.cfg.InPlace(ref) {
		return ctx
	}
	return context.WithValue(ctx, originsKey{}, func() []string { _, origins := r.cfg.Describe(ref); return origins })
}

// originsOf returns the nodes that have the file being read, if it exists only in served folders.
func originsOf(ctx context.Context) (origins []string, inPlace bool) {
	if find, inPlace := ctx.Value(originsKey{}).(func() []string); inPlace {
		return find(), true
	}
	return nil, false
}

type reader struct {
	r        *Replica
	manifest blobs.Manifest
	ctx      context.Context
	cancel   context.CancelFunc

	pos        int64
	chunk      blobs.Chunk // the open chunk, or nil
	index      int         // of chunk in the manifest, or -1
	sequential int64       // bytes read since the last seek
	prefetched []*prefetch // prefetched chunks that follow chunk, in order
	width      int         // how many chunks to prefetch
}

// prefetch is a chunk that is being prefetched.
type prefetch struct {
	cancel context.CancelFunc
	done   chan struct{} // closed when the fields below are set
	chunk  blobs.Chunk
	err    error
}

var errClosed = errors.New("blob reader: closed")

func (b *reader) Size() int64 { return b.manifest.Size }

func (b *reader) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	within, err := b.seekChunk()
	if err != nil {
		return 0, err
	}
	p = p[:min(int64(len(p)), b.chunk.Size()-within)]
	n, err := b.chunk.ReadAt(p, within)
	if n == 0 {
		// The disk failed after the chunk was verified. Try another holder.
		if err := b.replaceChunk(err); err != nil {
			return 0, err
		}
		if n, err = b.chunk.ReadAt(p, within); n == 0 {
			return 0, err
		}
	}
	return b.advance(n), nil
}

// advance records that n bytes were read sequentially.
func (b *reader) advance(n int) int {
	b.pos += int64(n)
	b.sequential += int64(n)
	if b.sequential >= prefetchAfter {
		b.startPrefetch()
	}
	return n
}

// WriteTo implements [io.WriterTo] from the current position to the end.
func (b *reader) WriteTo(w io.Writer) (written int64, err error) {
	b.sequential = prefetchAfter // a copy is sequential, so prefetch at once
	for {
		span, size, err := b.Span(blobs.ChunkSize)
		if err == io.EOF {
			return written, nil
		}
		if err != nil {
			return written, err
		}
		n, err := io.Copy(w, span)
		written += n
		if err == nil && n < size {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			b.pos += n - size
			return written, err
		}
	}
}

// Span returns a reader for the next 1 to n bytes, all from one chunk, and their number, and
// advances past them. If the chunk is a file, the reader allows zero-copy transfers. It is valid
// until the next call. At the end of the blob the error is io.EOF.
func (b *reader) Span(n int64) (io.Reader, int64, error) {
	within, err := b.seekChunk()
	if err != nil {
		return nil, 0, err
	}
	if _, err := b.chunk.Seek(within, io.SeekStart); err != nil {
		return nil, 0, err
	}
	n = min(n, b.chunk.Size()-within)
	b.advance(int(n))
	return io.LimitReader(fileOf(b.chunk), n), n, nil
}

// Seek sets the position. Nothing is fetched until the next read.
func (b *reader) Seek(off int64, whence int) (int64, error) {
	off, err := seekPosition(b.pos, b.manifest.Size, off, whence)
	if err != nil {
		return 0, err
	}
	if off < b.pos || off > b.pos+prefetchAfter { // a reader that skips a little still needs the next chunk
		b.sequential = 0
	}
	b.pos = off
	return off, nil
}

// seekPosition returns where a seek from pos leads.
func seekPosition(pos, size, off int64, whence int) (int64, error) {
	switch whence {
	case io.SeekStart:
	case io.SeekCurrent:
		off += pos
	case io.SeekEnd:
		off += size
	default:
		return 0, fmt.Errorf("blob reader: seek from %d", whence)
	}
	if off < 0 {
		return 0, errors.New("blob reader: seek to before the beginning")
	}
	return off, nil
}

// Close cancels all fetches. It may be called more than once.
func (b *reader) Close() error {
	b.cancel()
	b.dropPrefetched(len(b.prefetched))
	b.index = -1
	if b.chunk == nil {
		return nil
	}
	err := b.chunk.Close()
	b.chunk = nil
	return err
}

// seekChunk opens the chunk at the current position and returns the offset in it. At or past the
// end it returns io.EOF.
func (b *reader) seekChunk() (within int64, err error) {
	if b.pos >= b.manifest.Size {
		return 0, io.EOF
	}
	if b.ctx.Err() != nil && b.chunk == nil {
		return 0, errors.Join(errClosed, context.Cause(b.ctx))
	}
	index, within := b.manifest.Locate(b.pos)
	if index == b.index {
		return within, nil
	}
	before := b.index
	if b.chunk != nil {
		b.chunk.Close()
		b.chunk, b.index = nil, -1
	}
	c, err := b.openIndex(before, index)
	if err != nil {
		return 0, err
	}
	if c.Size() != b.manifest.ChunkLen(index) {
		return 0, errors.Join(fmt.Errorf("%w: chunk %d has %d bytes", blobs.ErrBadManifest, index, c.Size()), c.Close())
	}
	b.chunk, b.index = c, index
	return within, nil
}

// openIndex opens the chunk at index, using a prefetched one if possible.
func (b *reader) openIndex(before, index int) (blobs.Chunk, error) {
	skipped := index - before - 1
	if before < 0 || skipped < 0 || skipped >= len(b.prefetched) {
		b.dropPrefetched(len(b.prefetched))
		b.width = 1
		return b.r.openChunk(b.ctx, b.request(index, b.r.memory.wait))
	}
	b.dropPrefetched(skipped)
	a := b.prefetched[0]
	b.prefetched = b.prefetched[1:]
	select {
	case <-a.done:
	default:
		b.width = min(b.width+1, maxPrefetch) // the reader had to wait, so prefetch more
		<-a.done
	}
	a.cancel()
	if a.err == nil {
		return a.chunk, nil
	}
	// The prefetched chunks may hold the memory slot that this one needs.
	b.dropPrefetched(len(b.prefetched))
	return b.r.openChunk(b.ctx, b.request(index, b.r.memory.wait))
}

// request returns the request for a chunk, of which the reader needs the part from its position on.
func (b *reader) request(index int, acquire acquireFunc) fetchRequest {
	offset := max(0, b.pos-int64(index)*blobs.ChunkSize)
	return fetchRequest{ref: b.manifest.Chunks[index], acquire: acquire, early: &earlyRead{b.ctx, offset}}
}

// replaceChunk reopens the current chunk, from another node if the local copy is bad.
func (b *reader) replaceChunk(cause error) error {
	if _, arriving := b.chunk.(*downloadedChunk); arriving {
		return cause // every node was asked already
	}
	ref := b.manifest.Chunks[b.index]
	b.r.cfg.Logger.ErrorContext(b.ctx, "chunk is no longer readable", "ref", ref.String(), "err", cause)
	b.dropPrefetched(len(b.prefetched)) // free their memory slots
	// The stores cache a successful verification for some minutes, and would open the same bad file
	// again.
	_, err := b.r.cfg.Local.Scrub(b.ctx, ref, func(int) error { return b.ctx.Err() })
	b.r.noteDamage(ref, err)
	var dropped error
	if b.r.cfg.Cache != nil {
		dropped = b.r.cfg.Cache.Delete(b.ctx, ref)
	}
	var c blobs.Chunk
	if err == nil {
		c, err = b.r.OpenChunk(b.ctx, ref)
	} else {
		c, err = b.r.fetch(b.ctx, fetchRequest{ref: ref, acquire: b.r.memory.wait})
	}
	if err != nil {
		return errors.Join(cause, dropped, err)
	}
	b.chunk.Close()
	b.chunk = c
	return nil
}

// startPrefetch starts to prefetch the chunks after the open one.
func (b *reader) startPrefetch() {
	for len(b.prefetched) < b.width {
		next := b.index + 1 + len(b.prefetched)
		if next >= len(b.manifest.Chunks) {
			return
		}
		ctx, cancel := context.WithCancel(b.ctx)
		a := &prefetch{cancel: cancel, done: make(chan struct{})}
		b.prefetched = append(b.prefetched, a)
		// If the file can be opened at once, waking another thread costs a fast reader more than it
		// saves.
		if c, ok := b.r.cfg.Local.OpenFresh(b.manifest.Chunks[next]); ok {
			a.chunk = c
			close(a.done)
			continue
		}
		w := b.request(next, b.r.memory.try)
		go func() {
			defer close(a.done)
			a.chunk, a.err = b.r.openChunk(ctx, w)
		}()
	}
}

// dropPrefetched discards the first n prefetched chunks.
func (b *reader) dropPrefetched(n int) {
	for _, a := range b.prefetched[:n] {
		a.cancel()
	}
	for _, a := range b.prefetched[:n] {
		<-a.done
		if a.err == nil {
			a.chunk.Close()
		}
	}
	b.prefetched = b.prefetched[n:]
}

// ServedPath returns where the blob is, if that is an unchanged file in a served folder on this node.
// The caller must not write to it.
func (r *Replica) ServedPath(ref blobs.Ref) (path string, ok bool) {
	files, ok := r.cfg.Cache.(interface {
		ServedPath(blobs.Ref) (string, bool)
	})
	if !ok {
		return "", false
	}
	return files.ServedPath(ref)
}

// LinkChunk creates dst as a hard link to a chunk of a blob. The caller must not write to it. A chunk that this
// node does not hold is fetched into the cache first, which avoids having two temporary copies.
func (r *Replica) LinkChunk(ctx context.Context, blob, ref blobs.Ref, dst string) error {
	ctx = r.withOrigins(ctx, blob)
	err := r.cfg.Local.Link(ctx, ref, dst)
	cache, ok := r.cfg.Cache.(interface {
		Link(ctx context.Context, ref blobs.Ref, dst string) error
	})
	if err == nil || !ok {
		return err
	}
	c, err := r.OpenChunk(ctx, ref)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := r.cfg.Local.Link(ctx, ref, dst); err == nil {
		return nil
	}
	return cache.Link(ctx, ref, dst)
}
