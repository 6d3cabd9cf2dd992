package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"

	"malla/blobs"
)

// A file that is not hashed yet has no chunks. Other nodes read ranges of it from its node, which
// checks after each read that the file is unchanged. They neither cache nor store these bytes.

// ProvisionalPath is where [Replica.Handler] serves such files.
const ProvisionalPath = "/served/"

const (
	fileSizeHeader = "Malla-File-Size"

	// A reader asks for firstWindow bytes after a seek, and doubles that while it reads on.
	firstWindow = 128 << 10
	maxWindow   = 4 << 20
)

// openProvisional is [Replica.Open] for a provisional ref.
func (r *Replica) openProvisional(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	c, err := r.openServed(ctx, ref)
	if err == nil {
		return c, nil
	}
	m := r.members()
	_, origins := r.cfg.Describe(ref)
	unsure := !errors.Is(err, blobs.ErrNotFound)
	for _, p := range m.nodes {
		// Without origins, the file has got its hash since the caller looked. Its node still knows the ref.
		if p.ID == m.self || len(origins) > 0 && !slices.Contains(origins, p.ID) {
			continue
		}
		if !p.Alive {
			unsure = true
			continue
		}
		f := &remoteFile{peers: r.peers, ctx: ctx, node: p.ID, ref: ref}
		if err = f.fetch(0, 0); err == nil {
			return f, nil
		}
		unsure = unsure || !errors.Is(err, blobs.ErrNotFound)
	}
	if unsure {
		return nil, fmt.Errorf("%w: served file %s: %v", blobs.ErrUnavailable, ref.Short(), err)
	}
	return nil, err
}

// openServed opens a file of this node by its provisional ref.
func (r *Replica) openServed(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	if r.cfg.Cache == nil || !ref.IsProvisional() {
		return nil, fmt.Errorf("%w: %s", blobs.ErrNotFound, ref.Short())
	}
	return r.cfg.Cache.Open(ctx, ref)
}

// serveProvisional sends up to ?length= bytes of a file from ?from= on.
func (r *Replica) serveProvisional(w http.ResponseWriter, req *http.Request) error {
	ref, err := blobs.ParseRef(req.PathValue("ref"))
	if err != nil {
		return err
	}
	from, badFrom := strconv.ParseUint(req.FormValue("from"), 10, 62)
	length, badLength := strconv.ParseUint(req.FormValue("length"), 10, 62)
	if badFrom != nil || badLength != nil || length > maxWindow {
		return fmt.Errorf("%w: invalid range", blobs.ErrBadRef)
	}
	c, err := r.openServed(req.Context(), ref)
	if err != nil {
		return err
	}
	defer c.Close()
	n := max(0, min(int64(length), c.Size()-int64(from)))
	w.Header().Set(fileSizeHeader, strconv.FormatInt(c.Size(), 10))
	w.Header().Set("Content-Length", strconv.FormatInt(n, 10))
	if _, err := io.Copy(w, io.NewSectionReader(c, int64(from), n)); err != nil {
		panic(http.ErrAbortHandler) // the status is already sent
	}
	return nil
}

// A remoteFile reads a file from the node that serves it. It is not safe for concurrent use.
type remoteFile struct {
	peers remote
	ctx   context.Context
	node  string
	ref   blobs.Ref

	size, pos int64
	from      int64 // offset of window
	window    []byte
}

func (f *remoteFile) Size() int64 { return f.size }

func (f *remoteFile) Close() error { return nil }

func (f *remoteFile) Seek(off int64, whence int) (int64, error) {
	pos, err := seekPosition(f.pos, f.size, off, whence)
	if err == nil {
		f.pos = pos
	}
	return pos, err
}

func (f *remoteFile) Read(p []byte) (int, error) {
	if f.pos >= f.size {
		return 0, io.EOF
	}
	if end := f.from + int64(len(f.window)); f.pos < f.from || f.pos >= end {
		length := max(firstWindow, len(p))
		if f.pos == end {
			length = max(length, 2*len(f.window))
		}
		if err := f.fetch(f.pos, min(int64(length), maxWindow, f.size-f.pos)); err != nil {
			return 0, err
		}
	}
	n := copy(p, f.window[f.pos-f.from:])
	f.pos += int64(n)
	return n, nil
}

// fetch fills the window, and learns the file's size.
func (f *remoteFile) fetch(from, length int64) (err error) {
	ctx, kick, stop := watchdog(f.ctx, f.peers.stall)
	defer stop()
	defer func() {
		if err != nil && f.ctx.Err() == nil && !errors.Is(err, blobs.ErrNotFound) {
			err = fmt.Errorf("%w: read a served file from %s: %v", blobs.ErrUnavailable, f.node, cause(ctx, err))
		}
	}()
	at := fmt.Sprintf("%s%s?from=%d&length=%d", ProvisionalPath, f.ref, from, length)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, at, nil)
	if err != nil {
		return err
	}
	resp, err := f.peers.send(ctx, f.node, req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	size, err := strconv.ParseInt(resp.Header.Get(fileSizeHeader), 10, 64)
	if err != nil {
		return err
	}
	f.size, f.from, f.window = size, from, slices.Grow(f.window[:0], int(length))
	if _, err := io.ReadFull(&progressReader{Reader: resp.Body, kick: kick}, f.window[:length]); err != nil {
		return err
	}
	f.window = f.window[:length]
	return nil
}
