package s3

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	algorithm        = "AWS4-HMAC-SHA256"
	stampFormat      = "20060102T150405Z"
	maxSkew          = 15 * time.Minute   // between the client's clock and the node's
	maxPresignExpiry = 7 * 24 * time.Hour // maximum lifetime of a presigned URL
	unsigned         = "UNSIGNED-PAYLOAD"
)

// emptyHash is the SHA-256 of the empty string.
var emptyHash = hashOf("")

// A Signature is the AWS Signature Version 4 of a request.
type Signature struct {
	Key     string // access key ID
	payload string // hash of the body, or a constant that says how it is encoded

	Given string // in hex

	stamp, scope string
	canonical    []string // the canonical request, for each path that the client may have signed
	signingKey   []byte   // signing key, derived from the secret
}

// ReadSignature parses the signature in the Authorization header or the query of a request. Some
// clients and proxies sign the path without its prefix: short is that path, or empty if it would
// name another resource.
func ReadSignature(r *http.Request, short string, now time.Time) (*Signature, error) {
	q := r.URL.Query()
	text := r.Header.Get("Authorization")
	s := &Signature{}
	var credential, headers string
	switch {
	case strings.HasPrefix(text, algorithm):
		parts := map[string]string{}
		for part := range strings.SplitSeq(strings.TrimPrefix(text, algorithm), ",") {
			name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
			parts[name] = value
		}
		credential, headers, s.Given = parts["Credential"], parts["SignedHeaders"], parts["Signature"]
		s.stamp = r.Header.Get("X-Amz-Date")
		if at, err := http.ParseTime(r.Header.Get("Date")); s.stamp == "" && err == nil {
			s.stamp = at.UTC().Format(stampFormat)
		}
		s.payload = cmp.Or(r.Header.Get("X-Amz-Content-Sha256"), emptyHash)
	case q.Has("X-Amz-Signature"):
		credential, headers, s.Given = q.Get("X-Amz-Credential"), q.Get("X-Amz-SignedHeaders"), q.Get("X-Amz-Signature")
		s.stamp = q.Get("X-Amz-Date")
		s.payload = cmp.Or(q.Get("X-Amz-Content-Sha256"), unsigned)
		if slices.Contains(strings.Split(headers, ";"), "x-amz-content-sha256") {
			s.payload = r.Header.Get("X-Amz-Content-Sha256")
		}
	case text != "" || q.Has("Signature"):
		return nil, newError(http.StatusBadRequest, "InvalidRequest", "only Signature Version 4 is supported (%s)", algorithm)
	default:
		return nil, newError(http.StatusForbidden, "AccessDenied", "sign the request with an access key and its secret, which you can create under Settings")
	}
	at, err := time.Parse(stampFormat, s.stamp)
	var scope string
	s.Key, scope, _ = strings.Cut(credential, "/")
	s.scope = scope
	if parts := strings.Split(scope, "/"); err != nil || len(parts) != 4 || parts[0] != s.stamp[:8] || parts[2] != "s3" || parts[3] != "aws4_request" {
		return nil, newError(http.StatusBadRequest, "AuthorizationHeaderMalformed", "the date or the scope of the signature cannot be read")
	}
	if at.Sub(now) > maxSkew || now.Sub(at) > maxSkew && !q.Has("X-Amz-Signature") {
		return nil, newError(http.StatusForbidden, "RequestTimeTooSkewed",
			"your clock differs from the server's by more than %s: the server time is %s", maxSkew, now.UTC().Format(time.RFC3339))
	}
	if q.Has("X-Amz-Signature") {
		seconds, err := strconv.ParseInt(q.Get("X-Amz-Expires"), 10, 64)
		if err != nil || seconds < 1 || seconds > int64(maxPresignExpiry/time.Second) {
			return nil, newError(http.StatusBadRequest, "AuthorizationQueryParametersError",
				"X-Amz-Expires must be from 1 to %d seconds", int64(maxPresignExpiry/time.Second))
		}
		if now.After(at.Add(time.Duration(seconds) * time.Second)) {
			return nil, newError(http.StatusForbidden, "AccessDenied", "this address has expired")
		}
	}
	return s, s.canonicalize(r, headers, short)
}

// mustBeSigned reports whether a header changes what a request does, and so must be signed.
func mustBeSigned(name string) bool {
	return strings.HasPrefix(name, "X-Amz-Copy-") || strings.HasPrefix(name, metaPrefix) || name == "X-Amz-Metadata-Directive"
}

// canonicalize builds the canonical requests.
func (s *Signature) canonicalize(r *http.Request, headers, short string) error {
	names := strings.Split(headers, ";")
	var lines strings.Builder
	for _, name := range names {
		lines.WriteString(name + ":" + canonicalHeader(r, name) + "\n")
	}
	for name := range r.Header {
		if mustBeSigned(name) && !slices.Contains(names, strings.ToLower(name)) {
			return newError(http.StatusForbidden, "AccessDenied", "the header %s is not signed", name)
		}
	}
	if !slices.Contains(names, "host") {
		return newError(http.StatusForbidden, "AccessDenied", "the Host header is not signed")
	}
	rest := "\n" + canonicalQuery(r.URL.RawQuery) + "\n" + lines.String() + "\n" + headers + "\n" + s.payload
	paths := []string{r.URL.Path}
	if short != "" {
		paths = append(paths, short)
	}
	for _, path := range paths {
		s.canonical = append(s.canonical, r.Method+"\n"+escape(path, true)+rest)
	}
	return nil
}

// canonicalHeader returns the canonical value of a header, including those that net/http removes from
// r.Header.
func canonicalHeader(r *http.Request, name string) string {
	switch name {
	case "host":
		return r.Host
	case "content-length":
		return strconv.FormatInt(max(0, r.ContentLength), 10)
	case "transfer-encoding":
		return strings.Join(r.TransferEncoding, ",")
	}
	values := slices.Clone(r.Header.Values(name))
	if name == "expect" && len(values) == 0 {
		return "100-continue"
	}
	for i, value := range values {
		values[i] = strings.Join(strings.Fields(value), " ")
	}
	return strings.Join(values, ",")
}

// canonicalQuery returns the canonical query string: sorted by name, without the signature.
func canonicalQuery(raw string) string {
	var all []string
	for part := range strings.SplitSeq(raw, "&") {
		name, value, _ := strings.Cut(part, "=")
		if part == "" || name == "X-Amz-Signature" {
			continue
		}
		if plain, err := url.QueryUnescape(name); err == nil {
			name = plain
		}
		if plain, err := url.QueryUnescape(value); err == nil {
			value = plain
		}
		all = append(all, escape(name, false)+"="+escape(value, false))
	}
	// Compare names and values separately, because "=" sorts after some characters that a longer
	// name may continue with.
	slices.SortFunc(all, func(a, b string) int {
		nameA, valueA, _ := strings.Cut(a, "=")
		nameB, valueB, _ := strings.Cut(b, "=")
		return cmp.Or(strings.Compare(nameA, nameB), strings.Compare(valueA, valueB))
	})
	return strings.Join(all, "&")
}

// escape percent-encodes all bytes except unreserved characters and, in a path, slashes.
func escape(text string, path bool) string {
	var out strings.Builder
	for _, b := range []byte(text) {
		switch {
		case b >= 'a' && b <= 'z', b >= 'A' && b <= 'Z', b >= '0' && b <= '9', strings.IndexByte("-._~", b) >= 0, path && b == '/':
			out.WriteByte(b)
		default:
			fmt.Fprintf(&out, "%%%02X", b)
		}
	}
	return out.String()
}

// Verify reports whether the signature was made with secret.
func (s *Signature) Verify(secret string) bool {
	signing := []byte("AWS4" + secret)
	for part := range strings.SplitSeq(s.scope, "/") {
		signing = sign(signing, part)
	}
	for _, text := range s.canonical {
		if hmac.Equal([]byte(s.Given), []byte(hex.EncodeToString(sign(signing, algorithm+"\n"+s.stamp+"\n"+s.scope+"\n"+hashOf(text))))) {
			s.signingKey = signing
			return true
		}
	}
	return false
}

// next returns the signature of a chunk or trailer, chained to the signature before it.
func (s *Signature) next(kind, before, text string) string {
	return hex.EncodeToString(sign(s.signingKey, kind+"\n"+s.stamp+"\n"+s.scope+"\n"+before+"\n"+text))
}

func sign(key []byte, text string) []byte {
	sum := hmac.New(sha256.New, key)
	sum.Write([]byte(text))
	return sum.Sum(nil)
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}
