package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"strconv"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// outcome is the HTTP representation of a kind of error.
type outcome struct {
	kind   string
	status int
	title  string
	retry  time.Duration // Retry-After; zero if retrying does not help
}

var (
	unauthorized = outcome{"unauthorized", http.StatusUnauthorized, "Sign in first", 0}
	tooLarge     = outcome{"too_large", http.StatusRequestEntityTooLarge, "The file is too large", 0}
	proxyLimit   = outcome{api.KindProxyLimit, http.StatusRequestEntityTooLarge, api.ProxyLimitTitle, 0}
	locked       = outcome{strconv.Itoa(http.StatusLocked), http.StatusLocked, http.StatusText(http.StatusLocked), 2 * time.Second}
	unavailable  = outcome{"unavailable", http.StatusServiceUnavailable, "Temporarily unavailable", 2 * time.Second}
	uncertain    = outcome{api.KindUncertain, http.StatusServiceUnavailable, "The result is unknown", 2 * time.Second}
	internal     = outcome{"internal", http.StatusInternalServerError, "Something went wrong on our side", 0}
)

// outcomes maps each kind of state error to its HTTP representation.
var outcomes = map[state.Kind]outcome{
	state.Invalid:  {"invalid", http.StatusBadRequest, "Invalid request", 0},
	state.Denied:   {"denied", http.StatusForbidden, "Permission denied", 0},
	state.NotFound: {"not_found", http.StatusNotFound, "Not found", 0},
	state.Conflict: {"conflict", http.StatusConflict, "Conflict with the current state", 0},
	state.Stale:    {"stale", http.StatusConflict, "Changed in the meantime", 0},
	state.NoLeader: {"no_leader", http.StatusServiceUnavailable, "Read-only: most nodes are offline", 2 * time.Second},
	state.Busy:     {"busy", http.StatusTooManyRequests, "Too many requests", 2 * time.Second},
	state.Full:     {"full", http.StatusInsufficientStorage, "Not enough storage", 0},
	state.NotMedia: {"not_media", http.StatusUnprocessableEntity, "Not audio or video", 0},
	state.Internal: internal,
}

// problem returns a Problem of this kind with the given detail.
func (o outcome) problem(detail string) *Problem {
	return &Problem{Type: api.ProblemType + o.kind, Title: o.title, Status: o.status, Detail: detail, RetryAfter: o.retry}
}

// problemOf converts an error to a Problem. Internal errors get no details; those go to the log.
func problemOf(err error) *Problem {
	var p *Problem
	var refused *state.Error
	var tooMuch *http.MaxBytesError
	err = blobs.DiskError(err)
	switch {
	case errors.As(err, &p):
		return p
	case errors.As(err, &refused):
		return refusalOf(refused)
	case errors.Is(err, auth.ErrSignIn):
		return unauthorized.problem("you are not signed in, or your session has ended: sign in again")
	case errors.Is(err, upload.ErrNotFound):
		return api.StatusProblem(http.StatusNotFound, "%s", tusDetails[http.StatusNotFound])
	case errors.Is(err, upload.ErrMoved):
		return unavailable.problem("another node is taking over this upload: try again in a moment")
	case errors.Is(err, upload.ErrBusy):
		return locked.problem(tusDetails[http.StatusLocked])
	case errors.As(err, &tooMuch), errors.Is(err, blobs.ErrTooLarge):
		return tooLarge.problem("the request exceeds the size limit")
	case errors.Is(err, blobs.ErrFull):
		return outcomes[state.Full].problem("the mesh does not have enough storage for this file")
	case errors.Is(err, blobs.ErrBroken):
		return unavailable.problem("this node's disk cannot store files at the moment: use another node of the mesh")
	case errors.Is(err, blobs.ErrUnavailable), errors.Is(err, blobs.ErrNotFound), errors.Is(err, fs.ErrNotExist):
		return unavailable.problem("too few nodes that hold this file can be reached: try again in a moment")
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return unavailable.problem("the mesh did not respond in time: try again in a moment")
	}
	return internal.problem("something went wrong on our side: search the node's log for the id of this request")
}

func refusalOf(e *state.Error) *Problem {
	o, ok := outcomes[e.Kind]
	if !ok || e.Kind == state.Internal {
		return internal.problem("something went wrong on our side: search the node's log for the id of this request")
	}
	detail := e.Msg
	if e.Unsure {
		o, detail = uncertain, e.Msg+"; the change may or may not have been saved: check before you try again"
	}
	p := o.problem(detail)
	p.Field = e.Field
	if p.Detail == "" {
		p.Detail = o.title
	}
	if e.Field != "" {
		p.Detail = e.Field + ": " + e.Msg // the web page shows only the detail
	}
	return p
}

// problemHeaders returns the response headers for p.
func problemHeaders(p *Problem) map[string]string {
	h := map[string]string{"Content-Type": "application/problem+json", "Cache-Control": "no-store"}
	if p.Status == http.StatusUnauthorized {
		h["WWW-Authenticate"] = "Bearer"
	}
	if p.RetryAfter > 0 {
		h["Retry-After"] = strconv.Itoa(max(1, int((p.RetryAfter+time.Second-1)/time.Second)))
	}
	return h
}

// problemBody encodes p for the request identified by instance.
func problemBody(p *Problem, instance string) []byte {
	told := *p
	told.Instance = instance
	text, err := json.Marshal(told)
	if err != nil {
		return nil // strings and numbers always encode
	}
	return append(text, '\n')
}

// dropSuccessHeaders removes the headers that were set for a successful response.
func dropSuccessHeaders(h http.Header) {
	for _, name := range []string{"Content-Encoding", "Content-Disposition", "Etag", "Last-Modified", "Accept-Ranges"} {
		h.Del(name)
	}
}

// writeProblem writes p as the complete response.
func writeProblem(w http.ResponseWriter, p *Problem, instance string) {
	h := w.Header()
	dropSuccessHeaders(h)
	for name, value := range problemHeaders(p) {
		if name != "WWW-Authenticate" || h.Get(name) == "" { // a handler may have set another scheme
			h.Set(name, value)
		}
	}
	body := problemBody(p, instance)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(p.Status)
	w.Write(body) // an error only means that the client is gone
}

// problemWriter converts the plain-text errors of other handlers (the pages, the standard library)
// to problem responses.
type problemWriter struct {
	http.ResponseWriter
	instance string
	swallow  bool                // a problem was sent, so the handler's body is discarded
	custom   func(*Problem) bool // custom error writer, which returns false to decline; may be nil
}

func (w *problemWriter) WriteHeader(status int) {
	if status < 400 || w.swallow {
		w.ResponseWriter.WriteHeader(status)
		return
	}
	w.swallow = true
	details := map[int]string{
		http.StatusNotFound:                     "there is nothing at this address",
		http.StatusMethodNotAllowed:             "this address does not accept that method",
		http.StatusRequestedRangeNotSatisfiable: "the requested range is beyond the end of the file",
		http.StatusPreconditionFailed:           "the file has changed",
	}
	detail := details[status]
	if detail == "" {
		detail = http.StatusText(status)
	}
	p := api.StatusProblem(status, "%s", detail)
	if w.custom == nil || !w.custom(p) {
		writeProblem(w.ResponseWriter, p, w.instance)
	}
}

func (w *problemWriter) Write(b []byte) (int, error) {
	if w.swallow {
		return len(b), nil
	}
	return w.ResponseWriter.Write(b)
}

// ReadFrom implements [io.ReaderFrom] by delegating to the wrapped writer.
func (w *problemWriter) ReadFrom(src io.Reader) (int64, error) {
	if w.swallow {
		return io.Copy(io.Discard, src)
	}
	return io.Copy(w.ResponseWriter, src)
}

// Unwrap lets [http.ResponseController] reach the connection.
func (w *problemWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
