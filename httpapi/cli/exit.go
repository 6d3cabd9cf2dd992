package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/alecthomas/kong"

	"malla/httpapi/api"
)

// Exit codes, as docs/reference/scripts.md lists them.
const (
	exitDone        = 0
	exitFailed      = 1
	ExitUsage       = 2 // also when malla fsck could not run its check, like cmp(1)
	exitDenied      = 3
	exitNotFound    = 4
	exitUnavailable = 5
	ExitRemoved     = 6 // the node was removed from its mesh
	exitWaiting     = 7 // nothing failed, but the mesh has not confirmed every upload
	exitInterrupted = 130
)

// exitError is an error with a specific exit code.
type exitError struct {
	code int
	err  error
}

func (e *exitError) Error() string { return e.err.Error() }
func (e *exitError) Unwrap() error { return e.err }

// A signInError occurs before a command runs. The parser prefixes it with the name of a Go type,
// which users should not see.
type signInError struct{ error }

// WithCode attaches an exit code to err. An interrupt keeps its own code.
func WithCode(code int, err error) error {
	if errors.Is(err, context.Canceled) {
		return err
	}
	return &exitError{code, err}
}

// Usage returns an error for incorrect use of a command.
func Usage(format string, args ...any) error {
	return &exitError{ExitUsage, fmt.Errorf(format, args...)}
}

// Report prints err for the user and returns the exit code.
func Report(stderr io.Writer, err error) int {
	if err == nil {
		return exitDone
	}
	code, text := explain(err)
	for line := range strings.Lines(text) {
		fmt.Fprintf(stderr, "malla: %s\n", sanitize(strings.TrimRight(line, "\n")))
	}
	return code
}

// explain returns the exit code and the message for an error.
func explain(err error) (code int, text string) {
	var signIn *signInError
	var own *exitError
	var problem *api.Problem
	var parse *kong.ParseError
	var network *url.Error
	switch {
	case errors.As(err, &signIn):
		return explain(signIn.error)
	case errors.As(err, &own):
		return own.code, err.Error()
	case errors.Is(err, context.Canceled):
		return exitInterrupted, "interrupted"
	case errors.As(err, &parse):
		return ExitUsage, err.Error()
	case errors.As(err, &problem):
		return problemCode(problem.Status), err.Error()
	case errors.As(err, &network) && errors.Is(err, api.ErrUncertain):
		return exitUnavailable, connectionError(network) + "\n" + api.ErrUncertain.Error()
	case errors.As(err, &network):
		return exitUnavailable, connectionError(network)
	}
	return exitFailed, err.Error()
}

// connectionError describes which server did not respond, and why.
func connectionError(err *url.Error) string {
	server, reason := "the server", err.Err
	if u, parse := url.Parse(err.URL); parse == nil && u.Host != "" {
		server = u.Scheme + "://" + u.Host
	}
	var op *net.OpError
	if errors.As(err, &op) {
		reason = op.Err // do not repeat the address
	}
	return fmt.Sprintf("no answer from %s: %v", server, reason)
}

func problemCode(status int) int {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return exitDenied
	case http.StatusNotFound:
		return exitNotFound
	case http.StatusServiceUnavailable, http.StatusBadGateway, http.StatusGatewayTimeout:
		return exitUnavailable
	}
	return exitFailed
}
