package transfer

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"os"
	"time"
)

const (
	FirstSpan = 1 << 20   // bytes sent before the first check of the client's speed; about what a player requests at once
	minSpan   = 256 << 10 // span size for a slow client
	MaxSpan   = 4 << 20   // span size for a client that reads each span quickly
	quickSpan = 100 * time.Millisecond
)

// ErrAborted ends a call whose response has started and cannot be completed. The connection is
// closed, so that the client does not take a partial response for a complete one.
var ErrAborted = errors.New("response aborted")

// A Writer aborts a response if the client stalls or loses access. Revoking a link therefore
// also ends downloads in progress.
type Writer struct {
	http.ResponseWriter
	Stall   time.Duration // how long a client may read nothing
	Recheck time.Duration // how often Allowed is called
	Allowed func() bool   // reports whether the client still has access

	revoked        bool
	moved, checked time.Time // when the deadline was last extended, and when access was last checked
	span           int64     // size of the next span; 0 before the first
}

// ErrRevoked ends a response whose client has lost access.
var ErrRevoked = errors.New("access was revoked")

// Revoked reports whether the response was aborted because the client lost access.
func (w *Writer) Revoked() bool { return w.revoked }

// Write implements [io.Writer].
func (w *Writer) Write(b []byte) (int, error) {
	if err := w.pace(); err != nil {
		return 0, err
	}
	return w.ResponseWriter.Write(b)
}

// ReadFrom implements [io.ReaderFrom]. When [http.ServeContent] copies an item, it is sent in
// spans, and the client's speed and access are checked between them.
func (w *Writer) ReadFrom(src io.Reader) (sent int64, err error) {
	limited, _ := src.(*io.LimitedReader)
	if limited == nil {
		return io.Copy(writerOnly{w}, src)
	}
	body, ok := limited.R.(*Source)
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
func (w *Writer) sendSpan(body *Source, n int64) (int64, error) {
	began := time.Now()
	w.span = cmp.Or(w.span, FirstSpan)
	n, err := body.send(w.ResponseWriter, min(n, w.span))
	if time.Since(began) > quickSpan {
		w.span = minSpan
	} else {
		w.span = min(2*w.span, MaxSpan)
	}
	return n, err
}

// slow handles a client that read only part of a span before the deadline, typically a player with
// a full buffer. It gets small spans and a new deadline.
func (w *Writer) slow() {
	w.span, w.moved = minSpan, time.Time{}
}

// pace extends the write deadline, and returns an error if the client has lost access.
func (w *Writer) pace() error {
	now := time.Now()
	if every := w.Stall / 6; now.Sub(w.moved) > every {
		w.moved = now
		http.NewResponseController(w.ResponseWriter).SetWriteDeadline(now.Add(every + w.Stall)) // not supported by every connection
	}
	if w.checked.IsZero() {
		w.checked = now
	}
	if now.Sub(w.checked) > w.Recheck {
		w.checked = now
		if !w.Allowed() {
			w.revoked = true
			return ErrRevoked
		}
	}
	return nil
}

// Release clears the deadline for the next request on the connection.
func (w *Writer) Release() {
	if !w.moved.IsZero() {
		http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Time{})
	}
}

// Unwrap lets [http.ResponseController] reach the connection.
func (w *Writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// WriteOnly hides all methods of w except Write.
func WriteOnly(w io.Writer) io.Writer { return writerOnly{w} }

type writerOnly struct{ io.Writer }
