package httpapi

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"malla/httpapi/api"
)

// A small file that comes with its announcement is in the library when it is answered,
// and nothing is known of its upload any more.
func TestSmallFilesComeInOneRequest(t *testing.T) {
	r := newRig(t)
	announced := []string{"Upload-Length", "5", "Upload-Metadata", meta("a ñ.mp3"), "Content-Type", api.OffsetType}
	made := r.tus("ana", "POST", "/files/", "sound", announced...).want(201)
	item := read[api.Media](made)
	if item.Name != "a ñ.mp3" || item.ID == "" || item.ID != made.header.Get("Malla-Media-Id") || made.header.Get("Upload-Offset") != "5" || made.header.Get("X-Malla-Index") == "" {
		t.Errorf("headers %v, item %+v", made.header, item)
	}
	r.tus("ana", "HEAD", made.header.Get("Location"), nil).want(404)
	// Whoever missed the answer sends it again.
	if again := read[api.Media](r.tus("ana", "POST", "/files/", "sound", announced...).want(201)); again.ID != item.ID {
		t.Errorf("it is there twice: %s and %s", item.ID, again.ID)
	}
	r.tus("ana", "POST", "/files/", "sound", "Upload-Length", "5", "Content-Type", api.OffsetType).refused(400, "Upload-Metadata")
	r.tus("", "POST", "/files/", "sound", announced...).want(401)
	chunks := r.disk.chunks(t)
	r.tus("ana", "POST", "/files/", "text", "Upload-Length", "4", "Upload-Metadata", meta("b.mp3"), "Content-Type", api.OffsetType).want(422)
	conn, err := net.Dial("tcp", strings.TrimPrefix(r.url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "POST /files/ HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nTus-Resumable: 1.0.0\r\nUpload-Length: 9\r\nContent-Length: 9\r\nUpload-Metadata: %s\r\nContent-Type: %s\r\n\r\nhalf", r.token("ana"), meta("c.mp3"), api.OffsetType)
	conn.(*net.TCPConn).CloseWrite()
	if res, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || res.StatusCode != 400 {
		t.Errorf("half a file: %v, %v", res, err)
	}
	if n := r.disk.chunks(t); n != chunks {
		t.Errorf("%d chunks were left", n-chunks)
	}
}

// counted counts the requests of a client.
type counted struct{ requests int }

func (c *counted) RoundTrip(r *http.Request) (*http.Response, error) {
	c.requests++
	return http.DefaultTransport.RoundTrip(r)
}

func TestClientSendsSmallFilesInOneRequest(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	wire := &counted{}
	c := &api.Client{Base: r.url, Token: r.token("ana"), HTTP: &http.Client{Transport: wire}}
	var sent int64
	m, err := c.UploadFile(t.Context(), api.File{Name: "one.mp3", Body: bytes.NewReader([]byte("sound")), Size: 5, Path: "Ana/One/one.mp3", Progress: func(n int64) { sent = n }})
	if err != nil || m.Name != "one.mp3" || m.Tags["album"] != "One" || sent != 5 || wire.requests != 1 {
		t.Errorf("%+v, %v, after %d bytes in %d requests", m, err, sent, wire.requests)
	}
}
