package transfer

import (
	"net/http/httptest"
	"testing"
	"time"
)

// A link that is revoked ends also in the middle of an answer.
func TestRevokedInTheMiddle(t *testing.T) {
	allowed := true
	w := &Writer{ResponseWriter: httptest.NewRecorder(), Stall: time.Minute, Recheck: time.Second, Allowed: func() bool { return allowed }}
	if _, err := w.Write([]byte("first")); err != nil {
		t.Fatal(err)
	}
	w.checked = time.Now().Add(-time.Minute)
	allowed = false
	if _, err := w.Write([]byte("second")); err == nil || !w.Revoked() {
		t.Error("what may not be read any more was written")
	}
}
