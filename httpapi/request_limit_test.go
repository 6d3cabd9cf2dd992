package httpapi

import (
	"strings"
	"testing"
	"time"

	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestRoomIsSetAsideForUploads(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	r.do(req{method: "PATCH", path: "/settings", as: "root", body: map[string]any{"limit_bytes": 10, "limit_uploads": 1}}).want(200)
	holds := func(bytes, uploads int64) {
		t.Helper()
		if u := read[api.Usage](r.do(req{method: "GET", path: "/usage", as: "ana"}).want(200)); u.Bytes.Used != bytes || *u.Bytes.Left != 10-bytes || u.Uploads.Used != uploads || u.Jobs.Limit != nil {
			t.Errorf("there is %+v, want %d bytes and %d uploads", u, bytes, uploads)
		}
	}
	begin := func(size string, status int) string {
		t.Helper()
		return r.tus("ana", "POST", "/files/", nil, "Upload-Length", size, "Upload-Metadata", meta("a.mp3")).want(status).header.Get("Location")
	}
	begin("11", 507)
	at := begin("6", 201)
	holds(6, 1)
	begin("1", 507) // one at a time
	r.tus("ana", "DELETE", at, nil).want(204)
	holds(0, 0)
	at = begin("4", 201)
	r.tus("ana", "PATCH", at, "tune", "Content-Type", api.OffsetType, "Upload-Offset", "0").want(204)
	holds(4, 0) // it is a file

	r.log.must(t, state.BeginUpload{ID: upload.NewID(), Owner: r.user("ana").ID, Size: 6, At: r.clock.Now()}) // its node died
	r.api.uploads.Maintain(t.Context(), 0)
	holds(10, 1)
	r.clock.pass(24*time.Hour + 2*time.Minute)
	r.api.uploads.Maintain(t.Context(), 0)
	holds(4, 0)
}

func TestRequestsAMinute(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"limits": map[string]any{"requests": 2}}}).want(200)
	ask := func(status int) { t.Helper(); r.do(req{method: "GET", path: "/usage", as: "ana"}).want(status) }
	ask(200)
	ask(200)
	ask(429)
	r.do(req{method: "GET", path: "/usage", as: "root"}).want(200)
	r.clock.pass(time.Minute)
	ask(200)
	for field, bad := range map[string]any{"color": 2, "bytes": "50GB", "limit_requests": 0} {
		r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"role": "admin", "limits": map[string]any{strings.TrimPrefix(field, "limit_"): bad}}}).refused(400, field)
	}
	r.do(req{method: "PATCH", path: "/settings", as: "root", body: map[string]any{"limit_requests": 1}}).want(200)
	for range 3 {
		r.do(req{method: "GET", path: "/usage", as: "root"}).want(200) // else nobody could mend that
	}
}
