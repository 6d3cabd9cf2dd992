package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"malla/httpapi/cli/exit"
)

// TestLeaveWaitsAgainAfterAnOutdatedReport uses a mock, because a real node shows its report from an earlier drain only for a moment.
func TestLeaveWaitsAgainAfterAnOutdatedReport(t *testing.T) {
	var refusals atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/auth/login":
			io.WriteString(w, `{"access_token": "t", "token_type": "bearer"}`)
		case r.URL.Path == "/nodes":
			io.WriteString(w, `{"nodes": [{"id": "2", "name": "two", "draining": "empty"}]}`)
		case r.Method == http.MethodDelete && refusals.Add(-1) >= 0:
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusConflict)
			fmt.Fprintf(w, `{"status": %d, "detail": "two is running and stores files"}`, http.StatusConflict)
		default:
			io.WriteString(w, "{}")
		}
	}))
	defer server.Close()
	s := newShell(t)
	if _, said, code := s.run("correct horse\n", "login", "root", "--server", server.URL, "--password-stdin"); code != 0 {
		t.Fatalf("got %q: got %v, want 0", said, code)
	}
	refusals.Store(1)
	s.ok("nodes", "leave", "two")
	refusals.Store(100)
	s.fails(exit.Failed, "stores files", "nodes", "leave", "two")
}
