package s3_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"malla/blobs"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	s3api "malla/httpapi/s3"
)

// A signature for a file opens no other, whose address ends like that of the first.
func TestSignaturesOfS3OpenOneAddress(t *testing.T) {
	r := apitest.New(t)
	app := r.S3App("ana", true)
	r.S3(app, "PUT", "/Docs/a.txt", "shared").Want(200)
	for _, prefix := range []string{"/" + s3api.LibraryBucket, s3api.Prefix} {
		r.S3(app, "PUT", prefix+"/Docs/a.txt", "private").Want(200)
		signed := r.SignedS3(app, apitest.Request{Method: "GET", Path: prefix + "/Docs/a.txt"})
		if got, want := r.Do(signed).Want(200), "shared"; string(got.Body) != want {
			t.Errorf("%s reads %q, want %q", signed.Path, got.Body, want)
		}
		signed.Path = s3api.Prefix + signed.Path
		r.Do(signed).Want(403)
	}
	short := r.SignedS3(app, apitest.Request{Method: "GET", Path: "/Docs/a.txt"})
	short.Path = s3api.Prefix + short.Path
	r.Do(short).Want(200)
}

func TestS3Access(t *testing.T) {
	r := apitest.New(t)
	writer, reader, bob := r.S3App("ana", true), r.S3App("ana", false), r.S3App("bob", true)
	r.S3(writer, "PUT", "/backup/a.txt", "text").Want(200)
	r.S3(reader, "GET", "/backup/a.txt", "").Want(200)
	r.S3(reader, "PUT", "/backup/b.txt", "text").Want(403)
	r.S3(reader, "DELETE", "/backup/a.txt", "").Want(403)
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "bob"}}).Want(200)
	r.S3(bob, "GET", "/backup/a.txt", "").Want(404)
	r.S3(bob, "GET", "/%40ana/backup/a.txt", "").Want(404) // programs see only what is their user's
	r.S3(bob, "DELETE", "/backup/a.txt", "").Want(204)
	r.S3(reader, "GET", "/backup/a.txt", "").Want(200)

	wrong := reader
	wrong.Password = writer.Password
	if p, want := r.S3(wrong, "GET", "/backup/a.txt", "").Want(403), "SignatureDoesNotMatch"; !strings.Contains(string(p.Body), want) {
		t.Errorf("another secret: %s, want %q in it", p.Body, want)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/" + reader.Name, As: "ana"}).Want(200)
	if p, want := r.S3(reader, "GET", "/backup/a.txt", "").Want(403), "InvalidAccessKeyId"; !strings.Contains(string(p.Body), want) {
		t.Errorf("an app that has ended: %s, want %q in it", p.Body, want)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/s3/backup/a.txt", As: "ana"}).Want(400) // a token is no signature

	// What comes in parts stays within the owner's limit.
	r.Token("root")
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"limits": map[string]any{"bytes": 20}}}).Want(200)
	began := string(r.S3(writer, "POST", "/backup/b.bin?uploads", "").Want(200).Body)
	id := regexp.MustCompile("<UploadId>(.*)</UploadId>").FindStringSubmatch(began)[1]
	first := r.S3(writer, "PUT", "/backup/b.bin?partNumber=1&uploadId="+id, "text of 16 bytes").Want(200)
	r.S3(writer, "PUT", "/backup/b.bin?partNumber=2&uploadId="+id, "x").Want(507)
	whole := "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + first.Header.Get("ETag") + "</ETag></Part></CompleteMultipartUpload>"
	r.S3(writer, "POST", "/backup/b.bin?uploadId="+id, whole).Want(200)
	if used := r.Log.View().UsedBy(r.User("ana").ID, r.Clock.Now()); used.Bytes != 20 {
		t.Errorf("ana has %+v, want Bytes 20", used)
	}
}

// A program that does not hear in time that a file was put together asks again. Both requests are
// answered, also after somebody has written a newer file, which stays.
func TestS3MultipartUploadIsCompletedOnce(t *testing.T) {
	r := apitest.New(t)
	var waits atomic.Bool
	reached, release := make(chan struct{}), make(chan struct{})
	r.Disk.Opening = func(blobs.Ref) { // the first request that reads a part waits
		if waits.CompareAndSwap(false, true) {
			close(reached)
			<-release
		}
	}
	app := r.S3App("ana", true)
	begin := func() (complete func() *apitest.Reply, id string) {
		began := string(r.S3(app, "POST", "/backup/a.txt?uploads", "").Want(200).Body)
		id = regexp.MustCompile("<UploadId>(.*)</UploadId>").FindStringSubmatch(began)[1]
		part := r.S3(app, "PUT", "/backup/a.txt?partNumber=1&uploadId="+id, "text of before").Want(200)
		whole := "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + part.Header.Get("ETag") + "</ETag></Part></CompleteMultipartUpload>"
		return func() *apitest.Reply { return r.S3(app, "POST", "/backup/a.txt?uploadId="+id, whole) }, id
	}
	complete, _ := begin()
	late := make(chan *apitest.Reply)
	go func() { late <- complete() }()
	<-reached
	first := complete().Want(200)
	r.S3(app, "PUT", "/backup/a.txt", "text of today").Want(200)
	close(release)
	same := func(what string, got *apitest.Reply) {
		t.Helper()
		if got.Want(200); !bytes.Equal(got.Body, first.Body) {
			t.Errorf("%s is answered %s, want %s", what, got.Body, first.Body)
		}
		if now, want := r.S3(app, "GET", "/backup/a.txt", "").Want(200), "text of today"; string(now.Body) != want {
			t.Errorf("after %s the file is %q, want %q", what, now.Body, want)
		}
	}
	same("a request that took long", <-late)
	same("a request that came late", complete())
	r.S3(app, "DELETE", "/backup/a.txt", "").Want(204)
	complete().Want(200)
	r.S3(app, "GET", "/backup/a.txt", "").Want(404)

	complete, id := begin()
	r.S3(app, "DELETE", "/backup/a.txt?uploadId="+id, "").Want(204)
	complete().Want(404)
}

// Parts that consist of whole chunks are read while the others arrive, in any order.
func TestCompletingAnUploadReadsOnlyItsEnd(t *testing.T) {
	r := apitest.New(t)
	var opened []blobs.Ref
	r.Disk.Opening = func(ref blobs.Ref) { opened = append(opened, ref) }
	app := r.S3App("ana", true)
	began := string(r.S3(app, "POST", "/backup/a.bin?uploads", "").Want(200).Body)
	id := regexp.MustCompile("<UploadId>(.*)</UploadId>").FindStringSubmatch(began)[1]
	parts := []string{strings.Repeat("a", blobs.ChunkSize), strings.Repeat("b", blobs.ChunkSize), "the end"}
	list := make([]string, len(parts))
	for _, i := range []int{1, 2, 0} {
		sent := r.S3(app, "PUT", fmt.Sprintf("/backup/a.bin?partNumber=%d&uploadId=%s", i+1, id), parts[i]).Want(200)
		list[i] = fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", i+1, sent.Header.Get("ETag"))
	}
	opened = nil
	r.S3(app, "POST", "/backup/a.bin?uploadId="+id, "<CompleteMultipartUpload>"+strings.Join(list, "")+"</CompleteMultipartUpload>").Want(200)
	for i, part := range parts {
		sum := blobs.RefOf([]byte(part))
		ref := blobs.Manifest{Size: int64(len(part)), SHA256: sum, Chunks: []blobs.Ref{sum}}.Blob().Ref
		if read := slices.Contains(opened, ref); read != (i == 2) {
			t.Errorf("completing read part %d: %v, want %v", i+1, read, (i == 2))
		}
	}
	whole := []byte(strings.Join(parts, ""))
	if m, _ := r.Log.View().FileAt(r.User("ana").ID, "backup/a.bin"); m.Content.Blob.SHA256 != sha256.Sum256(whole) {
		t.Errorf("the file is %+v", m.Content.Blob)
	}
	if got := r.S3(app, "GET", "/backup/a.bin", "").Want(200); !bytes.Equal(got.Body, whole) {
		t.Error("the file has other bytes than its parts")
	}
}

// A node that cannot ask the mesh may just not know of an upload or a part yet. Programs repeat
// their request after 503, but give the upload up after 404 and 400.
func TestMultipartUploadIsMissedOnlyWithRecentState(t *testing.T) {
	r := apitest.New(t)
	app := r.S3App("ana", true)
	began := string(r.S3(app, "POST", "/backup/a.txt?uploads", "").Want(200).Body)
	id := regexp.MustCompile("<UploadId>(.*)</UploadId>").FindStringSubmatch(began)[1]
	const list = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>00</ETag></Part></CompleteMultipartUpload>"
	for _, row := range []struct {
		method, query, body string
		status              int
	}{
		{"PUT", "partNumber=1&uploadId=unknown", "text", 404},
		{"GET", "uploadId=unknown", "", 404},
		{"POST", "uploadId=unknown", list, 404},
		{"DELETE", "uploadId=unknown", "", 404},
		{"POST", "uploadId=" + id, list, 400},
	} {
		r.Log.SetLeader(false)
		r.S3(app, row.method, "/backup/a.txt?"+row.query, row.body).Want(503)
		r.Log.SetLeader(true)
		r.S3(app, row.method, "/backup/a.txt?"+row.query, row.body).Want(row.status)
	}
}
