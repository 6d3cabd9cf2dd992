package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"malla/httpapi"
	"malla/httpapi/apitest"
)

func TestPlainHTTPGoesToHTTPS(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.HTTPS = func(*http.Request) string { return "media.test" } })
	for _, row := range []struct {
		from, method, host string
		header             http.Header
		want               int
	}{
		{"10.0.0.9:5", "GET", "10.0.0.7:8000", nil, 302},
		{"10.0.0.9:5", "POST", "10.0.0.7:8000", nil, 400},
		{"10.0.0.7:5", "GET", "10.0.0.7:8000", nil, 200}, // from the machine itself
		{"127.0.0.1:5", "GET", "localhost:8000", nil, 200},
		{"127.0.0.1:5", "GET", "media.test", nil, 302},
		{"127.0.0.1:5", "GET", "media.test", http.Header{"X-Forwarded-Proto": {"https"}}, 200}, // through a proxy
		{"10.0.0.9:5", "GET", "media.test", http.Header{"X-Forwarded-Proto": {"https"}}, 302},  // through none that is trusted
	} {
		request, err := http.NewRequestWithContext(t.Context(), row.method, "http://"+row.host+"/health", nil)
		if err != nil {
			t.Fatal(err)
		}
		request.RemoteAddr = row.from
		for name, values := range row.header {
			request.Header[name] = values
		}
		w := httptest.NewRecorder()
		r.API.Handler().ServeHTTP(w, request)
		if w.Code != row.want || row.want == 302 && w.Header().Get("Location") != "https://media.test/health" {
			t.Errorf("%+v: %d, to %q", row, w.Code, w.Header().Get("Location"))
		}
	}
}
