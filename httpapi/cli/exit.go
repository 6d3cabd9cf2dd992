package cli

import (
	"errors"
	"io"

	"github.com/alecthomas/kong"

	"malla/httpapi/cli/exit"
)

// A signInError occurs before a command runs. The parser prefixes it with the name of a Go type,
// which users should not see.
type signInError struct{ error }

// Exit codes of the commands in other packages.
const (
	ExitUsage   = exit.BadUsage
	ExitRemoved = exit.Removed
)

// WithCode is [exit.WithCode].
func WithCode(code int, err error) error { return exit.WithCode(code, err) }

// Usage is [exit.Usage].
func Usage(format string, args ...any) error { return exit.Usage(format, args...) }

// Report is like [exit.Report], and also knows the errors of the parser.
func Report(stderr io.Writer, err error) int {
	if signIn, ok := errors.AsType[*signInError](err); ok {
		err = signIn.error
	}
	if _, ok := errors.AsType[*kong.ParseError](err); ok {
		err = WithCode(ExitUsage, err)
	}
	return exit.Report(stderr, err)
}
