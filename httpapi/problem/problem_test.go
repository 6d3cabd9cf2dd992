package problem

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/auth"
)

func TestProblemsOfErrors(t *testing.T) {
	for _, row := range []struct {
		err    error
		status int
		retry  bool
	}{
		{state.InvalidField("x", "wrong"), 400, false},
		{state.Errorf(state.Denied, ""), 403, false},
		{state.Errorf(state.NotFound, ""), 404, false},
		{state.Errorf(state.Conflict, ""), 409, false},
		{state.Errorf(state.Stale, ""), 409, false},
		{state.Errorf(state.NoLeader, ""), 503, true},
		{state.Errorf(state.Busy, ""), 429, true},
		{state.Errorf(state.Full, ""), 507, false},
		{state.Errorf(state.NotMedia, ""), 422, false},
		{state.Errorf(state.Internal, "secret"), 500, false},
		{state.Errorf("unheard of", "secret"), 500, false},
		{fmt.Errorf("import: %w", state.Errorf(state.NotMedia, "no")), 422, false},
		{auth.ErrSignIn, 401, false},
		{blobs.ErrFull, 507, false},
		{blobs.ErrTooLarge, 413, false},
		{blobs.ErrUnavailable, 503, true},
		{&http.MaxBytesError{Limit: 1}, 413, false},
		{context.DeadlineExceeded, 503, true},
		{errors.New("secret"), 500, false},
	} {
		p := Of(row.err)
		if p.Status != row.status || p.Detail == "" || p.Title == "" || (p.RetryAfter > 0) != row.retry || strings.Contains(p.Detail, "secret") {
			t.Errorf("%v: %+v", row.err, p)
		}
	}
	for kind := range stateKinds {
		if stateKinds[kind].Name != string(kind) {
			t.Errorf("%s is told as %s, want %q", kind, stateKinds[kind].Name, string(kind))
		}
	}
}
