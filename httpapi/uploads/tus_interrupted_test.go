package uploads_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/nodetest/suite"
)

// busyConnection delivers its next bytes just when the request is interrupted, so that no read fails.
type busyConnection struct {
	*httptest.ResponseRecorder
	reading, interrupted func()
	wait                 chan struct{}
}

func (c *busyConnection) SetReadDeadline(at time.Time) error {
	if !at.IsZero() && !at.After(time.Now()) {
		c.interrupted()
	}
	return nil
}

func (c *busyConnection) Read(p []byte) (int, error) {
	c.reading()
	<-c.wait
	return copy(p, "t"), nil
}

// Clients give up an upload after 400, so a request that only broke off must get another status.
func TestTusRequestsThatBreakOffCanBeResumed(t *testing.T) {
	suite.Slow(t)
	r := apitest.New(t)
	create := func() string {
		return r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(201).Header.Get("Location")
	}
	patch := func(w http.ResponseWriter, at string, body io.Reader) {
		req := httptest.NewRequest(http.MethodPatch, r.URL+at, body)
		req.ContentLength = 4
		req.Header = http.Header{
			"Authorization": {"Bearer " + r.Tokens["ana"]}, "Tus-Resumable": {"1.0.0"}, "Content-Type": {api.OffsetType},
			"Upload-Offset": {"0"},
		}
		r.API.ServeHTTP(w, req)
	}
	resume := func(at string, got *httptest.ResponseRecorder, want int) {
		t.Helper()
		if got.Code != want {
			t.Errorf("got %d, want %d: %s", got.Code, want, got.Body)
		}
		r.Tus("ana", "PATCH", at, "une", "Content-Type", api.OffsetType, "Upload-Offset", "1").Want(204)
	}

	at, reads, wait := create(), make(chan struct{}), make(chan struct{})
	busy := &busyConnection{httptest.NewRecorder(), sync.OnceFunc(func() { close(reads) }), sync.OnceFunc(func() { close(wait) }), wait}
	var sending sync.WaitGroup
	sending.Go(func() { patch(busy, at, busy) })
	<-reads
	r.Tus("ana", "HEAD", at, nil).Want(200)
	sending.Wait()
	resume(at, busy.ResponseRecorder, http.StatusLocked)

	at, cut := create(), httptest.NewRecorder()
	patch(cut, at, io.MultiReader(strings.NewReader("t"), iotest.ErrReader(io.ErrUnexpectedEOF)))
	resume(at, cut, http.StatusRequestTimeout)

	r.Tus("ana", "PATCH", create(), "tune", "Content-Type", api.OffsetType, "Upload-Offset", "none").Want(400)
}
