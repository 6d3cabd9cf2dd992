package httpapi

import (
	"bytes"
	"context"
	"crypto/md5"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"github.com/aws/smithy-go"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"malla/blobs"
	"malla/httpapi/api"
	s3api "malla/httpapi/s3"
)

// s3App is an app of the user's that may change files, or only read.
func (r *rig) s3App(user string, files bool) api.App {
	r.t.Helper()
	r.upgraded()
	return read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: user, body: api.NewApp{Name: "s3 " + rand.Text(), Files: files}}).want(200))
}

// signedS3 is a request with the signature of an app. Its body is a text, or nothing.
func (r *rig) signedS3(app api.App, q req) req {
	r.t.Helper()
	text, _ := q.body.(string)
	request, err := http.NewRequest(q.method, r.url+q.path, nil)
	if err != nil {
		r.t.Fatal(err)
	}
	for i := 0; i+1 < len(q.header); i += 2 {
		request.Header.Set(q.header[i], q.header[i+1])
	}
	sum := sha256.Sum256([]byte(text))
	hash := hex.EncodeToString(sum[:])
	request.Header.Set("X-Amz-Content-Sha256", hash)
	key := aws.Credentials{AccessKeyID: app.ID, SecretAccessKey: app.Password}
	if err := v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true }).SignHTTP(r.t.Context(), key, request, hash, "s3", "us-east-1", r.clock.Now()); err != nil {
		r.t.Fatal(err)
	}
	q.header = nil
	for name, values := range request.Header {
		q.header = append(q.header, name, values[0])
	}
	return q
}

// s3 asks as a program does.
func (r *rig) s3(app api.App, method, path, body string, header ...string) *reply {
	r.t.Helper()
	return r.do(r.signedS3(app, req{method: method, path: s3api.Prefix + path, body: body, header: header}))
}

// signedFor is the request with the signature of an app of the caller's, where the route takes no token.
func (r *rig) signedFor(rt route, q req) req {
	if !s3api.Serves(rt.path) {
		return q
	}
	app := r.s3App(q.as, true)
	q.as = ""
	return r.signedS3(app, q)
}

// anS3Request is a request about a file of ana's.
func (r *rig) anS3Request(rt route, q *req) bool {
	if !s3api.Serves(rt.path) {
		return false
	}
	r.upgraded()
	r.putAt("ana", "Songs/song.mp3", "sound for programs")
	q.path = strings.Replace(rt.path, "*path", "Songs/song.mp3", 1)
	switch {
	case rt.method == "POST" && rt.path == "/"+s3api.LibraryBucket:
		q.path += "?delete"
		q.body = "<Delete><Object><Key>Songs/song.mp3</Key></Object></Delete>"
	case rt.method == "POST":
		q.path += "?uploads"
	case rt.method == "PUT" && rt.path != "/"+s3api.LibraryBucket:
		q.body = "text of a program"
	}
	return true
}

// sdk is Amazon's own library for an app.
func sdk(address string, app api.App, client *http.Client) *s3.Client {
	return s3.New(s3.Options{
		BaseEndpoint: aws.String(address + s3api.Prefix), UsePathStyle: true, Region: "us-east-1", HTTPClient: client,
		RetryMaxAttempts: 1, Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: app.ID, SecretAccessKey: app.Password}, nil
		}),
	})
}

// sdkRig is a rig whose clock is right: the library signs with the real time.
func sdkRig(t *testing.T) (*rig, api.App) {
	r := newRig(t)
	r.clock.pass(time.Since(r.clock.Now()))
	return r, r.s3App("ana", true)
}

func codeOf(err error) string {
	var refused smithy.APIError
	if errors.As(err, &refused) {
		return refused.ErrorCode()
	}
	return fmt.Sprint(err)
}

func TestS3TakesAllChecksums(t *testing.T) {
	r, app := sdkRig(t)
	safe := httptest.NewTLSServer(r.api.Handler()) // there the library sends them behind the file
	t.Cleanup(safe.Close)
	for name, client := range map[string]*s3.Client{"plain": sdk(r.url, app, http.DefaultClient), "tls": sdk(safe.URL, app, safe.Client())} {
		for _, sum := range types.ChecksumAlgorithm("").Values() {
			if sum == types.ChecksumAlgorithmCrc64nvme || !regexp.MustCompile("^(CRC32|CRC32C|SHA1|SHA256)$").MatchString(string(sum)) {
				continue // the library does not make them
			}
			text := "text with " + name + " " + string(sum)
			key := name + "/" + string(sum) + ".txt"
			put, err := client.PutObject(t.Context(), &s3.PutObjectInput{Bucket: aws.String("backup"), Key: &key, Body: strings.NewReader(text), ChecksumAlgorithm: sum, Metadata: map[string]string{"color": "rojo"}})
			if err != nil {
				t.Fatalf("%s: %v", key, err)
			}
			if want := fmt.Sprintf(`"%x"`, md5.Sum([]byte(text))); aws.ToString(put.ETag) != want { //nolint:gosec // as above
				t.Errorf("%s: the ETag is %s, want %s", key, aws.ToString(put.ETag), want)
			}
			got, err := client.GetObject(t.Context(), &s3.GetObjectInput{Bucket: aws.String("backup"), Key: &key})
			if err != nil {
				t.Fatalf("%s: %v", key, err)
			}
			if back, err := io.ReadAll(got.Body); err != nil || string(back) != text || got.Metadata["color"] != "rojo" {
				t.Errorf("%s reads %q with %v, %v", key, back, got.Metadata, err)
			}
		}
	}
	wrong := r.s3(app, "PUT", "/backup/wrong.txt", "text", "X-Amz-Checksum-Crc32", "AAAAAA==").want(400)
	if r.s3(app, "GET", "/backup/wrong.txt", "").want(404); !strings.Contains(string(wrong.body), "BadDigest") {
		t.Errorf("a wrong checksum: %s", wrong.body)
	}
	r.s3(app, "PUT", "/backup/wrong.txt", "text", "Content-Md5", "AAAAAAAAAAAAAAAAAAAAAA==").want(400)
	r.s3(app, "PUT", "/backup/wrong.txt", "text", "Content-Md5", "x").want(400)
	other := r.signedS3(app, req{method: "PUT", path: "/s3/backup/wrong.txt", body: "text"})
	other.body = "test"
	r.do(other).want(400)
	r.s3(app, "GET", "/backup/wrong.txt", "").want(404)
}

func TestS3Lists(t *testing.T) {
	r, app := sdkRig(t)
	client := sdk(r.url, app, http.DefaultClient)
	names := []string{"a b/1.txt", "a.txt", "a/b/1.txt", "a/b/2.txt", "a/c.txt", "a/ñ & <.txt", "b+c.txt", "z/"}
	for i := range names { // the last first
		name := names[len(names)-1-i]
		body := "text of " + name
		if strings.HasSuffix(name, "/") {
			body = ""
		}
		if _, err := client.PutObject(t.Context(), &s3.PutObjectInput{Bucket: aws.String("backup"), Key: &name, Body: strings.NewReader(body)}); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	r.do(req{method: "POST", path: "/folders/No%20bucket", as: "ana"}).want(200)
	for _, row := range []struct {
		bucket, prefix, delimiter, after, want string
	}{
		{"backup", "", "", "", strings.Join(names, "|")},
		{"backup", "", "/", "", "a b/|a.txt|a/|b+c.txt|z/"},
		{"backup", "a/", "/", "", "a/b/|a/c.txt|a/ñ & <.txt"},
		{"backup", "a/b", "", "", "a/b/1.txt|a/b/2.txt"},
		{"backup", "a/b", "", "a/b/1.txt", "a/b/2.txt"},
		{"backup", "", "/", "a/b/1.txt", "b+c.txt|z/"},
		{"backup", "a", "b", "", "a b|a.txt|a/b|a/c.txt|a/ñ & <.txt"},
		{"backup", "x", "/", "", ""},
	} {
		for _, most := range []int32{1, 2, 1000} {
			var second, first []string
			pages := s3.NewListObjectsV2Paginator(client, &s3.ListObjectsV2Input{Bucket: &row.bucket, Prefix: &row.prefix, Delimiter: &row.delimiter, StartAfter: &row.after, MaxKeys: &most, EncodingType: types.EncodingTypeUrl})
			for pages.HasMorePages() {
				page, err := pages.NextPage(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				for _, name := range asOneList(t, page.Contents, page.CommonPrefixes) {
					plain, err := url.QueryUnescape(name)
					if err != nil {
						t.Error(err)
					}
					second = append(second, plain)
				}
			}
			for marker, more := row.after, true; more; {
				page, err := client.ListObjects(t.Context(), &s3.ListObjectsInput{Bucket: &row.bucket, Prefix: &row.prefix, Delimiter: &row.delimiter, Marker: &marker, MaxKeys: &most})
				if err != nil {
					t.Fatal(err)
				}
				first = append(first, asOneList(t, page.Contents, page.CommonPrefixes)...)
				marker, more = aws.ToString(page.NextMarker), aws.ToBool(page.IsTruncated)
			}
			if got := strings.Join(second, "|"); got != row.want {
				t.Errorf("%+v, %d a page: %s", row, most, got)
			}
			if got := strings.Join(first, "|"); got != row.want {
				t.Errorf("%+v, %d a page by the first version: %s", row, most, got)
			}
		}
	}
	buckets, err := client.ListBuckets(t.Context(), &s3.ListBucketsInput{})
	if err != nil || len(buckets.Buckets) != 1 || *buckets.Buckets[0].Name != "backup" {
		t.Errorf("the buckets are %+v, %v", buckets, err)
	}

	// For programs that know no path before the buckets, the whole library is one.
	whole := s3.New(client.Options(), func(o *s3.Options) { o.BaseEndpoint = &r.url })
	all, err := whole.ListObjectsV2(t.Context(), &s3.ListObjectsV2Input{Bucket: aws.String(s3api.LibraryBucket), Delimiter: aws.String("/")})
	if err != nil || strings.Join(asOneList(t, all.Contents, all.CommonPrefixes), "|") != "No bucket/|backup/" {
		t.Errorf("the library has %+v, %v", all, err)
	}
	if _, err := client.ListObjectsV2(t.Context(), &s3.ListObjectsV2Input{Bucket: aws.String("none")}); codeOf(err) != "NoSuchBucket" {
		t.Errorf("no bucket: %v", err)
	}
}

// asOneList are the names on a page, sorted as one list.
func asOneList(t *testing.T, files []types.Object, folders []types.CommonPrefix) (names []string) {
	t.Helper()
	for len(files)+len(folders) > 0 {
		if len(folders) == 0 || len(files) > 0 && *files[0].Key < *folders[0].Prefix {
			names, files = append(names, *files[0].Key), files[1:]
		} else {
			names, folders = append(names, *folders[0].Prefix), folders[1:]
		}
	}
	return names
}

func TestS3TakesFilesInParts(t *testing.T) {
	r, app := sdkRig(t)
	client := sdk(r.url, app, http.DefaultClient)
	key := s3.CreateMultipartUploadInput{Bucket: aws.String("backup"), Key: aws.String("large.bin"), Metadata: map[string]string{"a": "b"}}
	began, err := client.CreateMultipartUpload(t.Context(), &key)
	if err != nil {
		t.Fatal(err)
	}
	parts := make([]types.CompletedPart, 4)
	var all sync.WaitGroup
	for i := range parts {
		all.Go(func() {
			number := int32(3*i + 1)
			sent, err := client.UploadPart(context.Background(), &s3.UploadPartInput{Bucket: key.Bucket, Key: key.Key, UploadId: began.UploadId, PartNumber: &number, Body: strings.NewReader(fmt.Sprint("text ", i, "\n"))})
			if err != nil {
				t.Error(err)
				return
			}
			parts[i] = types.CompletedPart{ETag: sent.ETag, PartNumber: &number}
		})
	}
	all.Wait()
	listed, err := client.ListParts(t.Context(), &s3.ListPartsInput{Bucket: key.Bucket, Key: key.Key, UploadId: began.UploadId})
	if err != nil || len(listed.Parts) != 4 || *listed.Parts[3].PartNumber != 10 || *listed.Parts[3].Size != 7 {
		t.Errorf("the parts are %+v, %v", listed, err)
	}
	if uploads, err := client.ListMultipartUploads(t.Context(), &s3.ListMultipartUploadsInput{Bucket: key.Bucket}); err != nil || len(uploads.Uploads) != 1 || *uploads.Uploads[0].Key != "large.bin" {
		t.Errorf("the uploads are %+v, %v", uploads, err)
	}
	done := s3.CompleteMultipartUploadInput{Bucket: key.Bucket, Key: key.Key, UploadId: began.UploadId, MultipartUpload: &types.CompletedMultipartUpload{Parts: []types.CompletedPart{parts[1], parts[0]}}}
	if _, err := client.CompleteMultipartUpload(t.Context(), &done); codeOf(err) != "InvalidPartOrder" {
		t.Errorf("parts in another order: %v", err)
	}
	done.MultipartUpload.Parts = []types.CompletedPart{{ETag: parts[0].ETag, PartNumber: aws.Int32(2)}}
	if _, err := client.CompleteMultipartUpload(t.Context(), &done); codeOf(err) != "InvalidPart" {
		t.Errorf("a part that has not come: %v", err)
	}
	done.MultipartUpload.Parts = parts[:3]
	done.ChecksumCRC32 = aws.String("NSRBwg==") // of the file, not of this request
	for range 2 {                               // the second time as if nobody had heard the answer
		made, err := client.CompleteMultipartUpload(t.Context(), &done)
		if err != nil || !strings.HasSuffix(*made.ETag, `-3"`) {
			t.Fatalf("%+v, %v", made, err)
		}
	}
	got, err := client.GetObject(t.Context(), &s3.GetObjectInput{Bucket: key.Bucket, Key: key.Key, Range: aws.String("bytes=5-")})
	if err != nil {
		t.Fatal(err)
	}
	if text, _ := io.ReadAll(got.Body); string(text) != "0\ntext 1\ntext 2\n" || got.Metadata["a"] != "b" {
		t.Errorf("it reads %q with %v", text, got.Metadata)
	}
	again, err := client.CreateMultipartUpload(t.Context(), &key)
	if err != nil {
		t.Fatal(err)
	}
	copied, err := client.UploadPartCopy(t.Context(), &s3.UploadPartCopyInput{Bucket: key.Bucket, Key: key.Key, UploadId: again.UploadId, PartNumber: aws.Int32(1), CopySource: aws.String("backup/large.bin"), CopySourceRange: aws.String("bytes=0-4")})
	if want := fmt.Sprintf(`"%x"`, md5.Sum([]byte("text "))); err != nil || *copied.CopyPartResult.ETag != want { //nolint:gosec // as above
		t.Errorf("a part of another file: %+v, %v", copied, err)
	}
	end := s3.AbortMultipartUploadInput{Bucket: key.Bucket, Key: key.Key, UploadId: again.UploadId}
	if _, err := client.AbortMultipartUpload(t.Context(), &end); err != nil {
		t.Error(err)
	}
	if _, err := client.AbortMultipartUpload(t.Context(), &end); codeOf(err) != "NoSuchUpload" {
		t.Errorf("given up twice: %v", err)
	}
	if used := r.log.View().UsedBy(r.user("ana").ID, r.clock.Now()); used.Bytes != 21 || used.Uploads != 0 {
		t.Errorf("ana has %+v", used)
	}
}

func TestS3CopiesAndDeletes(t *testing.T) {
	r, app := sdkRig(t)
	client := sdk(r.url, app, http.DefaultClient)
	r.s3(app, "PUT", "/backup/a/b/one.txt", "text one", "X-Amz-Meta-Mtime", "1.5").want(200)
	r.s3(app, "PUT", "/backup/a/b/one.txt", "text two", "If-None-Match", "*").want(412)
	tag := r.s3(app, "HEAD", "/backup/a/b/one.txt", "").want(200).header.Get("ETag")
	r.s3(app, "PUT", "/backup/a/b/one.txt", "text two", "If-Match", `"x"`).want(412)
	r.s3(app, "GET", "/backup/a/b/one.txt", "", "If-None-Match", tag).want(304)
	r.s3(app, "GET", "/backup/a/b/one.txt", "", "If-Match", `"x"`).want(412)
	r.s3(app, "GET", "/backup/a/b/one.txt", "", "Range", "bytes=100-").want(416)
	r.s3(app, "DELETE", "/backup/a/b/one.txt", "", "If-Match", `"x"`).want(412)
	r.s3(app, "PUT", "/backup/empty", "").want(200)
	r.s3(app, "GET", "/backup/empty", "", "Range", "bytes=-1").want(200)
	r.s3(app, "DELETE", "/backup/empty", "").want(204)
	if part := r.s3(app, "GET", "/backup/a/b/one.txt", "", "Range", "bytes=5-6").want(206); string(part.body) != "on" {
		t.Errorf("a part reads %q", part.body)
	}
	copyOf := s3.CopyObjectInput{Bucket: aws.String("backup"), Key: aws.String("two.txt"), CopySource: aws.String("/backup/a/b/one.txt")}
	if made, err := client.CopyObject(t.Context(), &copyOf); err != nil || *made.CopyObjectResult.ETag != tag {
		t.Errorf("the copy is %+v, %v", made, err)
	}
	copyOf.CopySource = aws.String("/backup/two.txt")
	if _, err := client.CopyObject(t.Context(), &copyOf); codeOf(err) != "InvalidRequest" {
		t.Errorf("a copy that changes nothing: %v", err)
	}
	copyOf.MetadataDirective, copyOf.Metadata = types.MetadataDirectiveReplace, map[string]string{"mtime": "2.5"}
	if _, err := client.CopyObject(t.Context(), &copyOf); err != nil {
		t.Error(err)
	}
	if two := r.s3(app, "HEAD", "/backup/two.txt", "").want(200); two.header.Get("X-Amz-Meta-Mtime") != "2.5" || two.header.Get("ETag") != tag {
		t.Errorf("the copy has %v", two.header)
	}

	// What another program writes over it is another file.
	key := r.appKey("ana", true)
	r.dav(key, "PUT", "backup/two.txt", "text three").want(204)
	if two := r.s3(app, "HEAD", "/backup/two.txt", "").want(200); two.header.Get("X-Amz-Meta-Mtime") != "" || !strings.HasSuffix(two.header.Get("ETag"), `-1"`) {
		t.Errorf("what was written over it has %v", two.header)
	}
	if list := r.dav(key, "PROPFIND", "backup/a/b/one.txt", "", "Depth", "0").want(207); strings.Contains(string(list.body), "mtime") {
		t.Errorf("WebDAV shows %s", list.body)
	}

	r.s3(app, "PUT", "/backup/two.txt/three.txt", "text").want(409)
	r.s3(app, "PUT", "/backup/a", "text").want(409)
	r.s3(app, "PUT", "/backup/a//b", "text").want(400)
	r.s3(app, "PUT", "/backup/x.txt", "text", "X-Amz-Meta-Long", strings.Repeat("x", 2100)).want(400)
	r.s3(app, "DELETE", "/backup", "").want(409)
	deleted, err := client.DeleteObjects(t.Context(), &s3.DeleteObjectsInput{Bucket: aws.String("backup"), Delete: &types.Delete{Objects: []types.ObjectIdentifier{{Key: aws.String("two.txt")}, {Key: aws.String("none")}, {Key: aws.String("a/b/one.txt")}}}})
	if err != nil || len(deleted.Deleted) != 3 {
		t.Errorf("deleted are %+v, %v", deleted, err)
	}
	r.s3(app, "DELETE", "/backup", "").want(204)
	r.s3(app, "HEAD", "/backup", "").want(404)
	if trash := read[api.TrashList](r.do(req{method: "GET", path: "/trash", as: "ana"}).want(200)); trash.Total != 3 {
		t.Errorf("the trash has %+v", trash)
	}
	r.s3(app, "PUT", "/x", "").want(400)
	r.s3(app, "POST", "/", "").want(405)
	r.s3(app, "PUT", "/photos", "").want(200)
	r.s3(app, "PUT", "/photos", "").want(200)
	r.s3(app, "PUT", "/photos", "text that belongs into a bucket").want(400)
	r.s3(app, "GET", "/photos?versions", "").want(501)
}

func TestS3AddressesOpenOneFile(t *testing.T) {
	r, app := sdkRig(t)
	r.s3(app, "PUT", "/backup/page.html", "text <script>", "Content-Type", "text/html", "Content-Encoding", "gzip").want(200)
	signer := s3.NewPresignClient(sdk(r.url, app, http.DefaultClient))
	signed, err := signer.PresignGetObject(t.Context(), &s3.GetObjectInput{Bucket: aws.String("backup"), Key: aws.String("page.html"), ResponseCacheControl: aws.String("max-age=60"), ResponseContentType: aws.String("text/plain")})
	if err != nil {
		t.Fatal(err)
	}
	path := strings.TrimPrefix(signed.URL, r.url)
	got := r.do(req{method: "GET", path: path, header: []string{"Accept-Encoding", "gzip"}}).want(200)
	if h := got.header; string(got.body) != "text <script>" || h.Get("Content-Type") != "text/plain" || h.Get("Cache-Control") != "max-age=60" || h.Get("Content-Encoding") != "gzip" || h.Get("Content-Length") != "13" {
		t.Errorf("it reads %q with %v", got.body, h)
	}
	r.do(req{method: "GET", path: strings.Replace(path, "page.html", "other.html", 1)}).want(403)
	if plain := r.s3(app, "GET", "/backup/page.html", "", "Accept-Encoding", "gzip").want(200); strings.Contains(plain.header.Get("Content-Type"), "html") {
		t.Errorf("a page of somebody's is shown: %v", plain.header)
	}
	r.clock.pass(time.Hour)
	r.do(req{method: "GET", path: path}).want(403)
}

// A signature for a file opens no other, whose address ends like that of the first.
func TestSignaturesOfS3OpenOneAddress(t *testing.T) {
	r := newRig(t)
	app := r.s3App("ana", true)
	r.s3(app, "PUT", "/Docs/a.txt", "shared").want(200)
	for _, prefix := range []string{"/" + s3api.LibraryBucket, s3api.Prefix} {
		r.s3(app, "PUT", prefix+"/Docs/a.txt", "private").want(200)
		signed := r.signedS3(app, req{method: "GET", path: prefix + "/Docs/a.txt"})
		if got := r.do(signed).want(200); string(got.body) != "shared" {
			t.Errorf("%s reads %q", signed.path, got.body)
		}
		signed.path = s3api.Prefix + signed.path
		r.do(signed).want(403)
	}
	short := r.signedS3(app, req{method: "GET", path: "/Docs/a.txt"})
	short.path = s3api.Prefix + short.path
	r.do(short).want(200)
}

func TestS3Access(t *testing.T) {
	r := newRig(t)
	writer, reader, bob := r.s3App("ana", true), r.s3App("ana", false), r.s3App("bob", true)
	r.s3(writer, "PUT", "/backup/a.txt", "text").want(200)
	r.s3(reader, "GET", "/backup/a.txt", "").want(200)
	r.s3(reader, "PUT", "/backup/b.txt", "text").want(403)
	r.s3(reader, "DELETE", "/backup/a.txt", "").want(403)
	r.do(req{method: "POST", path: "/grants", as: "ana", body: api.Opening{User: "bob"}}).want(200)
	r.s3(bob, "GET", "/backup/a.txt", "").want(404)
	r.s3(bob, "GET", "/%40ana/backup/a.txt", "").want(404) // programs see only what is their user's
	r.s3(bob, "DELETE", "/backup/a.txt", "").want(204)
	r.s3(reader, "GET", "/backup/a.txt", "").want(200)

	wrong := reader
	wrong.Password = writer.Password
	if p := r.s3(wrong, "GET", "/backup/a.txt", "").want(403); !strings.Contains(string(p.body), "SignatureDoesNotMatch") {
		t.Errorf("another secret: %s", p.body)
	}
	r.do(req{method: "DELETE", path: "/auth/tokens/" + reader.Name, as: "ana"}).want(200)
	if p := r.s3(reader, "GET", "/backup/a.txt", "").want(403); !strings.Contains(string(p.body), "InvalidAccessKeyId") {
		t.Errorf("an app that has ended: %s", p.body)
	}
	r.do(req{method: "GET", path: "/s3/backup/a.txt", as: "ana"}).want(400) // a token is no signature

	// What comes in parts stays within the owner's limit.
	r.token("root")
	r.do(req{method: "PATCH", path: "/users/ana", as: "root", body: map[string]any{"limits": map[string]any{"bytes": 20}}}).want(200)
	began := string(r.s3(writer, "POST", "/backup/b.bin?uploads", "").want(200).body)
	id := regexp.MustCompile("<UploadId>(.*)</UploadId>").FindStringSubmatch(began)[1]
	first := r.s3(writer, "PUT", "/backup/b.bin?partNumber=1&uploadId="+id, "text of 16 bytes").want(200)
	r.s3(writer, "PUT", "/backup/b.bin?partNumber=2&uploadId="+id, "x").want(507)
	whole := "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + first.header.Get("ETag") + "</ETag></Part></CompleteMultipartUpload>"
	r.s3(writer, "POST", "/backup/b.bin?uploadId="+id, whole).want(200)
	if used := r.log.View().UsedBy(r.user("ana").ID, r.clock.Now()); used.Bytes != 20 {
		t.Errorf("ana has %+v", used)
	}
}

// A program that does not hear in time that a file was put together asks again. Both requests are
// answered, also after somebody has written a newer file, which stays.
func TestS3MultipartUploadIsCompletedOnce(t *testing.T) {
	r := newRig(t)
	var waits atomic.Bool
	reached, release := make(chan struct{}), make(chan struct{})
	r.disk.opening = func(blobs.Ref) { // the first request that reads a part waits
		if waits.CompareAndSwap(false, true) {
			close(reached)
			<-release
		}
	}
	app := r.s3App("ana", true)
	begin := func() (complete func() *reply, id string) {
		began := string(r.s3(app, "POST", "/backup/a.txt?uploads", "").want(200).body)
		id = regexp.MustCompile("<UploadId>(.*)</UploadId>").FindStringSubmatch(began)[1]
		part := r.s3(app, "PUT", "/backup/a.txt?partNumber=1&uploadId="+id, "text of before").want(200)
		whole := "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + part.header.Get("ETag") + "</ETag></Part></CompleteMultipartUpload>"
		return func() *reply { return r.s3(app, "POST", "/backup/a.txt?uploadId="+id, whole) }, id
	}
	complete, _ := begin()
	late := make(chan *reply)
	go func() { late <- complete() }()
	<-reached
	first := complete().want(200)
	r.s3(app, "PUT", "/backup/a.txt", "text of today").want(200)
	close(release)
	same := func(what string, got *reply) {
		t.Helper()
		if got.want(200); !bytes.Equal(got.body, first.body) {
			t.Errorf("%s is answered %s, want %s", what, got.body, first.body)
		}
		if now := r.s3(app, "GET", "/backup/a.txt", "").want(200); string(now.body) != "text of today" {
			t.Errorf("after %s the file is %q", what, now.body)
		}
	}
	same("a request that took long", <-late)
	same("a request that came late", complete())
	r.s3(app, "DELETE", "/backup/a.txt", "").want(204)
	complete().want(200)
	r.s3(app, "GET", "/backup/a.txt", "").want(404)

	complete, id := begin()
	r.s3(app, "DELETE", "/backup/a.txt?uploadId="+id, "").want(204)
	complete().want(404)
}

// Parts that consist of whole chunks are read while the others arrive, in any order.
func TestCompletingAnUploadReadsOnlyItsEnd(t *testing.T) {
	r := newRig(t)
	var opened []blobs.Ref
	r.disk.opening = func(ref blobs.Ref) { opened = append(opened, ref) }
	app := r.s3App("ana", true)
	began := string(r.s3(app, "POST", "/backup/a.bin?uploads", "").want(200).body)
	id := regexp.MustCompile("<UploadId>(.*)</UploadId>").FindStringSubmatch(began)[1]
	parts := []string{strings.Repeat("a", blobs.ChunkSize), strings.Repeat("b", blobs.ChunkSize), "the end"}
	list := make([]string, len(parts))
	for _, i := range []int{1, 2, 0} {
		sent := r.s3(app, "PUT", fmt.Sprintf("/backup/a.bin?partNumber=%d&uploadId=%s", i+1, id), parts[i]).want(200)
		list[i] = fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", i+1, sent.header.Get("ETag"))
	}
	opened = nil
	r.s3(app, "POST", "/backup/a.bin?uploadId="+id, "<CompleteMultipartUpload>"+strings.Join(list, "")+"</CompleteMultipartUpload>").want(200)
	for i, part := range parts {
		sum := blobs.RefOf([]byte(part))
		ref := blobs.Manifest{Size: int64(len(part)), SHA256: sum, Chunks: []blobs.Ref{sum}}.Blob().Ref
		if read := slices.Contains(opened, ref); read != (i == 2) {
			t.Errorf("completing read part %d: %v", i+1, read)
		}
	}
	whole := []byte(strings.Join(parts, ""))
	if m, _ := r.log.View().FileAt(r.user("ana").ID, "backup/a.bin"); m.Content.Blob.SHA256 != sha256.Sum256(whole) {
		t.Errorf("the file is %+v", m.Content.Blob)
	}
	if got := r.s3(app, "GET", "/backup/a.bin", "").want(200); !bytes.Equal(got.body, whole) {
		t.Error("the file has other bytes than its parts")
	}
}

// A node that cannot ask the mesh may just not know of an upload or a part yet. Programs repeat
// their request after 503, but give the upload up after 404 and 400.
func TestOnlyANodeThatIsUpToDateMissesAnUpload(t *testing.T) {
	r := newRig(t)
	app := r.s3App("ana", true)
	began := string(r.s3(app, "POST", "/backup/a.txt?uploads", "").want(200).body)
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
		r.log.lead(false)
		r.s3(app, row.method, "/backup/a.txt?"+row.query, row.body).want(503)
		r.log.lead(true)
		r.s3(app, row.method, "/backup/a.txt?"+row.query, row.body).want(row.status)
	}
}
