package httpapi

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"malla/httpapi/api"
)

// unmeasured is a body of which nobody says how long it is.
func unmeasured(data []byte) io.Reader { return struct{ io.Reader }{bytes.NewReader(data)} }

// limited is a rig in which ana may have so many bytes.
func limited(t *testing.T, limit int64, change ...func(*Config)) *rig {
	t.Helper()
	r := newRig(t, change...)
	r.upgraded()
	r.token("ana")
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"limits": map[string]any{"bytes": limit}}}).want(200)
	return r
}

// held is how many bytes ana has, and that the refusal of more says how many there may be.
func (r *rig) held(want int64, refused *reply, limit string) {
	r.t.Helper()
	if refused != nil && !strings.Contains(string(refused.body), limit) {
		r.t.Errorf("the refusal does not name the limit: %s", refused.body)
	}
	if got := read[api.Usage](r.do(req{method: "GET", path: "/usage", as: "ana"}).want(200)).Bytes.Used; got != want {
		r.t.Errorf("%d bytes are taken, want %d", got, want)
	}
}

func TestReserveLimitsAnUploadOfUnknownLength(t *testing.T) {
	r := limited(t, 10)
	begin := func() string {
		t.Helper()
		return r.tus("ana", "POST", "/files/", nil, "Upload-Defer-Length", "1", "Upload-Metadata", meta("a.mp3")).want(201).header.Get("Location")
	}
	at := begin()
	patch := func(body any, offset string, header ...string) *reply {
		t.Helper()
		return r.tus("ana", "PATCH", at, body, append(header, "Content-Type", api.OffsetType, "Upload-Offset", offset)...)
	}
	patch("tunes", "0").want(204)
	r.held(5, patch("tunes!", "5").want(507), "10 bytes")
	r.held(5, patch(unmeasured([]byte("tunes!")), "5").want(507), "10 bytes")
	if offset := r.tus("ana", "HEAD", at, nil).want(200).header.Get("Upload-Offset"); offset != "5" {
		t.Errorf("%s bytes are kept of what was refused", offset)
	}
	patch("", "5", "Upload-Length", "11").want(507)
	patch(unmeasured([]byte("tune")), "5").want(204)
	patch("", "9", "Upload-Length", "9").want(204)
	r.held(9, nil, "")

	at = begin()
	patch("t", "0").want(204)
	r.do(req{method: "DELETE", path: "/media/a.mp3", as: "ana"}).want(200)
	r.do(req{method: "DELETE", path: "/trash?confirm=true", as: "ana"}).want(200)
	patch("une", "1", "Upload-Length", "4").want(204)
	r.held(4, nil, "")
	refused := r.tus("ana", "POST", "/files/", "a long tune", "Upload-Defer-Length", "1", "Upload-Metadata", meta("b.mp3"), "Content-Type", api.OffsetType)
	r.held(4, refused.want(507), "10 bytes")
}

func TestReserveRefusesASecondLength(t *testing.T) {
	r := limited(t, 10)
	at := r.tus("ana", "POST", "/files/", nil, "Upload-Length", "9", "Upload-Metadata", meta("a.mp3")).want(201).header.Get("Location")
	r.tus("ana", "PATCH", at, "t", "Content-Type", api.OffsetType, "Upload-Offset", "0", "Upload-Length", "1").want(400)
	r.tus("ana", "HEAD", at, nil, "Upload-Length", "1").want(200)
	r.held(9, nil, "")
}

func TestReserveCountsAJoinedPartOnce(t *testing.T) {
	r := limited(t, 10)
	part := r.tus("ana", "POST", "/files/", "tune", "Upload-Length", "4", "Upload-Concat", "partial", "Content-Type", api.OffsetType).want(201).header.Get("Location")
	join := func(n int) *reply {
		return r.tus("ana", "POST", "/files/", nil, "Upload-Concat", "final;"+strings.Repeat(part+" ", n-1)+part, "Upload-Metadata", meta("a.mp3"))
	}
	r.held(4, join(3).want(507), "10 bytes")
	join(2).want(201)
	r.held(8, nil, "")
}

func TestReserveLimitsAFormOfUnknownLength(t *testing.T) {
	r := limited(t, 1000)
	body, kind := form(t, "a.mp3", strings.Repeat("tune", 1<<18))
	send := func(data []byte) *reply {
		return r.do(req{method: "POST", path: "/upload", as: "ana", header: []string{"Content-Type", kind}, body: unmeasured(data)})
	}
	r.held(0, send(body).want(507), "1.0 KB")
	body, kind = form(t, "a.mp3", "tune")
	send(body).want(200)
	r.held(4, nil, "")
}

// TestReserveWorksWithOnlyALibraryInTheConfig: it counts the room of an upload once, too.
func TestReserveWorksWithOnlyALibraryInTheConfig(t *testing.T) {
	r := limited(t, 10, func(c *Config) { c.Arrive = nil })
	r.tus("ana", "POST", "/files/", "tunes!", "Upload-Length", "6", "Upload-Metadata", meta("a.mp3"), "Content-Type", api.OffsetType).want(201)
	at := r.tus("ana", "POST", "/files/", nil, "Upload-Length", "4", "Upload-Metadata", meta("b.mp3")).want(201).header.Get("Location")
	r.tus("ana", "PATCH", at, "tune", "Content-Type", api.OffsetType, "Upload-Offset", "0").want(204)
	r.held(10, nil, "")
}
