package uploads_test

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestRoomIsSetAsideForUploads(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"limit_bytes": 10, "limit_uploads": 1}}).Want(200)
	holds := func(bytes, uploads int64) {
		t.Helper()
		if u := apitest.Read[api.Usage](r.Do(apitest.Request{Method: "GET", Path: "/usage", As: "ana"}).Want(200)); u.Bytes.Used != bytes ||
			*u.Bytes.Left != 10-bytes || u.Uploads.Used != uploads || u.Jobs.Limit != nil {
			t.Errorf("there is %+v, want %d bytes and %d uploads", u, bytes, uploads)
		}
	}
	begin := func(size string, status int) string {
		t.Helper()
		return r.Tus("ana", "POST", "/files/", nil, "Upload-Length", size, "Upload-Metadata", apitest.UploadMetadata("a.mp3")).
			Want(status).Header.Get("Location")
	}
	begin("11", 507)
	at := begin("6", 201)
	holds(6, 1)
	begin("1", 507) // one at a time
	r.Tus("ana", "DELETE", at, nil).Want(204)
	holds(0, 0)
	at = begin("4", 201)
	r.Tus("ana", "PATCH", at, "tune", "Content-Type", api.OffsetType, "Upload-Offset", "0").Want(204)
	holds(4, 0) // it is a file

	r.Log.Must(t, state.BeginUpload{ID: upload.NewID(), Owner: r.User("ana").ID, Size: 6, At: r.Clock.Now()}) // its node died
	r.API.Uploads().Maintain(t.Context(), 0)
	holds(10, 1)
	r.Clock.Advance(24*time.Hour + 2*time.Minute)
	r.API.Uploads().Maintain(t.Context(), 0)
	holds(4, 0)
}

// unmeasured is a body of which nobody says how long it is.
func unmeasured(data []byte) io.Reader { return struct{ io.Reader }{bytes.NewReader(data)} }

// limited is a rig in which ana may have so many bytes.
func limited(t *testing.T, limit int64, change ...func(*httpapi.Config)) *apitest.Rig {
	t.Helper()
	r := apitest.New(t, change...)
	r.Upgrade()
	r.Token("ana")
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"limits": map[string]any{"bytes": limit}}}).Want(200)
	return r
}

func TestReserveLimitsAnUploadOfUnknownLength(t *testing.T) {
	r := limited(t, 10)
	begin := func() string {
		t.Helper()
		return r.Tus("ana", "POST", "/files/", nil, "Upload-Defer-Length", "1", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).
			Want(201).Header.Get("Location")
	}
	at := begin()
	patch := func(body any, offset string, header ...string) *apitest.Reply {
		t.Helper()
		return r.Tus("ana", "PATCH", at, body, append(header, "Content-Type", api.OffsetType, "Upload-Offset", offset)...)
	}
	patch("tunes", "0").Want(204)
	r.WantUsedBytes(5, patch("tunes!", "5").Want(507), "10 bytes")
	r.WantUsedBytes(5, patch(unmeasured([]byte("tunes!")), "5").Want(507), "10 bytes")
	if offset, want := r.Tus("ana", "HEAD", at, nil).Want(200).Header.Get("Upload-Offset"), "5"; offset != want {
		t.Errorf("%s bytes are kept of what was refused, want %q", offset, want)
	}
	patch("", "5", "Upload-Length", "11").Want(507)
	patch(unmeasured([]byte("tune")), "5").Want(204)
	patch("", "9", "Upload-Length", "9").Want(204)
	r.WantUsedBytes(9, nil, "")

	at = begin()
	patch("t", "0").Want(204)
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/a.mp3", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/trash?confirm=true", As: "ana"}).Want(200)
	patch("une", "1", "Upload-Length", "4").Want(204)
	r.WantUsedBytes(4, nil, "")
	refused := r.Tus("ana", "POST", "/files/", "a long tune", "Upload-Defer-Length", "1",
		"Upload-Metadata", apitest.UploadMetadata("b.mp3"), "Content-Type", api.OffsetType)
	r.WantUsedBytes(4, refused.Want(507), "10 bytes")
}

func TestReserveRefusesASecondLength(t *testing.T) {
	r := limited(t, 10)
	at := r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "9", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(201).Header.Get("Location")
	r.Tus("ana", "PATCH", at, "t", "Content-Type", api.OffsetType, "Upload-Offset", "0", "Upload-Length", "1").Want(400)
	r.Tus("ana", "HEAD", at, nil, "Upload-Length", "1").Want(200)
	r.WantUsedBytes(9, nil, "")
}

func TestReserveCountsAJoinedPartOnce(t *testing.T) {
	r := limited(t, 10)
	part := r.Tus("ana", "POST", "/files/", "tune", "Upload-Length", "4", "Upload-Concat", "partial", "Content-Type", api.OffsetType).
		Want(201).Header.Get("Location")
	join := func(n int) *apitest.Reply {
		return r.Tus("ana", "POST", "/files/", nil, "Upload-Concat", "final;"+strings.Repeat(part+" ", n-1)+part,
			"Upload-Metadata", apitest.UploadMetadata("a.mp3"))
	}
	r.WantUsedBytes(4, join(3).Want(507), "10 bytes")
	join(2).Want(201)
	r.WantUsedBytes(8, nil, "")
}

func TestReserveLimitsAFormOfUnknownLength(t *testing.T) {
	r := limited(t, 1000)
	body, kind := apitest.Form(t, "a.mp3", strings.Repeat("tune", 1<<18))
	send := func(data []byte) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: unmeasured(data)})
	}
	r.WantUsedBytes(0, send(body).Want(507), "1.0 KB")
	body, kind = apitest.Form(t, "a.mp3", "tune")
	send(body).Want(200)
	r.WantUsedBytes(4, nil, "")
}

// TestReserveWorksWithOnlyALibraryInTheConfig: it counts the room of an upload once, too.
func TestReserveWorksWithOnlyALibraryInTheConfig(t *testing.T) {
	r := limited(t, 10, func(c *httpapi.Config) { c.Arrive = nil })
	r.Tus("ana", "POST", "/files/", "tunes!", "Upload-Length", "6", "Upload-Metadata",
		apitest.UploadMetadata("a.mp3"), "Content-Type", api.OffsetType).Want(201)
	at := r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("b.mp3")).Want(201).Header.Get("Location")
	r.Tus("ana", "PATCH", at, "tune", "Content-Type", api.OffsetType, "Upload-Offset", "0").Want(204)
	r.WantUsedBytes(10, nil, "")
}
