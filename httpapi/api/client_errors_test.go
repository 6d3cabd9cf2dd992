package api_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"malla/httpapi/api"
)

func TestUnknownRouteIsNotTheRefusalOfAProxy(t *testing.T) {
	for _, status := range []int{401, 403, 404, 405} {
		for header, isNode := range map[string]bool{api.IndexHeader: true, "X-Request-Id": false} {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set(header, "1")
				w.WriteHeader(status)
			}))
			err := (&api.Client{Base: server.URL}).CheckConversion(t.Context(), api.ConvertRequest{})
			server.Close()
			wantUnknown := isNode && status >= 404
			if api.StatusOf(err) != status || api.IsUnknownRoute(err) != wantUnknown || strings.Contains(err.Error(), "proxy") == isNode {
				t.Errorf("status %d with %s: got %q, unknown route: %v", status, header, err, api.IsUnknownRoute(err))
			}
		}
	}
}
