package sender

import (
	"context"
	"crypto/md5"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"malla/blobs"
	"malla/httpapi/s3/s3test"
)

// A Protocol addresses files by their paths.
type Protocol struct {
	Name string
	Root string // URL path of the library
	Sign func(s Sender, req *http.Request, body []byte)
}

// The protocols of file managers and backup programs.
var (
	WebDAV = Protocol{"WebDAV", "/dav/", func(s Sender, req *http.Request, _ []byte) { req.SetBasicAuth(s.User, s.App.Password) }}
	S3     = Protocol{"S3", "/library/", func(s Sender, req *http.Request, body []byte) { s3test.Sign(req, body, s.App, time.Now()) }}
)

// target escapes a file's path as S3 signatures require.
func (p Protocol) target(f File) string {
	return p.Root + strings.NewReplacer("+", "%20", "%2F", "/").Replace(url.QueryEscape(f.Path()))
}

func (p Protocol) send(s Sender, ctx context.Context, f File) (Outcome, error) {
	s.beforeLast()
	_, _, err := s.do(ctx, request{method: http.MethodPut, target: p.target(f), body: f.Data, sign: p.Sign})
	return plain(err)
}

// sync sends nothing if a file of the same size is there, like "rclone move --size-only".
func (p Protocol) sync(s Sender, ctx context.Context, f File) (Outcome, error) {
	r := request{method: http.MethodHead, target: p.target(f), header: http.Header{"User-Agent": {"rclone/v1.68.0"}}, sign: p.Sign}
	if res, _, err := s.do(ctx, r); err == nil && res.ContentLength == int64(len(f.Data)) {
		return Stored, nil
	}
	s.beforeLast()
	r.method, r.body = http.MethodPut, f.Data
	_, _, err := s.do(ctx, r)
	return plain(err)
}

// Multipart sends a file by S3, one chunk in each part. The file's size decides which part is first.
func (s Sender) Multipart(ctx context.Context, f File) (Outcome, error) {
	var answer struct {
		UploadID string `xml:"UploadId"`
		ETag     string
	}
	ask := func(method, query string, body []byte) error {
		_, said, err := s.do(ctx, request{method: method, target: S3.target(f) + "?" + query, body: body, sign: S3.Sign})
		if err != nil || method == http.MethodPut {
			return err
		}
		return xml.Unmarshal(said, &answer)
	}
	if err := ask(http.MethodPost, "uploads=", nil); err != nil {
		return Failed, err
	}
	parts := slices.Collect(slices.Chunk(f.Data, blobs.ChunkSize))
	for n := range parts {
		i := (n + len(f.Data)/4) % len(parts)
		if err := ask(http.MethodPut, fmt.Sprintf("partNumber=%d&uploadId=%s", i+1, answer.UploadID), parts[i]); err != nil {
			return Failed, err
		}
	}
	list := []byte("<CompleteMultipartUpload>")
	for i, part := range parts {
		list = fmt.Appendf(list, "<Part><PartNumber>%d</PartNumber><ETag>%x</ETag></Part>", i+1, md5.Sum(part))
	}
	s.beforeLast()
	err := ask(http.MethodPost, "uploadId="+answer.UploadID, append(list, "</CompleteMultipartUpload>"...))
	if err == nil && answer.ETag == "" { // a late error has the status 200
		err = errors.New("the parts were not joined")
	}
	return plain(err)
}
