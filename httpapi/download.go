package httpapi

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/problem"
	"malla/node/library"
)

// inline reports whether browsers may display a MIME type instead of saving it. That is true only
// for audio and video as identified by our own probe, and for image formats that cannot contain
// scripts.
func inline(kind string) bool {
	switch kind {
	case "image/jpeg", "image/png", "image/webp", "image/gif":
		return true
	}
	return strings.HasPrefix(kind, "audio/") || strings.HasPrefix(kind, "video/")
}

const (
	stallTime = time.Minute // how long a client may read nothing
	firstSpan = 1 << 20     // bytes sent before the first check of the client's speed; about what a player requests at once
	minSpan   = 256 << 10   // span size for a slow client
	maxSpan   = 4 << 20     // span size for a client that reads each span quickly
	quickSpan = 100 * time.Millisecond
)

// serveMedia sends the content of an item, or the requested range.
func (c *call) serveMedia(m state.Media, how endpoint.SendOptions) error {
	if err := c.checkAvailable(&m); err != nil {
		return err
	}
	if m.Content.Blob.Size == 0 {
		c.r.Header.Del("Range") // an empty file has no ranges, but net/http would report one
	}
	if c.r.Header.Get("Range") == "" { // ranges of a damaged file may still be readable
		if err := c.view.CheckIntact(&m); err != nil {
			return err
		}
	}
	saved := c.Query("download") == "1"
	body, etag, err := c.openContent(blobs.Temporary(c.r.Context(), how.Temporary), m, saved)
	if errors.Is(err, errNotGenerated) {
		c.mediaHeaders(m, how)
		c.w.Header().Set("Accept-Ranges", "bytes")
		c.w.WriteHeader(http.StatusOK)
		return nil
	}
	if err != nil {
		return fmt.Errorf("open media %s: %w", m.ID, err)
	}
	defer body.Close()
	if c.api.cfg.Offline() && readsFromStart(c.r) { // report a file that is not stored here before the status is sent
		if _, err := body.Read(make([]byte, 1)); err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("read media %s: %w", m.ID, err)
		}
	}
	c.mediaHeaders(m, how)
	c.w.Header().Set("ETag", `"`+cmp.Or(how.ETag, etag)+`"`)
	if how.Changed.IsZero() {
		how.Changed = m.CreatedAt
	}
	err = c.serveBytes(m, body, how.Changed, how)
	if readsFromStart(endpoint.OneRange(c.r)) && c.w.status < 300 {
		c.api.metrics.streams.Inc()
	}
	return err
}

// serveBytes sends body, or the requested range, for as long as the client keeps reading and stays
// authorized. The caller sets the content headers first.
func (c *call) serveBytes(m state.Media, body blobs.Reader, changed time.Time, how endpoint.SendOptions) error {
	defer c.ReleaseView()()
	src := &watchedReader{Reader: body}
	dst := &pacedWriter{ResponseWriter: c.w, call: c, allowed: how.Allowed}
	defer dst.release()
	c.api.players.add(string(m.ID) + " " + cmp.Or(c.caller.Session.ID, c.Network()))
	http.ServeContent(&problem.Writer{ResponseWriter: dst, RequestID: c.ID(), Custom: c.writeProtocolError}, endpoint.OneRange(c.r), "", changed, src)
	switch {
	case dst.revoked:
		return errAborted
	case src.err != nil:
		c.api.cfg.Logger.Warn("reading media failed", "req", c.w.id, "media", m.ID, "ref", m.Content.Blob.Ref.Short(), "err", src.err)
		return errAborted
	}
	return nil
}

// mediaHeaders sets the content headers, so that a browser cannot treat the file as anything but
// media.
func (c *call) mediaHeaders(m state.Media, how endpoint.SendOptions) {
	h := c.w.Header()
	kind, disposition := m.Content.Type, "inline"
	if !inline(kind) {
		kind, disposition = "application/octet-stream", "attachment"
	}
	if c.Query("download") == "1" {
		disposition = "attachment"
	}
	h.Set("Content-Type", kind)
	h.Set("Content-Disposition", contentDisposition(disposition, library.NameOf(&m)))
	h.Set("Content-Security-Policy", "default-src 'none'; media-src 'self'; sandbox")
	h.Set("Cache-Control", "private, no-cache")
	if how.Embed {
		endpoint.AllowAllOrigins(c.w.Header())
	}
	maps.Copy(h, how.Header)
}

// contentDisposition formats a Content-Disposition header (RFC 6266) with an ASCII file name for
// old browsers and a UTF-8 one (RFC 5987) for new ones.
func contentDisposition(disposition, name string) string {
	plain := strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' || strings.ContainsRune(`"\%;`, r) {
			return '_'
		}
		return r
	}, name)
	return fmt.Sprintf(`%s; filename="%s"; filename*=UTF-8''%s`, disposition, plain, strings.ReplaceAll(url.QueryEscape(name), "+", "%20"))
}

// readsFromStart reports whether a request reads an item from the beginning. That happens once per
// playback.
func readsFromStart(r *http.Request) bool {
	text := r.Header.Get("Range")
	return r.Method == http.MethodGet && (text == "" || strings.HasPrefix(text, "bytes=0-"))
}

// A spanReader returns its content in spans that can be sent with sendfile when they are in local
// files. The reader of blobs/replica implements it.
type spanReader interface {
	// Span returns a reader for the next 1 to n bytes and advances past them. It returns io.EOF at
	// the end.
	Span(n int64) (io.Reader, int64, error)
}

// watchedReader records the last read error.
type watchedReader struct {
	blobs.Reader
	taken int64 // bytes returned by Read
	err   error
}

func (r *watchedReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.taken += int64(n)
	return n, r.watch(err)
}

func (r *watchedReader) watch(err error) error {
	if err != nil && !errors.Is(err, io.EOF) {
		r.err = err
	}
	return err
}

// send writes one span of at most n bytes to dst, and leaves the reader positioned after the bytes
// written. If the copy fails, it retries the rest of the span with Read. That distinguishes a
// broken disk, for which another node takes over, from a disconnected client. A client that is only
// slow shows up as a deadline error.
func (r *watchedReader) send(dst io.Writer, n int64) (int64, error) {
	from, ok := r.Reader.(spanReader)
	if !ok {
		return r.copy(dst, n)
	}
	span, n, err := from.Span(n)
	if err != nil {
		return 0, r.watch(err)
	}
	sent, late := io.Copy(dst, span) // which side failed is determined below
	if sent == n {
		return sent, nil
	}
	if _, err := r.Seek(sent-n, io.SeekCurrent); err != nil {
		return sent, r.watch(err)
	}
	if errors.Is(late, os.ErrDeadlineExceeded) { // files have no deadline, so this is the connection's
		return sent, late
	}
	rest, err := r.copy(dst, n-sent)
	return sent + rest, err
}

// copy is like send, but uses Read.
func (r *watchedReader) copy(dst io.Writer, n int64) (int64, error) {
	before := r.taken
	sent, err := io.CopyN(dst, r, n)
	if ahead := r.taken - before - sent; ahead > 0 { // read, but not written to dst
		if _, err := r.Seek(-ahead, io.SeekCurrent); err != nil {
			return sent, r.watch(err)
		}
	}
	return sent, err
}

// pacedWriter aborts a response if the client stalls or loses access. Revoking a link therefore
// also ends downloads in progress.
type pacedWriter struct {
	http.ResponseWriter
	call    *call
	allowed func(*state.View) bool
	revoked bool

	moved, checked time.Time // when the deadline was last extended, and when access was last checked
	span           int64     // size of the next span; 0 before the first
}

var errRevoked = errors.New("access was revoked")

func (w *pacedWriter) Write(b []byte) (int, error) {
	if err := w.pace(); err != nil {
		return 0, err
	}
	return w.ResponseWriter.Write(b)
}

// ReadFrom implements [io.ReaderFrom]. When [http.ServeContent] copies an item, it is sent in
// spans, and the client's speed and access are checked between them.
func (w *pacedWriter) ReadFrom(src io.Reader) (sent int64, err error) {
	limited, _ := src.(*io.LimitedReader)
	if limited == nil {
		return io.Copy(writerOnly{w}, src)
	}
	body, ok := limited.R.(*watchedReader)
	if !ok {
		return io.Copy(writerOnly{w}, src)
	}
	for limited.N > 0 {
		if err := w.pace(); err != nil {
			return sent, err
		}
		n, err := w.sendSpan(body, limited.N)
		limited.N -= n
		sent += n
		switch {
		case err == io.EOF:
			return sent, nil // like io.Copy; ServeContent knows the length
		case n > 0 && errors.Is(err, os.ErrDeadlineExceeded):
			w.slow()
		case err != nil:
			return sent, err
		}
	}
	return sent, nil
}

// sendSpan sends one span of at most n bytes. The faster the client, the larger the span.
func (w *pacedWriter) sendSpan(body *watchedReader, n int64) (int64, error) {
	began := time.Now()
	if w.span == 0 {
		w.span = firstSpan
	}
	n, err := body.send(w.ResponseWriter, min(n, w.span))
	if time.Since(began) > quickSpan {
		w.span = minSpan
	} else {
		w.span = min(2*w.span, maxSpan)
	}
	return n, err
}

// slow handles a client that read only part of a span before the deadline, typically a player with
// a full buffer. It gets small spans and a new deadline.
func (w *pacedWriter) slow() {
	w.span, w.moved = minSpan, time.Time{}
}

// writerOnly hides all methods of a writer except Write.
type writerOnly struct{ io.Writer }

// pace extends the write deadline, and returns an error if the client has lost access.
func (w *pacedWriter) pace() error {
	now := time.Now()
	stall := w.call.api.stall
	if every := stall / 6; now.Sub(w.moved) > every {
		w.moved = now
		http.NewResponseController(w.ResponseWriter).SetWriteDeadline(now.Add(every + stall)) // not supported by every connection
	}
	if w.checked.IsZero() {
		w.checked = now
	}
	if now.Sub(w.checked) > endpoint.RecheckEvery {
		w.checked = now
		if !w.hasAccess() {
			w.revoked = true
			return errRevoked
		}
	}
	return nil
}

// hasAccess reports whether the client still has access, as far as this node knows.
func (w *pacedWriter) hasAccess() bool {
	view := w.call.api.cfg.State.View()
	return w.call.api.checkIsolation(view) == nil && w.allowed(view)
}

// release clears the deadline for the next request on the connection.
func (w *pacedWriter) release() {
	if !w.moved.IsZero() {
		http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Time{})
	}
}

// Unwrap lets [http.ResponseController] reach the connection.
func (w *pacedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
