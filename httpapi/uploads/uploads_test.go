package uploads_test

import (
	"bufio"
	"bytes"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"

	"malla/blobs"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/library"
	"malla/node/nodetest/suite"
)

const boundary = "xxBOUNDARYxx"

// raw is a request with exactly that form.
func raw(r *apitest.Rig, parts string) apitest.Request {
	return apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", "multipart/form-data; boundary=" + boundary},
		Body: strings.NewReplacer("\n", "\r\n", "BOUNDARY", "--"+boundary).Replace(parts)}
}

func TestForms(t *testing.T) {
	r := apitest.New(t)
	for _, row := range []struct {
		name, parts string
		status      int
		field, kept string
	}{
		{
			"other fields before the file",
			"BOUNDARY\nContent-Disposition: form-data; name=\"note\"\n\nhello\nBOUNDARY\nContent-Disposition: form-data; name=\"file\"; filename=\"a.mp3\"\n\nsound\nBOUNDARY--\n",
			200, "", "a.mp3",
		},
		{
			"a client's content type",
			"BOUNDARY\nContent-Disposition: form-data; name=\"file\"; filename=\"b.mp3\"\nContent-Type: text/html\nContent-Transfer-Encoding: quoted-printable\n\nsound=3D\nBOUNDARY--\n",
			200, "", "b.mp3",
		},
		{"a name as browsers escape it", "BOUNDARY\nContent-Disposition: form-data; name=\"file\"; filename=\"say %22hi%22%0D%0A.mp3\"\n\nsound\nBOUNDARY--\n",
			200, "", `say "hi"  .mp3`},
		{
			"a name as RFC 5987 writes it",
			"BOUNDARY\nContent-Disposition: form-data; name=\"file\"; filename*=UTF-8''%C3%B1.mp3\n\nsound\nBOUNDARY--\n", 200,
			"", "ñ.mp3",
		},
		{"a name that is no UTF-8", "BOUNDARY\nContent-Disposition: form-data; name=\"file\"; filename=\"\xff.mp3\"\n\nsound\nBOUNDARY--\n", 200, "", "ÿ.mp3"},
		{"no file", "BOUNDARY\nContent-Disposition: form-data; name=\"note\"\n\nhello\nBOUNDARY--\n", 400, "file", ""},
		{"no parts", "BOUNDARY--\n", 400, "file", ""},
		{"another field's file", "BOUNDARY\nContent-Disposition: form-data; name=\"data\"; filename=\"a.mp3\"\n\nsound\nBOUNDARY--\n", 400, "file", ""},
		{"no filename", "BOUNDARY\nContent-Disposition: form-data; name=\"file\"\n\nsound\nBOUNDARY--\n", 400, "file", ""},
		{"an empty filename", "BOUNDARY\nContent-Disposition: form-data; name=\"file\"; filename=\"\"\n\nsound\nBOUNDARY--\n", 400, "file", ""},
		{"an endless field", "BOUNDARY\nContent-Disposition: form-data; name=\"note\"\n\n" + strings.Repeat("x", 70<<10) + "\nBOUNDARY--\n", 400, "note", ""},
		{"too many fields", strings.Repeat("BOUNDARY\nContent-Disposition: form-data; name=\"note\"\n\nx\n", 17) + "BOUNDARY--\n", 400, "file", ""},
		{"cut before the file", "BOUNDARY\nContent-Dispo", 400, "", ""},
		{"cut in the file", "BOUNDARY\nContent-Disposition: form-data; name=\"file\"; filename=\"c.mp3\"\n\nsou", 400, "", ""},
		{"cut before the first byte", "BOUNDARY\nContent-Disposition: form-data; name=\"file\"; filename=\"c.mp3\"\n\n", 400, "", ""},
		{"nothing", "", 400, "", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			r.T = t
			before := r.Disk.Chunks(t)
			p := r.Do(raw(r, row.parts))
			if row.status != 200 {
				p.Want(row.status)
				if row.field != "" {
					p.Refused(row.status, row.field)
				}
				if r.Disk.Chunks(t) != before {
					t.Error("something was left behind")
				}
				return
			}
			if got := apitest.Read[api.Uploaded](p.Want(200)).Name; got != row.kept {
				t.Errorf("kept as %q, want %q", got, row.kept)
			}
		})
	}
	compressed := raw(r, "BOUNDARY--\n")
	compressed.Header = append(compressed.Header, "Content-Encoding", "gzip")
	r.Do(compressed).Want(415)
}

// Whoever vanishes in the middle leaves nothing.
func TestCutUploads(t *testing.T) {
	r := apitest.New(t)
	token := r.Token("ana")
	body, kind := apitest.Form(t, "film.mp4", strings.Repeat("x", 9<<20)) // more than a chunk
	for _, sent := range []int{0, 10, 200, 1 << 20, 8<<20 + 1000, len(body) - 5} {
		conn, err := net.Dial("tcp", strings.TrimPrefix(r.URL, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(conn, "POST /upload HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n",
			token, kind, len(body))
		conn.Write(body[:sent])
		conn.(*net.TCPConn).CloseWrite()
		res, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatalf("after %d bytes: %v", sent, err)
		}
		if res.StatusCode != 400 {
			t.Errorf("after %d bytes: %s", sent, res.Status)
		}
		res.Body.Close()
		conn.Close()
		if n := r.Disk.Chunks(t); n != 0 {
			t.Errorf("after %d bytes: %d chunks were left, want 0", sent, n)
		}
	}
	if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"})); len(list.Objects) != 0 {
		t.Errorf("the library has %v, want none", list.Objects)
	}
}

func TestRefusedUploadsLeaveNothing(t *testing.T) {
	r := apitest.New(t)
	body, kind := apitest.Form(t, "a.mp3", "text")
	q := apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: body}
	r.Do(q).Want(422)
	if n := r.Disk.Chunks(t); n != 0 {
		t.Errorf("%d chunks were left, want 0", n)
	}
	// Where nobody knows whether the name was agreed on, the bytes must stay.
	r.Library.Fail = apitest.ErrBoom
	r.Do(q).Want(500)
	if n := r.Disk.Chunks(t); n == 0 {
		t.Error("bytes were thrown away that a record may name")
	}
}

func TestManyUploadsAtOnce(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	var all sync.WaitGroup
	for i := range 20 {
		all.Go(func() {
			c := &api.Client{Base: r.URL, Token: r.Tokens["ana"]}
			if _, err := c.Upload(t.Context(), fmt.Sprintf("%d.mp3", i), strings.NewReader(strings.Repeat("x", 1000+i)), int64(1000+i), nil); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"})); len(list.Objects) != 20 {
		t.Errorf("%d files are there, want 20", len(list.Objects))
	}
}

// withAndWithoutRecords runs a test during an upgrade, when uploads have no record, and after it.
func withAndWithoutRecords(t *testing.T, maxUpload int64, test func(*testing.T, *apitest.Rig)) {
	for _, recorded := range []bool{false, true} {
		t.Run(fmt.Sprint("recorded=", recorded), func(t *testing.T) {
			r := apitest.New(t, func(c *httpapi.Config) { c.MaxUpload = maxUpload })
			if recorded {
				r.Upgrade()
			}
			test(t, r)
		})
	}
}

func TestResumableUpload(t *testing.T) { withAndWithoutRecords(t, 1000, resumableUpload) }

func resumableUpload(t *testing.T, r *apitest.Rig) {
	options := r.Do(apitest.Request{Method: "OPTIONS", Path: "/files/"}).Want(200).Header
	for name, want := range map[string]string{"Tus-Version": "1.0.0", "Tus-Max-Size": "1000"} {
		if options.Get(name) != want {
			t.Errorf("%s: %q, want %q", name, options.Get(name), want)
		}
	}
	for _, extension := range []string{"creation", "creation-with-upload", "termination", "concatenation", "expiration"} {
		if !strings.Contains(options.Get("Tus-Extension"), extension) {
			t.Errorf("extensions are %q, want %q in it", options.Get("Tus-Extension"), extension)
		}
	}
	made := r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "10", "Upload-Metadata", apitest.UploadMetadata("a ñ.mp3")).Want(201).Header
	at := made.Get("Location")
	if !strings.HasPrefix(at, "/files/") || made.Get("Upload-Expires") == "" {
		t.Fatalf("headers %v", made)
	}
	r.Tus("ana", "PATCH", at, "sound", "Content-Type", api.OffsetType, "Upload-Offset", "0").Want(204)
	head := r.Tus("ana", "HEAD", at, nil).Want(200).Header
	if head.Get("Upload-Offset") != "5" || head.Get("Upload-Length") != "10" {
		t.Errorf("headers %v", head)
	}
	r.Tus("ana", "PATCH", at, "sound", "Content-Type", api.OffsetType, "Upload-Offset", "3").Want(409)
	r.Tus("ana", "PATCH", at, "too much of it", "Content-Type", api.OffsetType, "Upload-Offset", "5").Want(413)
	for _, method := range []string{"HEAD", "DELETE"} {
		r.Tus("bob", method, at, nil).Want(404)
	}
	r.Tus("bob", "PATCH", at, "evil!", "Content-Type", api.OffsetType, "Upload-Offset", "5").Want(404)
	done := r.Tus("ana", "PATCH", at, "track", "Content-Type", api.OffsetType, "Upload-Offset", "5").Want(204).Header
	name, _ := url.PathUnescape(done.Get("Malla-Media-Name"))
	if name != "a ñ.mp3" || done.Get("X-Malla-Index") == "" {
		t.Errorf("headers %v", done)
	}
	if got, want := string(r.Do(apitest.Request{Method: "GET", Path: "/media/" + done.Get("Malla-Media-Id"), As: "ana"}).Want(200).Body),
		"soundtrack"; got != want {
		t.Errorf("the item has %q, want %q", got, want)
	}
	// Who missed the last answer hears it again.
	again := r.Tus("ana", "HEAD", at, nil).Want(200).Header
	if again.Get("Upload-Offset") != "10" || again.Get("Malla-Media-Id") != done.Get("Malla-Media-Id") {
		t.Errorf("headers %v", again)
	}
	r.Tus("bob", "HEAD", at, nil).Want(404)
}

func TestResumableRefusals(t *testing.T) { withAndWithoutRecords(t, 1000, resumableRefusals) }

func resumableRefusals(t *testing.T, r *apitest.Rig) {
	r.Do(apitest.Request{
		Method: "POST", Path: "/files/", As: "ana",
		Header: []string{"Upload-Length", "10", "Upload-Metadata", apitest.UploadMetadata("a.mp3")},
	}).Want(412)
	r.Tus("ana", "POST", "/files/", nil, "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(400)
	r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "10").Refused(400, "Upload-Metadata")
	r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "0", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Refused(400, "Upload-Length")
	r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "1001", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(413)
	r.Tus("", "POST", "/files/", nil, "Upload-Length", "10", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(401)
	r.Tus("ana", "HEAD", "/files/none", nil).Want(404)
	r.Disk.Set(true, false)
	r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "10", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(507)
	r.Disk.Set(false, false)

	begin := func() string {
		return r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(201).Header.Get("Location")
	}
	at := begin()
	r.Tus("ana", "DELETE", at, nil).Want(204)
	r.Tus("ana", "HEAD", at, nil).Want(404)

	at = begin()
	if p, want := apitest.Read[api.Problem](r.Tus("ana", "PATCH", at, "text", "Content-Type", api.OffsetType, "Upload-Offset", "0").
		Want(422)), "not_media"; !strings.HasSuffix(p.Type, want) {
		t.Errorf("problem %+v, want Type with the suffix %q", p, want)
	}
	if n := r.Disk.Chunks(t); n != 0 {
		t.Errorf("%d chunks were left, want 0", n)
	}
	r.Tus("ana", "HEAD", at, nil).Want(404)
}

// TestUploadWaitsForALeader: without one, no node can know whether it still handles the upload.
func TestUploadWaitsForALeader(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	at := r.Tus("ana", "POST", "/files/", "tu", "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("a.mp3"), "Content-Type", api.OffsetType).
		Want(201).Header.Get("Location")
	r.Log.SetLeader(false)
	r.Tus("ana", "HEAD", at, nil).Want(423)
	r.Tus("ana", "PATCH", at, "ne", "Content-Type", api.OffsetType, "Upload-Offset", "2").Want(503)
	r.Log.SetLeader(true)
	if id := r.Tus("ana", "PATCH", at, "ne", "Content-Type", api.OffsetType, "Upload-Offset", "2").Want(204).Header.Get("Malla-Media-Id"); id == "" {
		t.Error("the upload was not imported")
	}
}

// TestTusNextPatchImportsACompleteUpload: all bytes came while the mesh could not agree, and a HEAD
// must not look like success.
func TestTusNextPatchImportsACompleteUpload(t *testing.T) {
	r := apitest.New(t)
	at := r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(201).Header.Get("Location")
	r.Log.SetLeader(false)
	if r.Tus("ana", "PATCH", at, "tune", "Content-Type", api.OffsetType, "Upload-Offset", "0").Want(503).Header.Get("Retry-After") == "" {
		t.Error("503 without Retry-After")
	}
	for range 2 {
		if h := r.Tus("ana", "HEAD", at, nil).Want(423).Header; h.Get("Upload-Offset") != "" || h.Get("Malla-Media-Id") != "" {
			t.Errorf("headers %v", h)
		}
	}
	r.Tus("ana", "PATCH", at, nil, "Content-Type", api.OffsetType, "Upload-Offset", "4").Want(503)
	r.Log.SetLeader(true)
	if id := r.Tus("ana", "PATCH", at, nil, "Content-Type", api.OffsetType, "Upload-Offset", "4").Want(204).Header.Get("Malla-Media-Id"); id == "" {
		t.Error("the upload was not imported")
	}
	if id := r.Tus("ana", "HEAD", at, nil).Want(200).Header.Get("Malla-Media-Id"); id == "" {
		t.Error("HEAD does not tell what the upload became")
	}
	if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"})); len(list.Objects) != 1 {
		t.Errorf("the library has %v, want length 1", list.Objects)
	}
}

// TestMethodsOfUploadsByPost is for clients that can send no method but GET and POST.
func TestMethodsOfUploadsByPost(t *testing.T) {
	r := apitest.New(t)
	at := r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "5", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(201).Header.Get("Location")
	r.Tus("ana", "POST", at, "so", "X-HTTP-Method-Override", "PATCH", "Content-Type", api.OffsetType, "Upload-Offset", "0").Want(204)
	if p := r.Tus("ana", "POST", at, nil, "X-HTTP-Method-Override", "head").Want(200); p.Header.Get("Upload-Offset") != "2" ||
		p.Header.Get("Content-Length") != "0" {
		t.Errorf("headers %v", p.Header)
	}
	r.Tus("ana", "POST", at, nil, "X-HTTP-Method-Override", "DELETE").Want(204)
	r.Tus("ana", "HEAD", at, nil).Want(404)
	r.Tus("ana", "POST", at, nil).Want(405)
	r.Put("ana", "song.mp3", "sound")
	r.Do(apitest.Request{Method: "POST", Path: "/media/song.mp3", As: "ana", Header: []string{"X-HTTP-Method-Override", "DELETE"}}).Want(405)
}

// TestCompleteUploadsAreNamedUnasked: a sender that believes HEAD (as
// tus-js-client does) never comes back.
func TestCompleteUploadsAreNamedUnasked(t *testing.T) {
	r := apitest.New(t)
	at := r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(201).Header.Get("Location")
	r.Log.SetLeader(false)
	r.Tus("ana", "PATCH", at, "tune", "Content-Type", api.OffsetType, "Upload-Offset", "0").Want(503)
	r.API.Uploads().Maintain(t.Context(), 0)
	r.Log.SetLeader(true)
	for range 2 {
		r.API.Uploads().Maintain(t.Context(), 0)
		if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"})); len(list.Objects) != 1 {
			t.Errorf("the library has %v, want length 1", list.Objects)
		}
	}
}

func TestConcatenation(t *testing.T) {
	suite.Slow(t)
	withAndWithoutRecords(t, 100<<20, concatenation)
}

func concatenation(t *testing.T, r *apitest.Rig) {
	whole := make([]byte, 2*blobs.ChunkSize+5000)
	source := rand.NewChaCha8([32]byte{7})
	source.Read(whole)
	var parts []string
	begin := 0
	for _, end := range []int{blobs.ChunkSize, blobs.ChunkSize + 4000, len(whole)} {
		piece := whole[begin:end]
		begin = end
		// Made, and its first bytes sent, in one request.
		made := r.Tus("ana", "POST", "/files/", piece[:1000], "Upload-Concat", "partial",
			"Upload-Length", fmt.Sprint(len(piece)), "Content-Type", api.OffsetType).Want(201)
		at := made.Header.Get("Location")
		if made.Header.Get("Upload-Offset") != "1000" {
			t.Fatalf("headers %v", made.Header)
		}
		if h := r.Tus("ana", "HEAD", at, nil).Want(200).Header; h.Get("Upload-Concat") != "partial" || h.Get("Upload-Offset") != "1000" {
			t.Errorf("headers %v", h)
		}
		final := "final;" + strings.Join(append(parts, at), " ")
		r.Tus("ana", "POST", "/files/", nil, "Upload-Concat", final, "Upload-Metadata", apitest.UploadMetadata("a.mp4")).Want(400) // it is not whole
		r.Tus("ana", "PATCH", at, piece[1000:], "Content-Type", api.OffsetType, "Upload-Offset", "1000").Want(204)
		parts = append(parts, at)
	}
	if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"})); len(list.Objects) != 0 {
		t.Errorf("pieces are in the library: %v, want none", list.Objects)
	}
	r.API.Uploads().Maintain(t.Context(), 0)
	final := "final;" + strings.Join(parts, " ")
	r.Tus("ana", "POST", "/files/", nil, "Upload-Concat", final).Refused(400, "Upload-Metadata")
	r.Tus("bob", "POST", "/files/", nil, "Upload-Concat", final, "Upload-Metadata", apitest.UploadMetadata("a.mp4")).Want(404)
	done := r.Tus("ana", "POST", "/files/", nil, "Upload-Concat", final, "Upload-Metadata", apitest.UploadMetadata("a.mp4")).Want(201).Header
	got := r.Do(apitest.Request{Method: "GET", Path: "/media/" + done.Get("Malla-Media-Id"), As: "ana"}).Want(200).Body
	if !bytes.Equal(got, whole) {
		t.Errorf("%d bytes came back, not those that were sent", len(got))
	}
	if id := r.Tus("ana", "HEAD", done.Get("Location"), nil).Want(200).Header.Get("Malla-Media-Id"); id != done.Get("Malla-Media-Id") {
		t.Errorf("the final upload became %q", id)
	}
	// A finished file is no piece.
	r.Tus("ana", "POST", "/files/", nil, "Upload-Concat", "final;"+done.Get("Location"), "Upload-Metadata", apitest.UploadMetadata("b.mp4")).Want(400)
	// The pieces may go; the file stays.
	for _, at := range parts {
		r.Tus("ana", "DELETE", at, nil).Want(204)
		r.Tus("ana", "HEAD", at, nil).Want(404)
	}
}

// TestTusPartIsFinishedByALaterRequest: its last chunk could not be stored when it came.
func TestTusPartIsFinishedByALaterRequest(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	at := r.Tus("ana", "POST", "/files/", nil, "Upload-Concat", "partial", "Upload-Length", "4").Want(201).Header.Get("Location")
	if _, err := r.API.Uploads().Append(t.Context(), strings.TrimPrefix(at, api.FilesPath), 0, strings.NewReader("tune")); err != nil {
		t.Fatal(err)
	}
	r.Tus("ana", "HEAD", at, nil).Want(200)
	r.Tus("ana", "POST", "/files/", nil, "Upload-Concat", "final;"+at, "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(201)
}

// FuzzTusHeaders sends headers of the protocol as nobody should: every answer
// is a whole one, and what was not refused is told as it was announced.
func FuzzTusHeaders(f *testing.F) {
	f.Add("10", "0", "filename YS5tcDM=", "")
	f.Add("-1", "-1", "filename", "partial")
	f.Add("9223372036854775808", "18446744073709551615", "filename ====,x y z", "final;")
	f.Add("0x10", "1e3", ",,, filename YS5tcDM=", "final;/files/ /files/../x http://[::1/files/a")
	f.Add("", " ", "\xff \xff", "final;/files/none")
	f.Add("4", "4", "filename YS5tcDM=,replace dHJ1ZQ==", "PARTIAL")
	r := apitest.New(f)
	r.Token("ana")
	f.Fuzz(func(t *testing.T, length, offset, metadata, concat string) {
		send := func(method, path string, header ...string) *http.Response {
			w := httptest.NewRecorder()
			q := httptest.NewRequest(method, "http://node"+path, strings.NewReader("tune"))
			q.Header.Set("Authorization", "Bearer "+r.Tokens["ana"])
			q.Header.Set("Tus-Resumable", "1.0.0")
			for i := 0; i < len(header); i += 2 {
				q.Header[header[i]] = []string{header[i+1]} // as it is
			}
			r.API.Handler().ServeHTTP(w, q)
			res := w.Result()
			if res.StatusCode == http.StatusInternalServerError {
				t.Fatalf("%s %s %q: %d %s, want res.StatusCode other than %v", method, path, header, res.StatusCode, w.Body, http.StatusInternalServerError)
			}
			if res.StatusCode >= 400 && method != http.MethodHead && res.Header.Get("Content-Type") != "application/problem+json" {
				t.Errorf("%s %s %q: %d is no problem: %s", method, path, header, res.StatusCode, w.Body)
			}
			return res
		}
		made := send("POST", "/files/", "Upload-Length", length, "Upload-Metadata", metadata, "Upload-Concat", concat)
		at := made.Header.Get("Location")
		if made.StatusCode != http.StatusCreated {
			return
		}
		head := send("HEAD", at)
		if n, err := strconv.ParseInt(length, 10, 64); head.StatusCode != 200 || err != nil || n <= 0 ||
			head.Header.Get("Upload-Length") != strconv.FormatInt(n, 10) || head.Header.Get("Upload-Offset") != "0" {
			t.Errorf("length %q was taken as %v", length, head.Header)
		}
		patched := send("PATCH", at, "Upload-Offset", offset, "Content-Type", api.OffsetType)
		if n, err := strconv.ParseInt(offset, 10, 64); patched.StatusCode == http.StatusNoContent && (err != nil || n != 0) {
			t.Errorf("bytes were taken at %q", offset)
		}
		send("DELETE", at)
	})
}

// Old disks have names in other bytes than UTF-8.
func TestReadableNames(t *testing.T) {
	for name, want := range map[string]string{
		"M\xfcsli.wav": "Müsli.wav", "Caf\xe9 \x96 na\xefve.mp3": "Café – naïve.mp3", "Café M\xfcsli": "Café Müsli",
		"日本語.mp3": "日本語.mp3", "\xff\xfe": "ÿþ", "a\x81b": "a_b",
	} {
		if got := library.CleanName(name); got != want {
			t.Errorf("%q is %q, want %q", name, got, want)
		}
	}
}
