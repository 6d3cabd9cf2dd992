// Package exit turns the errors of commands into messages and exit codes.
package exit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// Exit codes, as docs/reference/scripts.md lists them.
const (
	Done        = 0
	Failed      = 1
	BadUsage    = 2 // also when malla fsck could not run its check, like cmp(1)
	Denied      = 3
	NotFound    = 4
	Unavailable = 5
	Removed     = 6 // the node was removed from its mesh
	Waiting     = 7 // nothing failed, but the mesh has not confirmed every upload
	Interrupted = 130
)

// exitError is an error with a specific exit code.
type exitError struct {
	code int
	err  error
}

func (e *exitError) Error() string { return e.err.Error() }
func (e *exitError) Unwrap() error { return e.err }

// WithCode attaches an exit code to err. An interrupt keeps its own code.
func WithCode(code int, err error) error {
	if errors.Is(err, context.Canceled) {
		return err
	}
	return &exitError{code, err}
}

// Usage returns an error for incorrect use of a command.
func Usage(format string, args ...any) error {
	return &exitError{BadUsage, fmt.Errorf(format, args...)}
}

// Report prints err for the user and returns the exit code.
func Report(stderr io.Writer, err error) int {
	if err == nil {
		return Done
	}
	code, text := Explain(err)
	for line := range strings.Lines(text) {
		fmt.Fprintf(stderr, "malla: %s\n", screen.Printable(strings.TrimRight(line, "\n")))
	}
	return code
}

// Explain returns the exit code and the message for an error.
func Explain(err error) (code int, text string) {
	var own *exitError
	var problem *api.Problem
	var network *url.Error
	switch {
	case errors.As(err, &own):
		return own.code, err.Error()
	case errors.Is(err, context.Canceled):
		return Interrupted, "interrupted"
	case errors.As(err, &problem):
		return problemCode(problem.Status), err.Error()
	case errors.As(err, &network) && errors.Is(err, api.ErrUncertain):
		return Unavailable, connectionError(network) + "\n" + api.ErrUncertain.Error()
	case errors.As(err, &network):
		return Unavailable, connectionError(network)
	}
	return Failed, err.Error()
}

// connectionError describes which server did not respond, and why.
func connectionError(err *url.Error) string {
	server, reason := "the server", err.Err
	if u, parse := url.Parse(err.URL); parse == nil && u.Host != "" {
		server = u.Scheme + "://" + u.Host
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		reason = op.Err // do not repeat the address
	}
	return fmt.Sprintf("no answer from %s: %v", server, reason)
}

func problemCode(status int) int {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return Denied
	case http.StatusNotFound:
		return NotFound
	case http.StatusServiceUnavailable, http.StatusBadGateway, http.StatusGatewayTimeout:
		return Unavailable
	}
	return Failed
}
