// Package problem converts errors to problem responses (RFC 9457), and writes them.
package problem

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// A Kind is the HTTP representation of a kind of error.
type Kind struct {
	Name   string
	Status int
	Title  string
	Retry  time.Duration // Retry-After; zero if retrying does not help
}

// The kinds that package state does not have.
var (
	Unauthorized = Kind{"unauthorized", http.StatusUnauthorized, "Sign in first", 0}
	TooLarge     = Kind{"too_large", http.StatusRequestEntityTooLarge, "The file is too large", 0}
	proxyLimit   = Kind{api.KindProxyLimit, http.StatusRequestEntityTooLarge, api.ProxyLimitTitle, 0}
	Locked       = Kind{strconv.Itoa(http.StatusLocked), http.StatusLocked, http.StatusText(http.StatusLocked), 2 * time.Second}
	Unavailable  = Kind{"unavailable", http.StatusServiceUnavailable, "Temporarily unavailable", 2 * time.Second}
	uncertain    = Kind{api.KindUncertain, http.StatusServiceUnavailable, "The result is unknown", 2 * time.Second}
	Internal     = Kind{"internal", http.StatusInternalServerError, "Something went wrong on our side", 0}
)

// stateKinds maps each kind of state error to its HTTP representation.
var stateKinds = map[state.Kind]Kind{
	state.Invalid:  {"invalid", http.StatusBadRequest, "Invalid request", 0},
	state.Denied:   {"denied", http.StatusForbidden, "Permission denied", 0},
	state.NotFound: {"not_found", http.StatusNotFound, "Not found", 0},
	state.Conflict: {"conflict", http.StatusConflict, "Conflict with the current state", 0},
	state.Stale:    {"stale", http.StatusConflict, "Changed in the meantime", 0},
	state.NoLeader: {"no_leader", http.StatusServiceUnavailable, "Read-only: most nodes are offline", 2 * time.Second},
	state.Busy:     {"busy", http.StatusTooManyRequests, "Too many requests", 2 * time.Second},
	state.Full:     {"full", http.StatusInsufficientStorage, "Not enough storage", 0},
	state.NotMedia: {"not_media", http.StatusUnprocessableEntity, "Not audio or video", 0},
	state.Internal: Internal,
}

// Kinds returns the kinds that the API documents, in no particular order.
func Kinds() []Kind {
	return append(slices.Collect(maps.Values(stateKinds)), Unauthorized, TooLarge, proxyLimit, Unavailable, uncertain)
}

// With returns a Problem of this kind with the given detail.
func (k Kind) With(detail string) *api.Problem {
	return &api.Problem{Type: api.ProblemType + k.Name, Title: k.Title, Status: k.Status, Detail: detail, RetryAfter: k.Retry}
}

// Of converts an error to a Problem. Internal errors get no details; those go to the log.
func Of(err error) *api.Problem {
	var p *api.Problem
	var refused *state.Error
	var tooMuch *http.MaxBytesError
	err = blobs.DiskError(err)
	switch {
	case errors.As(err, &p):
		return p
	case errors.As(err, &refused):
		return refusalOf(refused)
	case errors.Is(err, auth.ErrSignIn):
		return Unauthorized.With("you are not signed in, or your session has ended: sign in again")
	case errors.Is(err, upload.ErrNotFound):
		return api.StatusProblem(http.StatusNotFound, "there is no such upload: it was cancelled or has expired, or its nodes cannot be reached")
	case errors.Is(err, upload.ErrMoved):
		return Unavailable.With("another node is taking over this upload: try again in a moment")
	case errors.Is(err, upload.ErrBusy):
		return Locked.With("another request is sending or finishing this upload: try again in a moment")
	case errors.As(err, &tooMuch), errors.Is(err, blobs.ErrTooLarge):
		return TooLarge.With("the request exceeds the size limit")
	case errors.Is(err, blobs.ErrFull):
		return stateKinds[state.Full].With("the mesh does not have enough storage for this file")
	case errors.Is(err, blobs.ErrBroken):
		return Unavailable.With("this node's disk cannot store files at the moment: use another node of the mesh")
	case errors.Is(err, blobs.ErrUnavailable), errors.Is(err, blobs.ErrNotFound), errors.Is(err, fs.ErrNotExist):
		return Unavailable.With("too few nodes that hold this file can be reached: try again in a moment")
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return Unavailable.With("the mesh did not respond in time: try again in a moment")
	}
	return Internal.With("something went wrong on our side: search the node's log for the id of this request")
}

func refusalOf(e *state.Error) *api.Problem {
	k, ok := stateKinds[e.Kind]
	if !ok || e.Kind == state.Internal {
		return Internal.With("something went wrong on our side: search the node's log for the id of this request")
	}
	detail := e.Msg
	if e.Unsure {
		k, detail = uncertain, e.Msg+"; the change may or may not have been saved: check before you try again"
	}
	p := k.With(detail)
	p.Field = e.Field
	p.Detail = cmp.Or(p.Detail, k.Title)
	if e.Field != "" {
		p.Detail = e.Field + ": " + e.Msg // the web page shows only the detail
	}
	return p
}

// Headers returns the response headers for p.
func Headers(p *api.Problem) map[string]string {
	h := map[string]string{"Content-Type": "application/problem+json", "Cache-Control": "no-store"}
	if p.Status == http.StatusUnauthorized {
		h["WWW-Authenticate"] = "Bearer"
	}
	if p.RetryAfter > 0 {
		h["Retry-After"] = strconv.Itoa(max(1, int((p.RetryAfter+time.Second-1)/time.Second)))
	}
	return h
}

// Body encodes p for the request with the given id, which may be empty.
func Body(p *api.Problem, requestID string) []byte {
	told := *p
	if told.Instance = ""; requestID != "" {
		told.Instance = "urn:malla:request:" + requestID
	}
	text, err := json.Marshal(told)
	if err != nil {
		return nil // strings and numbers always encode
	}
	return append(text, '\n')
}

// DropSuccessHeaders removes the headers that were set for a successful response.
func DropSuccessHeaders(h http.Header) {
	for _, name := range []string{"Content-Encoding", "Content-Disposition", "Etag", "Last-Modified", "Accept-Ranges"} {
		h.Del(name)
	}
}

// Write writes p as the complete response.
func Write(w http.ResponseWriter, p *api.Problem, requestID string) {
	h := w.Header()
	DropSuccessHeaders(h)
	for name, value := range Headers(p) {
		if name != "WWW-Authenticate" || h.Get(name) == "" { // a handler may have set another scheme
			h.Set(name, value)
		}
	}
	body := Body(p, requestID)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(p.Status)
	w.Write(body) // an error only means that the client is gone
}
