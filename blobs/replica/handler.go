package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"malla/blobs"
)

const (
	// maxRequests limits concurrent requests from other nodes. Each needs a small buffer and at
	// most one file.
	maxRequests = 128
	// maxTransfer is the time limit for one request from another node.
	maxTransfer = 5 * time.Minute
)

// Handler serves requests from other nodes under /chunks/ and [ProvisionalPath]. Mount it only on the
// mutually authenticated link between nodes, never on a public address: any caller can read every chunk.
func (r *Replica) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+chunksPath+"{ref}", answer(r.serveGet))
	mux.HandleFunc("GET "+ProvisionalPath+"{ref}", answer(r.serveProvisional))
	mux.HandleFunc("PUT "+chunksPath+"{ref}", answer(r.servePut))
	for _, q := range []query{queryKeep, queryOffer, queryDiscard, queryUnwanted} {
		mux.HandleFunc("POST "+chunksPath+string(q), answer(func(w http.ResponseWriter, req *http.Request) error {
			return r.serveQuery(w, req, q)
		}))
	}
	mux.HandleFunc("POST "+chunksPath+"summary", answer(r.serveSummary))
	mux.HandleFunc("POST "+chunksPath+"lacking", answer(r.serveLacking))
	mux.HandleFunc("POST "+chunksPath+"hold", answer(r.serveHold))
	slots := make(chan struct{}, maxRequests)
	// These two mostly wait, for the network or the bandwidth limit, and must not block the others.
	all := http.NewServeMux()
	all.HandleFunc("GET "+chunksPath+"{ref}/{n}", answer(r.servePiece))
	all.HandleFunc("POST "+chunksPath+"{ref}/pull", answer(r.servePull))
	all.HandleFunc("/", func(w http.ResponseWriter, req *http.Request) {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		case <-req.Context().Done():
			return
		case <-time.After(r.cfg.SlowAfter):
			w.Header().Set("Retry-After", "1")
			http.Error(w, "busy", http.StatusServiceUnavailable)
			return
		}
		// Without a deadline, a frozen peer would keep its slot. Connections in tests may not
		// support deadlines; then the caller's deadline applies.
		rc := http.NewResponseController(w)
		_ = rc.SetReadDeadline(time.Now().Add(maxTransfer))
		_ = rc.SetWriteDeadline(time.Now().Add(maxTransfer))
		mux.ServeHTTP(w, req)
		// Later requests on this connection may take longer.
		_ = rc.SetReadDeadline(time.Time{})
		_ = rc.SetWriteDeadline(time.Time{})
	})
	return all
}

// answer converts a handler's error to a bare status, which is all that the calling node needs.
func answer(h func(http.ResponseWriter, *http.Request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		if err := h(w, req); err != nil {
			status := statusOf(err)
			http.Error(w, http.StatusText(status), status)
		}
	}
}

// openToSend opens a local chunk for another node. A damaged copy counts as missing; it has been
// quarantined.
func (r *Replica) openToSend(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	if ref.IsProvisional() {
		return nil, blobs.ErrNotFound // it is no chunk
	}
	c, err := r.openLocal(ctx, ref)
	if errors.Is(err, blobs.ErrCorrupt) {
		return nil, fmt.Errorf("%w: %w", blobs.ErrNotFound, err)
	}
	return c, err
}

func (r *Replica) serveGet(w http.ResponseWriter, req *http.Request) error {
	ref, err := blobs.ParseRef(req.PathValue("ref"))
	if err != nil {
		return err
	}
	c, err := r.openToSend(req.Context(), ref)
	if err != nil {
		return err
	}
	defer c.Close()
	from := rangeFrom(req.Header.Get("Range"), c.Size())
	if _, err := c.Seek(from, io.SeekStart); err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Length", strconv.FormatInt(c.Size()-from, 10))
	if from > 0 {
		w.Header().Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", from, c.Size()-1, c.Size()))
		w.WriteHeader(http.StatusPartialContent)
	}
	_, err = io.Copy(w, fileOf(c))
	if err != nil {
		// The status is already sent, so only aborting the connection can signal the failure.
		panic(http.ErrAbortHandler)
	}
	return nil
}

// rangeFrom returns N for a Range header "bytes=N-" that lies within the chunk, and 0 for anything
// else.
func rangeFrom(header string, size int64) int64 {
	digits, ok := strings.CutPrefix(header, "bytes=")
	digits, open := strings.CutSuffix(digits, "-")
	from, err := strconv.ParseInt(digits, 10, 64)
	if !ok || !open || err != nil || from < 0 || from >= size {
		return 0
	}
	return from
}

func (r *Replica) servePut(w http.ResponseWriter, req *http.Request) error {
	ref, err := blobs.ParseRef(req.PathValue("ref"))
	if err != nil {
		return err
	}
	if req.ContentLength < 0 || req.ContentLength > blobs.ChunkSize {
		return fmt.Errorf("%w: content length %d", blobs.ErrTooLarge, req.ContentLength)
	}
	created, err := r.cfg.Local.PutFor(req.Context(), req.Header.Get(uploadHeader), ref, req.Body)
	if err != nil {
		r.cfg.Logger.DebugContext(req.Context(), "chunk refused", "ref", ref.String(), "err", err)
		return err
	}
	if created {
		w.WriteHeader(http.StatusCreated)
	}
	return nil
}

func (r *Replica) serveQuery(w http.ResponseWriter, req *http.Request, q query) error {
	refs, err := decodeRefs(req.Body, q.batch())
	if err != nil {
		return err
	}
	if q == queryUnwanted {
		_, err = w.Write(r.unwanted(refs))
		return err
	}
	yes, err := r.answers(req.Context(), q, req.Header.Get(uploadHeader), refs)
	if err != nil {
		return err
	}
	_, err = w.Write(yes)
	return err
}

// unwanted returns '1' for each chunk that no upload on this node needs, and '0' for the others.
func (r *Replica) unwanted(refs []blobs.Ref) []byte {
	held := map[blobs.Ref]bool{}
	for ref := range r.cfg.Held {
		held[ref] = true
	}
	out := make([]byte, len(refs))
	for i, ref := range refs {
		out[i] = '1'
		if held[ref] {
			out[i] = '0'
		}
	}
	return out
}

func (r *Replica) answers(ctx context.Context, q query, upload string, refs []blobs.Ref) ([]byte, error) {
	out := make([]byte, len(refs))
	for i, ref := range refs {
		out[i] = '0'
		if r.answer(ctx, q, upload, ref) {
			out[i] = '1'
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	return out, nil
}

// answer answers a query about one chunk. In doubt it returns false, which is always safe.
func (r *Replica) answer(ctx context.Context, q query, upload string, ref blobs.Ref) bool {
	switch q {
	case queryKeep:
		_, err := r.cfg.Local.KeepFor(ctx, upload, ref)
		r.noteDamage(ref, err)
		return err == nil
	case queryDiscard:
		gone, err := r.cfg.Local.Discard(ctx, upload, ref)
		return err == nil && gone
	default: // offer
		_, err := r.cfg.Local.Stat(ctx, ref)
		if err != nil {
			r.repair.fetchLater(ref, upload == blobs.TempUpload)
		}
		return err == nil
	}
}
