package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"malla/blobs/retry"
)

// StatusOf returns the HTTP status of an error response, or 0 for any other error.
func StatusOf(err error) int {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Status
	}
	return 0
}

// IsNotFound reports whether err is a response with the status 404.
func IsNotFound(err error) bool { return StatusOf(err) == http.StatusNotFound }

// IsDenied reports whether err is a response with the status 403.
func IsDenied(err error) bool { return StatusOf(err) == http.StatusForbidden }

// IsUnknownRoute reports whether err is what an older node answers to a request that it does not know.
func IsUnknownRoute(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && !p.fromProxy && (p.Status == http.StatusNotFound || p.Status == http.StatusMethodNotAllowed)
}

// maxOutage is how long a client waits for a mesh that stopped answering, as in a restart or an election.
const maxOutage = time.Minute

// An Outage tracks how long polling has been failing.
type Outage struct{ answered time.Time }

// Retry takes the result of a poll, and reports after a pause whether to repeat it. The first poll is
// never repeated.
func (o *Outage) Retry(ctx context.Context, err error) bool {
	if err == nil {
		o.answered = time.Now()
	}
	if !Transient(err) || time.Since(o.answered) > maxOutage {
		return false
	}
	retry.Sleep(ctx, time.Second) // the next poll reports an interrupt
	return true
}

// Persist repeats a request that is safe to repeat while the mesh does not answer.
func Persist[T any](ctx context.Context, request func() (T, error)) (T, error) {
	var wait Outage
	for {
		answer, err := request()
		if wait.answered.IsZero() || StatusOf(err) == http.StatusTooManyRequests {
			wait.answered = time.Now()
		}
		if errors.Is(err, context.Canceled) || !wait.Retry(ctx, err) {
			return answer, err
		}
	}
}
