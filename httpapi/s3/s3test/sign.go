// Package s3test signs S3 requests for tests and tools, so that they need not link the large AWS SDK.
// The tests in node/e2e/s3 use the SDK, and compare the two.
package s3test

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
)

// Sign signs a request, its headers and its body with Amazon's Signature Version 4.
func Sign(req *http.Request, body []byte, app api.App, now time.Time) {
	at, hash := now.UTC().Format("20060102T150405Z"), fmt.Sprintf("%x", sha256.Sum256(body))
	req.Header.Del("Authorization")
	req.Header.Set("X-Amz-Date", at)
	req.Header.Set("X-Amz-Content-Sha256", hash)
	headers := map[string]string{"host": req.URL.Host}
	for name, values := range req.Header {
		headers[strings.ToLower(name)] = strings.Join(strings.Fields(strings.Join(values, ",")), " ")
	}
	names := slices.Sorted(maps.Keys(headers))
	canonical := fmt.Appendf(nil, "%s\n%s\n%s\n", req.Method, req.URL.EscapedPath(), strings.ReplaceAll(req.URL.Query().Encode(), "+", "%20"))
	for _, name := range names {
		canonical = fmt.Appendf(canonical, "%s:%s\n", name, headers[name])
	}
	signed, scope := strings.Join(names, ";"), at[:8]+"/us-east-1/s3/aws4_request"
	canonical = fmt.Appendf(canonical, "\n%s\n%s", signed, hash)
	key := []byte("AWS4" + app.Password)
	for _, text := range append(strings.Split(scope, "/"), fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", at, scope, sha256.Sum256(canonical))) {
		sum := hmac.New(sha256.New, key)
		sum.Write([]byte(text))
		key = sum.Sum(nil)
	}
	req.Header.Set("Authorization", fmt.Sprintf("AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%x", app.ID, scope, signed, key))
}
