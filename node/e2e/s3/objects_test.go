package s3_test

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
	s3api "malla/httpapi/s3"
)

func codeOf(err error) string {
	var refused smithy.APIError
	if errors.As(err, &refused) {
		return refused.ErrorCode()
	}
	return fmt.Sprint(err)
}

func TestS3TakesAllChecksums(t *testing.T) {
	r, app := newRig(t)
	safe := httptest.NewTLSServer(r.API.Handler()) // there the library sends them behind the file
	t.Cleanup(safe.Close)
	for name, client := range map[string]*s3.Client{
		"plain": newClient(r.URL, app, http.DefaultClient), "tls": newClient(safe.URL, app, safe.Client()),
	} {
		for _, sum := range types.ChecksumAlgorithm("").Values() {
			if sum == types.ChecksumAlgorithmCrc64nvme || !regexp.MustCompile("^(CRC32|CRC32C|SHA1|SHA256)$").MatchString(string(sum)) {
				continue // the library does not make them
			}
			text := "text with " + name + " " + string(sum)
			key := name + "/" + string(sum) + ".txt"
			put, err := client.PutObject(t.Context(), &s3.PutObjectInput{
				Bucket: aws.String("backup"), Key: &key, Body: strings.NewReader(text), ChecksumAlgorithm: sum,
				Metadata: map[string]string{"color": "rojo"},
			})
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
	wrong := r.S3(app, "PUT", "/backup/wrong.txt", "text", "X-Amz-Checksum-Crc32", "AAAAAA==").Want(400)
	if r.S3(app, "GET", "/backup/wrong.txt", "").Want(404); !strings.Contains(string(wrong.Body), "BadDigest") {
		t.Errorf("a wrong checksum: %s, want \"BadDigest\" in it", wrong.Body)
	}
	r.S3(app, "PUT", "/backup/wrong.txt", "text", "Content-Md5", "AAAAAAAAAAAAAAAAAAAAAA==").Want(400)
	r.S3(app, "PUT", "/backup/wrong.txt", "text", "Content-Md5", "x").Want(400)
	other := r.SignedS3(app, apitest.Request{Method: "PUT", Path: "/s3/backup/wrong.txt", Body: "text"})
	other.Body = "test"
	r.Do(other).Want(400)
	r.S3(app, "GET", "/backup/wrong.txt", "").Want(404)
}

func TestS3Lists(t *testing.T) {
	r, app := newRig(t)
	client := newClient(r.URL, app, http.DefaultClient)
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
	r.Do(apitest.Request{Method: "POST", Path: "/folders/No%20bucket", As: "ana"}).Want(200)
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
			pages := s3.NewListObjectsV2Paginator(client, &s3.ListObjectsV2Input{
				Bucket: &row.bucket, Prefix: &row.prefix, Delimiter: &row.delimiter, StartAfter: &row.after, MaxKeys: &most,
				EncodingType: types.EncodingTypeUrl,
			})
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
				page, err := client.ListObjects(t.Context(), &s3.ListObjectsInput{
					Bucket: &row.bucket, Prefix: &row.prefix, Delimiter: &row.delimiter, Marker: &marker, MaxKeys: &most,
				})
				if err != nil {
					t.Fatal(err)
				}
				first = append(first, asOneList(t, page.Contents, page.CommonPrefixes)...)
				marker, more = aws.ToString(page.NextMarker), aws.ToBool(page.IsTruncated)
			}
			if got := strings.Join(second, "|"); got != row.want {
				t.Errorf("%+v, %d a page: %s, want %q", row, most, got, row.want)
			}
			if got := strings.Join(first, "|"); got != row.want {
				t.Errorf("%+v, %d a page by the first version: %s, want %q", row, most, got, row.want)
			}
		}
	}
	buckets, err := client.ListBuckets(t.Context(), &s3.ListBucketsInput{})
	if err != nil || len(buckets.Buckets) != 1 || *buckets.Buckets[0].Name != "backup" {
		t.Errorf("the buckets are %+v, %v, want 1 Buckets and *Buckets[0].Name \"backup\"", buckets, err)
	}

	// For programs that know no path before the buckets, the whole library is one.
	whole := s3.New(client.Options(), func(o *s3.Options) { o.BaseEndpoint = &r.URL })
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
	r, app := newRig(t)
	client := newClient(r.URL, app, http.DefaultClient)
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
			sent, err := client.UploadPart(context.Background(), &s3.UploadPartInput{
				Bucket: key.Bucket, Key: key.Key, UploadId: began.UploadId, PartNumber: &number,
				Body: strings.NewReader(fmt.Sprint("text ", i, "\n")),
			})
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
		t.Errorf("the parts are %+v, %v, want 4 Parts and *Parts[3].PartNumber 10 and *Parts[3].Size 7", listed, err)
	}
	if uploads, err := client.ListMultipartUploads(t.Context(), &s3.ListMultipartUploadsInput{Bucket: key.Bucket}); err != nil ||
		len(uploads.Uploads) != 1 || *uploads.Uploads[0].Key != "large.bin" {
		t.Errorf("the uploads are %+v, %v, want 1 Uploads and *Uploads[0].Key \"large.bin\"", uploads, err)
	}
	done := s3.CompleteMultipartUploadInput{
		Bucket: key.Bucket, Key: key.Key, UploadId: began.UploadId,
		MultipartUpload: &types.CompletedMultipartUpload{Parts: []types.CompletedPart{parts[1], parts[0]}},
	}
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
		if want := `-3"`; err != nil || !strings.HasSuffix(*made.ETag, want) {
			t.Fatalf("%+v, %v, want *ETag with the suffix %q", made, err, want)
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
	copied, err := client.UploadPartCopy(t.Context(), &s3.UploadPartCopyInput{
		Bucket: key.Bucket, Key: key.Key, UploadId: again.UploadId, PartNumber: aws.Int32(1),
		CopySource: aws.String("backup/large.bin"), CopySourceRange: aws.String("bytes=0-4"),
	})
	if want := fmt.Sprintf(`"%x"`, md5.Sum([]byte("text "))); err != nil || *copied.CopyPartResult.ETag != want { //nolint:gosec // as above
		t.Errorf("a part of another file: %+v, %v, want *CopyPartResult.ETag %q", copied, err, want)
	}
	end := s3.AbortMultipartUploadInput{Bucket: key.Bucket, Key: key.Key, UploadId: again.UploadId}
	if _, err := client.AbortMultipartUpload(t.Context(), &end); err != nil {
		t.Error(err)
	}
	if _, err := client.AbortMultipartUpload(t.Context(), &end); codeOf(err) != "NoSuchUpload" {
		t.Errorf("given up twice: %v", err)
	}
	if used := r.Log.View().UsedBy(r.User("ana").ID, r.Clock.Now()); used.Bytes != 21 || used.Uploads != 0 {
		t.Errorf("ana has %+v, want Bytes 21 and Uploads 0", used)
	}
}

func TestS3CopiesAndDeletes(t *testing.T) {
	r, app := newRig(t)
	client := newClient(r.URL, app, http.DefaultClient)
	r.S3(app, "PUT", "/backup/a/b/one.txt", "text one", "X-Amz-Meta-Mtime", "1.5").Want(200)
	r.S3(app, "PUT", "/backup/a/b/one.txt", "text two", "If-None-Match", "*").Want(412)
	tag := r.S3(app, "HEAD", "/backup/a/b/one.txt", "").Want(200).Header.Get("ETag")
	r.S3(app, "PUT", "/backup/a/b/one.txt", "text two", "If-Match", `"x"`).Want(412)
	r.S3(app, "GET", "/backup/a/b/one.txt", "", "If-None-Match", tag).Want(304)
	r.S3(app, "GET", "/backup/a/b/one.txt", "", "If-Match", `"x"`).Want(412)
	r.S3(app, "GET", "/backup/a/b/one.txt", "", "Range", "bytes=100-").Want(416)
	r.S3(app, "DELETE", "/backup/a/b/one.txt", "", "If-Match", `"x"`).Want(412)
	r.S3(app, "PUT", "/backup/empty", "").Want(200)
	r.S3(app, "GET", "/backup/empty", "", "Range", "bytes=-1").Want(200)
	r.S3(app, "DELETE", "/backup/empty", "").Want(204)
	if part, want := r.S3(app, "GET", "/backup/a/b/one.txt", "", "Range", "bytes=5-6").Want(206), "on"; string(part.Body) != want {
		t.Errorf("a part reads %q, want %q", part.Body, want)
	}
	copyOf := s3.CopyObjectInput{Bucket: aws.String("backup"), Key: aws.String("two.txt"), CopySource: aws.String("/backup/a/b/one.txt")}
	if made, err := client.CopyObject(t.Context(), &copyOf); err != nil || *made.CopyObjectResult.ETag != tag {
		t.Errorf("the copy is %+v, %v, want *CopyObjectResult.ETag %q", made, err, tag)
	}
	copyOf.CopySource = aws.String("/backup/two.txt")
	if _, err := client.CopyObject(t.Context(), &copyOf); codeOf(err) != "InvalidRequest" {
		t.Errorf("a copy that changes nothing: %v", err)
	}
	copyOf.MetadataDirective, copyOf.Metadata = types.MetadataDirectiveReplace, map[string]string{"mtime": "2.5"}
	if _, err := client.CopyObject(t.Context(), &copyOf); err != nil {
		t.Error(err)
	}
	if two := r.S3(app, "HEAD", "/backup/two.txt", "").Want(200); two.Header.Get("X-Amz-Meta-Mtime") != "2.5" || two.Header.Get("ETag") != tag {
		t.Errorf("the copy has %v", two.Header)
	}

	// What another program writes over it is another file.
	key := r.AppKey("ana", true)
	r.DAV(key, "PUT", "backup/two.txt", "text three").Want(204)
	if two := r.S3(app, "HEAD", "/backup/two.txt", "").Want(200); two.Header.Get("X-Amz-Meta-Mtime") != "" ||
		!strings.HasSuffix(two.Header.Get("ETag"), `-1"`) {
		t.Errorf("what was written over it has %v", two.Header)
	}
	if list := r.DAV(key, "PROPFIND", "backup/a/b/one.txt", "", "Depth", "0").Want(207); strings.Contains(string(list.Body), "mtime") {
		t.Errorf("WebDAV shows %s", list.Body)
	}

	r.S3(app, "PUT", "/backup/two.txt/three.txt", "text").Want(409)
	r.S3(app, "PUT", "/backup/a", "text").Want(409)
	r.S3(app, "PUT", "/backup/a//b", "text").Want(400)
	r.S3(app, "PUT", "/backup/x.txt", "text", "X-Amz-Meta-Long", strings.Repeat("x", 2100)).Want(400)
	r.S3(app, "DELETE", "/backup", "").Want(409)
	deleted, err := client.DeleteObjects(t.Context(), &s3.DeleteObjectsInput{
		Bucket: aws.String("backup"),
		Delete: &types.Delete{Objects: []types.ObjectIdentifier{{Key: aws.String("two.txt")}, {Key: aws.String("none")}, {Key: aws.String("a/b/one.txt")}}},
	})
	if err != nil || len(deleted.Deleted) != 3 {
		t.Errorf("deleted are %+v, %v, want 3 Deleted", deleted, err)
	}
	r.S3(app, "DELETE", "/backup", "").Want(204)
	r.S3(app, "HEAD", "/backup", "").Want(404)
	if trash := apitest.Read[api.TrashList](r.Do(apitest.Request{Method: "GET", Path: "/trash", As: "ana"}).Want(200)); trash.Total != 3 {
		t.Errorf("the trash has %+v, want Total 3", trash)
	}
	r.S3(app, "PUT", "/x", "").Want(400)
	r.S3(app, "POST", "/", "").Want(405)
	r.S3(app, "PUT", "/photos", "").Want(200)
	r.S3(app, "PUT", "/photos", "").Want(200)
	r.S3(app, "PUT", "/photos", "text that belongs into a bucket").Want(400)
	r.S3(app, "GET", "/photos?versions", "").Want(501)
}

func TestS3AddressesOpenOneFile(t *testing.T) {
	r, app := newRig(t)
	r.S3(app, "PUT", "/backup/page.html", "text <script>", "Content-Type", "text/html", "Content-Encoding", "gzip").Want(200)
	signer := s3.NewPresignClient(newClient(r.URL, app, http.DefaultClient))
	signed, err := signer.PresignGetObject(t.Context(), &s3.GetObjectInput{
		Bucket: aws.String("backup"), Key: aws.String("page.html"), ResponseCacheControl: aws.String("max-age=60"),
		ResponseContentType: aws.String("text/plain"),
	})
	if err != nil {
		t.Fatal(err)
	}
	path := strings.TrimPrefix(signed.URL, r.URL)
	got := r.Do(apitest.Request{Method: "GET", Path: path, Header: []string{"Accept-Encoding", "gzip"}}).Want(200)
	if h := got.Header; string(got.Body) != "text <script>" || h.Get("Content-Type") != "text/plain" ||
		h.Get("Cache-Control") != "max-age=60" || h.Get("Content-Encoding") != "gzip" || h.Get("Content-Length") != "13" {
		t.Errorf("it reads %q with %v", got.Body, h)
	}
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(path, "page.html", "other.html", 1)}).Want(403)
	if plain := r.S3(app, "GET", "/backup/page.html", "", "Accept-Encoding", "gzip").Want(200); strings.Contains(plain.Header.Get("Content-Type"), "html") {
		t.Errorf("a page of somebody's is shown: %v", plain.Header)
	}
	r.Clock.Advance(time.Hour)
	r.Do(apitest.Request{Method: "GET", Path: path}).Want(403)
}
