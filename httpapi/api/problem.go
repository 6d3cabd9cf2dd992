package api

import (
	"fmt"
	"net/http"
	"strconv"
	"time"
)

// A Problem is an error response (RFC 9457). The Go [Client] returns it as an error. Detail is safe
// to show to users.
type Problem struct {
	Type     string `json:"type"` // urn:malla:problem: followed by one of a fixed list of kinds
	Title    string `json:"title"`
	Status   int    `json:"status"`
	Detail   string `json:"detail"`
	Instance string `json:"instance,omitempty"` // the request id in the node's log
	Field    string `json:"field,omitempty"`    // the invalid field of the request, if any

	SetupNeeded bool `json:"setup_needed,omitempty"` // with 401: the mesh has no administrator yet

	RetryAfter time.Duration `json:"-"` // when to try again; sent as a header

	fromProxy bool // or from any other server that is not malla
}

// ProblemType is the prefix of every problem type. The kind follows it.
const ProblemType = "urn:malla:problem:"

// Kinds of problems that a client treats in a special way.
const (
	KindUncertain  = "uncertain"   // the change may have been applied despite the error
	KindProxyLimit = "proxy_limit" // a proxy rejected the request as too large
)

// StatusProblem returns a Problem that has only an HTTP status and no kind.
func StatusProblem(status int, format string, args ...any) *Problem {
	return &Problem{Type: ProblemType + strconv.Itoa(status), Title: http.StatusText(status), Status: status, Detail: fmt.Sprintf(format, args...)}
}

// ProxyLimitTitle is the title of problems of the kind [KindProxyLimit].
const ProxyLimitTitle = "A proxy refuses requests of that size"

// Error returns the message for users.
func (p *Problem) Error() string { return p.Detail }

// Uncertain reports whether the request may have been applied, or may still be, despite the error.
func (p *Problem) Uncertain() bool { return p.Type == ProblemType+KindUncertain }
