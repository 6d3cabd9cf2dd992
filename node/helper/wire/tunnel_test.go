package wire

import (
	"crypto/tls"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"malla/httpapi/api"
)

func TestDialAsksForAnUpgradeOnlyIfAnOlderMeshAnswers(t *testing.T) {
	for name, c := range map[string]struct {
		status     int
		header     string
		body, want string
	}{
		"a proxy wants a password":        {401, "WWW-Authenticate", "", "must let /convert-only pass"},
		"a proxy takes it for a bot":      {403, "X-Request-Id", "", "must let /convert-only pass"},
		"a proxy has no node behind it":   {404, "Server", "404 page not found", "not malla"},
		"a proxy has a conflict":          {409, "Server", "", "not malla"},
		"a portal shows its login page":   {200, "Server", "<html>", "not malla"},
		"a proxy cannot reach its node":   {502, "Server", "Bad Gateway", "Bad Gateway"},
		"a node limits requests":          {429, api.IndexHeader, "", "status 429"},
		"an older node lacks the route":   {404, api.IndexHeader, "", "must be upgraded"},
		"other nodes of its mesh are old": {409, "Server", ErrNotUpgraded.Error(), "must be upgraded"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(c.header, "1")
			http.Error(w, c.body, c.status)
		}))
		_, err := Dial(t.Context(), nil, server.URL, tls.Certificate{})
		server.Close()
		if err == nil || !strings.Contains(err.Error(), c.want) || errors.Is(err, ErrNotUpgraded) != (c.want == "must be upgraded") {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

// An older node's gossip port hangs up, but so does a forwarded port whose node has stopped.
func TestDialDoesNotBlameTheVersionForAHangup(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer server.Close()
	if _, err := Dial(t.Context(), nil, server.URL, tls.Certificate{}); !errors.Is(err, ErrNotUpgraded) || strings.Contains(err.Error(), "upgraded") {
		t.Errorf("got %v, want ErrNotUpgraded without its text", err)
	}
}
