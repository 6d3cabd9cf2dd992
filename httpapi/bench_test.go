package httpapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"malla/httpapi/apitest"
)

// BenchmarkRequests asks the whole handler, without a network. The library has 50 files.
func BenchmarkRequests(b *testing.B) {
	r := apitest.New(b)
	for i := range 50 {
		r.Put("ana", fmt.Sprintf("song %d.mp3", i), fmt.Sprint("sound ", i))
	}
	r.Queue("ana", "one.mp3")
	for name, path := range map[string]string{
		"health": "/health", "media": "/media", "jobs": "/jobs", "workers": "/workers/stats", "range": "/media/song%201.mp3",
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				request, err := http.NewRequest("GET", path, nil)
				if err != nil {
					b.Fatal(err)
				}
				request.Header.Set("Authorization", "Bearer "+r.Tokens["ana"])
				request.Header.Set("Range", "bytes=1-3")
				w := httptest.NewRecorder()
				r.API.Handler().ServeHTTP(w, request)
				if w.Code >= 400 {
					b.Fatal(w.Code, w.Body.String())
				}
			}
		})
	}
}
