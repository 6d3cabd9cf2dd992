package upload

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"malla/blobs"
)

// bufferSize is how many bytes are read, written and hashed at once. Each upload
// needs two buffers: one is hashed while the other is filled.
const bufferSize = 256 << 10

var buffers = sync.Pool{New: func() any { return new([bufferSize]byte) }}

// chunker splits a stream into chunks. It fills one file, the part, while previous chunks are
// replicated, and blocks if replication is slower.
type chunker struct {
	dest         Dest
	parallel     func() int // returns how many chunks to replicate at once
	upload       string
	path         func(chunk int) string // returns the path of a part
	onReplicated func(chunkDone) error  // called from another goroutine for each chunk, in order, once it is replicated

	resumable bool // parts may be left from an earlier request

	hashing *asyncHasher // valid during fill

	part    *os.File // nil before the first byte of a chunk
	partLen int64
	acked   bool      // some bytes of the part were acknowledged to the client
	chunk   hash.Hash // of the part
	whole   hash.Hash // of the whole stream
	size    int64     // of the whole stream
	chunks  []blobs.Ref
	tried   []blobs.Ref // every chunk passed to dest, even if that failed
	release func()      // releases the space reserved for the part

	pending []*pendingChunk // chunks that are being replicated, in order
}

// pendingChunk is a chunk that is being replicated.
type pendingChunk struct {
	chunkDone
	cancel context.CancelFunc
	done   chan struct{} // closed when err is set
	err    error
}

func newChunker(cfg Config, upload string, path func(chunk int) string, spread func(chunkDone) error) *chunker {
	return &chunker{
		dest: cfg.Dest, parallel: cfg.Parallel, upload: upload, path: path, onReplicated: spread,
		chunk: sha256.New(), whole: sha256.New(), release: func() {},
	}
}

// fill consumes r. It returns [blobs.ErrTooLarge] if r has more than limit bytes.
func (c *chunker) fill(ctx context.Context, r io.Reader, limit int64) error {
	c.hashing = startAsyncHasher(c.chunk, c.whole)
	defer c.hashing.stop()
	bufs := [2]*[bufferSize]byte{buffers.Get().(*[bufferSize]byte), buffers.Get().(*[bufferSize]byte)}
	defer func() {
		c.hashing.wait()
		buffers.Put(bufs[0])
		buffers.Put(bufs[1])
	}()
	for i := 0; ; i = 1 - i {
		if err := ctx.Err(); err != nil {
			return err
		}
		n, err := readFull(r, bufs[i][:])
		if limit -= int64(n); limit < 0 {
			return fmt.Errorf("%w: more bytes than announced or allowed", blobs.ErrTooLarge)
		}
		if err := c.write(ctx, bufs[i][:n]); err != nil {
			return err
		}
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// readFull is like [io.ReadFull] but returns the reader's own error. It keeps small reads from
// becoming small writes.
func readFull(r io.Reader, p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var more int
		more, err = r.Read(p[n:])
		n += more
	}
	return n, err
}

func (c *chunker) write(ctx context.Context, p []byte) error {
	for len(p) > 0 {
		if err := c.open(); err != nil {
			return err
		}
		n := min(int64(len(p)), blobs.ChunkSize-c.partLen)
		c.hashing.add(p[:n])
		// Write at the offset instead of appending: a failed write may have left extra bytes.
		if _, err := c.part.WriteAt(p[:n], c.partLen); err != nil {
			return blobs.DiskError(err)
		}
		c.partLen += n
		c.size += n
		p = p[n:]
		if c.partLen == blobs.ChunkSize {
			c.hashing.wait()
			if err := c.endChunk(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// index returns the part's index in the manifest.
func (c *chunker) index() int { return len(c.chunks) + len(c.pending) }

// open opens the part file if it is not open.
func (c *chunker) open() error {
	if c.part != nil {
		return nil
	}
	release, err := c.dest.Reserve(blobs.ChunkSize - c.partLen)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(c.path(c.index()), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		release()
		return blobs.DiskError(err)
	}
	c.part, c.release = f, release
	return nil
}

// endChunk starts to replicate the part, once few enough previous chunks are pending.
func (c *chunker) endChunk(ctx context.Context) error {
	path, release := c.part.Name(), c.release
	var err error
	if c.resumable {
		err = c.part.Truncate(c.partLen)
	}
	err = errors.Join(err, c.part.Close())
	c.part, c.release = nil, func() {}
	state, stateErr := c.whole.(encoding.BinaryMarshaler).MarshalBinary()
	if err := errors.Join(err, stateErr, c.waitUntil(c.maxPending(ctx)-1)); err != nil {
		release()
		return err
	}
	if c.acked {
		// Replication takes the file away even if it fails. Without a second link, the client would
		// have to resend acknowledged bytes.
		_ = os.Link(path, backupName(path)) // not supported by every file system
	}
	c.acked = false
	ctx, cancel := context.WithCancel(ctx)
	f, before := &pendingChunk{chunkDone{blobs.Ref(c.chunk.Sum(nil)), c.partLen, state}, cancel, make(chan struct{}), nil}, slices.Clone(c.pending)
	c.tried = append(c.tried, f.Ref)
	go func() {
		err := c.spread(ctx, f.Ref, path)
		release()
		for _, earlier := range before { // the journal lists chunks in order, without gaps
			<-earlier.done
			err = cmp.Or(earlier.err, err)
		}
		if err == nil {
			// Record it now, not when the next part is full: unrecorded chunks are lost if this
			// node fails.
			err = c.onReplicated(f.chunkDone)
		}
		if err == nil && c.resumable {
			os.Remove(backupName(path))
		}
		f.err = err
		close(f.done)
	}()
	c.pending = append(c.pending, f)
	c.chunk.Reset()
	c.partLen = 0
	return nil
}

// backupName returns the name of the backup link to a part that is being replicated.
func backupName(part string) string { return strings.TrimSuffix(part, ".part") + ".kept.part" }

// reuse adds chunks of n bytes each that another upload has stored. The hash of the whole must
// cover them already.
func (c *chunker) reuse(ctx context.Context, refs []blobs.Ref, n int64) error {
	state, err := c.whole.(encoding.BinaryMarshaler).MarshalBinary()
	if err := errors.Join(err, c.waitPending()); err != nil {
		return err
	}
	if err := c.dest.Confirm(ctx, c.upload, refs); err != nil {
		return err
	}
	for _, ref := range refs {
		c.size += n
		c.chunks = append(c.chunks, ref)
		if err := c.onReplicated(chunkDone{ref, n, state}); err != nil {
			return err
		}
	}
	return nil
}

// maxParallel is the largest number of chunks of one upload that are replicated at once.
const maxParallel = 4

func (c *chunker) maxPending(ctx context.Context) int {
	if c.parallel == nil || len(c.pending) == 0 {
		return 1
	}
	if blobs.IsTemporary(ctx) { // its holders are busy fetching segments, and one slow one must not hold up the line
		return maxParallel
	}
	return min(c.parallel(), maxParallel)
}

// waitPending waits for all chunks that are being replicated.
func (c *chunker) waitPending() error { return c.waitUntil(0) }

// waitUntil waits until at most n chunks are being replicated. After an error, none is.
func (c *chunker) waitUntil(n int) error {
	for len(c.pending) > n {
		f := c.pending[0]
		if <-f.done; f.err != nil {
			c.cancelPending()
			return f.err
		}
		f.cancel()
		c.chunks, c.pending = append(c.chunks, f.Ref), c.pending[1:]
	}
	return nil
}

func (c *chunker) cancelPending() {
	for _, f := range c.pending {
		f.cancel()
	}
	for _, f := range c.pending {
		<-f.done
	}
	c.pending = nil
}

// finish replicates the last chunk and the manifest, and waits for both. They run concurrently so
// that one disk flush can cover both.
func (c *chunker) finish(ctx context.Context) (blobs.Blob, error) {
	if c.partLen > 0 {
		if err := c.open(); err != nil { // it may have been closed since it was filled
			return blobs.Blob{}, err
		}
		if err := c.endChunk(ctx); err != nil {
			return blobs.Blob{}, err
		}
	}
	m := blobs.Manifest{Size: c.size, SHA256: blobs.Ref(c.whole.Sum(nil)), Chunks: slices.Clone(c.chunks)}
	for _, f := range c.pending {
		m.Chunks = append(m.Chunks, f.Ref)
	}
	err := c.replicateManifest(ctx, m)
	if err := errors.Join(c.waitPending(), err); err != nil {
		return blobs.Blob{}, err
	}
	return m.Blob(), nil
}

func (c *chunker) replicateManifest(ctx context.Context, m blobs.Manifest) error {
	data := m.Encode()
	release, err := c.dest.Reserve(int64(len(data)))
	if err != nil {
		return err
	}
	defer release()
	path := c.path(len(m.Chunks))
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return errors.Join(blobs.DiskError(err), os.Remove(path))
	}
	ref := m.Blob().Ref
	c.tried = append(c.tried, ref)
	if err := c.spread(ctx, ref, path); err != nil {
		return fmt.Errorf("manifest: %w", err)
	}
	return nil
}

// suspend syncs and closes the part so that the upload can continue later. The caller acknowledges its
// bytes.
func (c *chunker) suspend() error {
	err := c.waitPending()
	c.acked = c.partLen > 0
	if c.part == nil {
		return err
	}
	err = errors.Join(err, c.part.Sync(), c.part.Close())
	c.release()
	c.part, c.release = nil, func() {}
	return err
}

// stop cancels replication and removes the files.
func (c *chunker) stop() {
	c.cancelPending()
	if c.part != nil {
		c.part.Close()
		c.part = nil
	}
	c.release()
	for i := len(c.chunks); i <= len(c.chunks)+maxParallel; i++ {
		os.Remove(c.path(i))
		os.Remove(backupName(c.path(i)))
	}
}
