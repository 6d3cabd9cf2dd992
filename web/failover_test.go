package web

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestFailoverWidensOnlyThePolicyOfTheApp(t *testing.T) {
	const wide = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob: data:; media-src 'self' blob: http: https:; " +
		"connect-src 'self' http: https:; worker-src 'self' blob:; manifest-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
	worker := "/assets/~" + theSite().version + "/js/stream.js"
	for want, addresses := range map[string]string{
		wide:  "/ /admin.html /app/library?q=api " + worker,
		CSP(): "/docs /worker.js /?api=b /app/library?q=1&%61pi=b /app/library?api=b/;c /app/library?api=b/%zz " + worker + "?api=b",
	} {
		for address := range strings.FieldsSeq(addresses) {
			w := httptest.NewRecorder()
			WithFailover(Handler()).ServeHTTP(w, httptest.NewRequest(http.MethodGet, address, nil))
			if got := w.Header().Get("Content-Security-Policy"); got != want {
				t.Errorf("%s: got the policy %q, want %q", address, got, want)
			}
		}
	}
}
