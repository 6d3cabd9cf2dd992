package simnet

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// NewServer is [httptest.NewServer] on the test's network in memory, or on a real socket outside
// [Run]. The server's Client reaches it either way. The caller must close the server.
func NewServer(t testing.TB, h http.Handler) *httptest.Server {
	t.Helper()
	network := Of(t)
	if network == nil {
		return httptest.NewServer(h)
	}
	l, err := network.Host("server").Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &httptest.Server{Listener: l, Config: &http.Server{Handler: h}}
	s.Start()
	s.Client().Transport = network.client.Transport
	return s
}

// Client returns an HTTP client for the test's network in memory, or [http.DefaultClient] outside
// [Run].
func Client(t testing.TB) *http.Client {
	if network := Of(t); network != nil {
		return network.client
	}
	return http.DefaultClient
}
