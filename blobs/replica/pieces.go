package replica

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs"
)

// Between distant nodes a chunk travels in pieces, always at the receiver's request:
//
//	GET  /chunks/{ref}/{n}  piece n; Malla-Size is the chunk's size, Malla-Sum the piece's SHA-256; ?copy: within the bandwidth limit
//	POST /chunks/{ref}/pull fetch the chunk from Malla-Node and store it -> a dot now and then while data arrives, then a status
const (
	pieceSize = 64 << 10
	maxPieces = blobs.ChunkSize / pieceSize

	sizeHeader = "Malla-Size"
	sumHeader  = "Malla-Sum"
	sentHeader = "Malla-Sent" // in Unix microseconds
)

// pieceCount returns the number of pieces of a chunk. An empty chunk has one.
func pieceCount(size int64) int { return max(1, int((size+pieceSize-1)/pieceSize)) }

// pieceSums caches the hashes of the pieces of recently sent chunks. They are computed in the same
// pass that verifies the chunk, so a piece with the right hash belongs to the chunk.
type pieceSums struct {
	mu     sync.Mutex // guards the field below
	chunks map[blobs.Ref]func() ([]blobs.Ref, error)
}

// maxSummed limits the cache to a megabyte.
const maxSummed = 256

// sumsOf returns the hashes of a local chunk's pieces. Concurrent calls hash the chunk once.
func (r *Replica) sumsOf(ctx context.Context, ref blobs.Ref) ([]blobs.Ref, error) {
	s := &r.sums
	s.mu.Lock()
	get := s.chunks[ref]
	if get == nil {
		if len(s.chunks) >= maxSummed {
			clear(s.chunks)
		}
		get = sync.OnceValues(func() ([]blobs.Ref, error) { return r.hashPieces(context.WithoutCancel(ctx), ref) })
		s.chunks[ref] = get
	}
	s.mu.Unlock()
	sums, err := get()
	if err != nil {
		s.mu.Lock()
		delete(s.chunks, ref)
		s.mu.Unlock()
	}
	return sums, err
}

func (r *Replica) hashPieces(ctx context.Context, ref blobs.Ref) ([]blobs.Ref, error) {
	c, err := r.openToSend(ctx, ref)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	sums, whole := make([]blobs.Ref, pieceCount(c.Size())), sha256.New()
	for n := range sums {
		piece, err := readPiece(c, n)
		if err != nil {
			return nil, err
		}
		whole.Write(piece)
		sums[n] = blobs.RefOf(piece)
	}
	if blobs.Ref(whole.Sum(nil)) != ref {
		return nil, fmt.Errorf("%w: %s", blobs.ErrCorrupt, ref.Short())
	}
	return sums, nil
}

func readPiece(c blobs.Chunk, n int) ([]byte, error) {
	from := int64(n) * pieceSize
	piece := make([]byte, min(pieceSize, c.Size()-from))
	_, err := io.ReadFull(io.NewSectionReader(c, from, pieceSize), piece)
	return piece, err
}

func (r *Replica) servePiece(w http.ResponseWriter, req *http.Request) error {
	ref, err := blobs.ParseRef(req.PathValue("ref"))
	if err != nil {
		return err
	}
	sums, err := r.sumsOf(req.Context(), ref)
	if err != nil {
		return err
	}
	n, err := strconv.Atoi(req.PathValue("n"))
	if err != nil || n < 0 || n >= len(sums) {
		return fmt.Errorf("%w: no such piece", blobs.ErrBadRef)
	}
	c, err := r.openToSend(req.Context(), ref)
	if err != nil {
		return err
	}
	piece, err := readPiece(c, n)
	if err := errors.Join(err, c.Close()); err != nil {
		return err
	}
	if limit := r.cfg.Zones().Rate; limit > 0 && req.URL.Query().Has("copy") {
		r.copyLimit.SetLimit(rate.Limit(limit))
		if err := r.copyLimit.WaitN(req.Context(), len(piece)); err != nil {
			return err
		}
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Length", strconv.Itoa(len(piece)))
	w.Header().Set(sizeHeader, strconv.FormatInt(c.Size(), 10))
	w.Header().Set(sumHeader, sums[n].String())
	w.Header().Set(sentHeader, strconv.FormatInt(time.Now().UnixMicro(), 10))
	_, err = w.Write(piece)
	return err
}

// A pieceRequest names a piece to fetch from a node.
type pieceRequest struct {
	node string
	ref  blobs.Ref
	n    int
	copy bool // nobody is waiting to play it
}

// getPiece returns a verified piece and the size of its chunk. It calls begun with that size when
// the answer begins, and with how long that was on its way. It calls moved whenever
// bytes arrive.
func (p remote) getPiece(ctx context.Context, q pieceRequest, begun func(size int64, took time.Duration), moved func()) (piece []byte, size int64, err error) {
	path := fmt.Sprintf("%s%s/%d", chunksPath, q.ref, q.n)
	if q.copy {
		path += "?copy"
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, 0, err
	}
	resp, err := p.send(ctx, q.node, req)
	if err != nil {
		return nil, 0, err
	}
	defer resp.Body.Close()
	size, err = strconv.ParseInt(resp.Header.Get(sizeHeader), 10, 64)
	if err != nil || size < 0 || size > blobs.ChunkSize || q.n >= pieceCount(size) {
		return nil, 0, fmt.Errorf("%w: piece %d of %q bytes", blobs.ErrCorrupt, q.n, resp.Header.Get(sizeHeader))
	}
	sent, _ := strconv.ParseInt(resp.Header.Get(sentHeader), 10, 64) // only the speed depends on it
	begun(size, time.Since(time.UnixMicro(sent)))
	piece = make([]byte, min(pieceSize, size-int64(q.n)*pieceSize))
	if _, err := io.ReadFull(&progressReader{Reader: resp.Body, kick: moved}, piece); err != nil {
		return nil, 0, cause(ctx, err)
	}
	if blobs.RefOf(piece).String() != resp.Header.Get(sumHeader) {
		return nil, 0, fmt.Errorf("%w: piece %d", blobs.ErrCorrupt, q.n)
	}
	return piece, size, nil
}

// uploadStore is the local store on behalf of an upload.
type uploadStore struct {
	Local
	upload string
}

func (s uploadStore) Put(ctx context.Context, ref blobs.Ref, r io.Reader) error {
	_, err := s.PutFor(ctx, s.upload, ref, r)
	return err
}

// servePull stores a chunk that another node has, and reports progress meanwhile.
func (r *Replica) servePull(w http.ResponseWriter, req *http.Request) error {
	ref, err := blobs.ParseRef(req.PathValue("ref"))
	if err != nil {
		return err
	}
	m, from, upload := r.members(), req.Header.Get(nodeHeader), req.Header.Get(uploadHeader)
	size, err := strconv.ParseInt(req.Header.Get(sizeHeader), 10, 64)
	if err != nil || size < 0 || size > blobs.ChunkSize || m.index(from) < 0 {
		return fmt.Errorf("%w: a pull needs a size and a known node", blobs.ErrBadRef)
	}
	if r.answer(req.Context(), queryKeep, upload, ref) {
		_, err := fmt.Fprint(w, http.StatusOK)
		return err
	}
	release, err := r.cfg.Local.Reserve(size)
	if err != nil {
		return err
	}
	release()
	done := make(chan error, 1)
	go func() {
		c, err := r.fetchFar(req.Context(), m, fetchRequest{
			ref:    ref,
			size:   size,
			stores: []blobs.Store{uploadStore{r.cfg.Local, upload}},
			copy:   true,
		}, []string{from})
		if err == nil {
			err = c.Close()
		}
		done <- err
	}()
	every := r.cfg.SlowAfter / 3
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			if r.routes.to(from).idle() < every {
				io.WriteString(w, ".")
				http.NewResponseController(w).Flush()
			}
		case err := <-done:
			status := http.StatusOK
			if err != nil {
				status = statusOf(err)
			}
			_, err = fmt.Fprint(w, status)
			return err
		}
	}
}

// pull has a node fetch a chunk from another one. After a nil error it is durable there. It calls
// moved while the node receives data.
func (p remote) pull(ctx context.Context, node, from, upload string, chunk sizedRef, moved func()) error {
	ctx, kick, stop := watchdog(ctx, 2*p.stall) // the node itself gives up sooner, and says why
	defer stop()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, chunksPath+chunk.ref.String()+"/pull", nil)
	if err != nil {
		return err
	}
	req.Header.Set(nodeHeader, from)
	req.Header.Set(uploadHeader, upload)
	req.Header.Set(sizeHeader, strconv.FormatInt(chunk.size, 10))
	resp, err := p.send(ctx, node, req)
	if err != nil {
		return fmt.Errorf("copy %s to %s: %w", chunk.ref.Short(), node, err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(&progressReader{Reader: resp.Body, kick: func() { kick(); moved() }}, 1<<20))
	if status, _ := strconv.Atoi(string(bytes.TrimLeft(answer, "."))); err == nil && status != http.StatusOK {
		err = errorOf(status)
	}
	if err != nil {
		return fmt.Errorf("copy %s to %s: %w", chunk.ref.Short(), node, cause(ctx, err))
	}
	return nil
}
