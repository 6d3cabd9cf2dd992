package uploads_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// A small file that comes with its announcement is in the library when it is answered,
// and nothing is known of its upload any more.
func TestSmallFilesComeInOneRequest(t *testing.T) {
	r := apitest.New(t)
	announced := []string{"Upload-Length", "5", "Upload-Metadata", apitest.UploadMetadata("a ñ.mp3"), "Content-Type", api.OffsetType}
	made := r.Tus("ana", "POST", "/files/", "sound", announced...).Want(201)
	item := apitest.Read[api.Media](made)
	if item.Name != "a ñ.mp3" || item.ID == "" || item.ID != made.Header.Get("Malla-Media-Id") ||
		made.Header.Get("Upload-Offset") != "5" || made.Header.Get("X-Malla-Index") == "" {
		t.Errorf("headers %v, item %+v", made.Header, item)
	}
	r.Tus("ana", "HEAD", made.Header.Get("Location"), nil).Want(404)
	// Whoever missed the answer sends it again.
	if again := apitest.Read[api.Media](r.Tus("ana", "POST", "/files/", "sound", announced...).Want(201)); again.ID != item.ID {
		t.Errorf("it is there twice: %s and %s", item.ID, again.ID)
	}
	r.Tus("ana", "POST", "/files/", "sound", "Upload-Length", "5", "Content-Type", api.OffsetType).Refused(400, "Upload-Metadata")
	r.Tus("", "POST", "/files/", "sound", announced...).Want(401)
	chunks := r.Disk.Chunks(t)
	r.Tus("ana", "POST", "/files/", "text", "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("b.mp3"), "Content-Type", api.OffsetType).Want(422)
	conn, err := net.Dial("tcp", strings.TrimPrefix(r.URL, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn,
		"POST /files/ HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nTus-Resumable: 1.0.0\r\nUpload-Length: 9\r\nContent-Length: 9\r\nUpload-Metadata: %s\r\nContent-Type: %s\r\n\r\nhalf",
		r.Token("ana"), apitest.UploadMetadata("c.mp3"), api.OffsetType)
	conn.(*net.TCPConn).CloseWrite()
	if res, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || res.StatusCode != 400 {
		t.Errorf("half a file: %v, %v, want StatusCode 400", res, err)
	}
	if n := r.Disk.Chunks(t); n != chunks {
		t.Errorf("%d chunks were left", n-chunks)
	}
}
