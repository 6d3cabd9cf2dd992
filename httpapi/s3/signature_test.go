package s3

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// The examples are those of Amazon's manual, with its key and secret.
const exampleSecret = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"

var exampleTime = time.Date(2013, 5, 24, 0, 0, 0, 0, time.UTC)

func example(method, address, signature string, headers ...string) *http.Request {
	r := httptest.NewRequest(method, address, nil)
	names := []string{"host"}
	for i := 0; i+1 < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
		names = append(names, strings.ToLower(headers[i]))
	}
	if signature != "" {
		r.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,SignedHeaders="+strings.Join(names, ";")+",Signature="+signature)
	}
	return r
}

func TestSignature(t *testing.T) {
	get := func() *http.Request {
		return example("GET", "http://examplebucket.s3.amazonaws.com/test.txt", "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41",
			"range", "bytes=0-9", "x-amz-content-sha256", emptyHash, "x-amz-date", "20130524T000000Z")
	}
	signed := "http://examplebucket.s3.amazonaws.com/test.txt?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20130524%2Fus-east-1%2Fs3%2Faws4_request" +
		"&X-Amz-Date=20130524T000000Z&X-Amz-Expires=86400&X-Amz-SignedHeaders=host&X-Amz-Signature=aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404"
	changed := func(from, to string) *http.Request {
		return httptest.NewRequest("GET", strings.Replace(signed, from, to, 1), nil)
	}
	header := func(name, value string) func(*http.Request) {
		return func(r *http.Request) { r.Header.Set(name, value) }
	}
	for _, row := range []struct {
		name   string
		r      *http.Request
		change func(*http.Request)
		at     time.Duration
		code   string // of the refusal; "wrong": another secret
	}{
		{name: "in the header", r: get()},
		{name: "below a prefix that was not signed", r: get(), change: func(r *http.Request) { r.URL.Path = "/s3" + r.URL.Path }},
		{name: "of another header", r: get(), change: func(r *http.Request) { r.Header.Set("Range", "bytes=0-8") }, code: "wrong"},
		{name: "of another method", r: get(), change: func(r *http.Request) { r.Method = "DELETE" }, code: "wrong"},
		{name: "with an argument more", r: get(), change: func(r *http.Request) { r.URL.RawQuery = "acl" }, code: "wrong"},
		{name: "with metadata that nobody signed", r: get(), change: func(r *http.Request) { r.Header.Set("X-Amz-Meta-A", "b") }, code: "AccessDenied"},
		{name: "too late", r: get(), at: 16 * time.Minute, code: "RequestTimeTooSkewed"},
		{name: "too early", r: get(), at: -16 * time.Minute, code: "RequestTimeTooSkewed"},
		{name: "in the address", r: httptest.NewRequest("GET", signed, nil), at: 23 * time.Hour},
		{name: "in an old address", r: httptest.NewRequest("GET", signed, nil), at: 25 * time.Hour, code: "AccessDenied"},
		{name: "in a changed address", r: httptest.NewRequest("GET", strings.Replace(signed, "86400", "90000", 1), nil), code: "wrong"},
		{name: "for ever", r: httptest.NewRequest("GET", strings.Replace(signed, "86400", "864000", 1), nil), code: "AuthorizationQueryParametersError"},
		{name: "a little late", r: get(), at: 15 * time.Minute},
		{name: "a little early", r: get(), at: -15 * time.Minute},
		{name: "in an address at its last second", r: changed("", ""), at: 24 * time.Hour},
		{name: "in an address a second later", r: changed("", ""), at: 24*time.Hour + time.Second, code: "AccessDenied"},
		{name: "in an address of the future", r: changed("", ""), at: -16 * time.Minute, code: "RequestTimeTooSkewed"},
		{name: "for a week", r: changed("86400", "604800"), code: "wrong"},
		{name: "for more than a week", r: changed("86400", "604801"), code: "AuthorizationQueryParametersError"},
		{name: "for no time", r: changed("86400", "0"), code: "AuthorizationQueryParametersError"},
		{name: "with arguments in another order", r: changed("X-Amz-Expires=86400&X-Amz-SignedHeaders=host",
			"X-Amz-SignedHeaders=host&X-Amz-Expires=86400")},
		{name: "with the key of another day", r: changed("%2F20130524", "%2F20130523"), code: "AuthorizationHeaderMalformed"},
		{name: "for another service", r: changed("%2Fs3", "%2Fsqs"), code: "AuthorizationHeaderMalformed"},
		{name: "with another kind of scope", r: changed("aws4_request", "other"), code: "AuthorizationHeaderMalformed"},
		{name: "with a short scope", r: changed("%2Faws4_request", ""), code: "AuthorizationHeaderMalformed"},
		{name: "without the host", r: changed("Headers=host", "Headers=range"), code: "AccessDenied"},
		{name: "with an unsigned source", r: get(), change: header("X-Amz-Copy-Source", "/a/b"), code: "AccessDenied"},
		{name: "with an unsigned directive", r: get(), change: header("X-Amz-Metadata-Directive", "REPLACE"), code: "AccessDenied"},
		{name: "with an unsigned second date", r: get(), change: header("Date", "Sat, 25 May 2013 00:00:00 GMT")},
		{name: "none", r: example("GET", "http://h/x", ""), code: "AccessDenied"},
		{name: "of version 2", r: example("GET", "http://h/x", ""), change: func(r *http.Request) { r.Header.Set("Authorization", "AWS key:signature") }, code: "InvalidRequest"},
		{name: "of no date", r: get(), change: func(r *http.Request) { r.Header.Del("X-Amz-Date") }, code: "AuthorizationHeaderMalformed"},
	} {
		if row.change != nil {
			row.change(row.r)
		}
		s, err := ReadSignature(row.r, strings.TrimPrefix(row.r.URL.Path, "/s3"), exampleTime.Add(row.at))
		refused := (*Refusal)(nil)
		switch {
		case errors.As(err, &refused):
			if refused.Code != row.code {
				t.Errorf("%s: %s, want %q", row.name, refused.Code, row.code)
			}
		case err != nil:
			t.Errorf("%s: %v", row.name, err)
		case row.code != "" && row.code != "wrong":
			t.Errorf("%s: got no refusal, want %s", row.name, row.code)
		case s.Verify(exampleSecret) != (row.code == ""):
			t.Errorf("%s: it passes %v", row.name, row.code != "")
		case s.Verify("another"):
			t.Errorf("%s: any secret will do", row.name)
		}
	}
}

// chunks is the example of a body in signed chunks, with its request.
func chunks(t testing.TB) (*Signature, string) {
	t.Helper()
	r := example("PUT", "http://s3.amazonaws.com/examplebucket/chunkObject.txt", "")
	for name, value := range map[string]string{
		"Content-Encoding": "aws-chunked", "X-Amz-Content-Sha256": signedChunks, "X-Amz-Date": "20130524T000000Z", "X-Amz-Decoded-Content-Length": "66560", "X-Amz-Storage-Class": "REDUCED_REDUNDANCY",
		"Authorization": "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request," +
			"SignedHeaders=content-encoding;content-length;host;x-amz-content-sha256;x-amz-date;x-amz-decoded-content-length;x-amz-storage-class," +
			"Signature=4f232c4386841ef735655705268965c44a0e4690baa4adea153f7db9fa80a0a9",
	} {
		r.Header.Set(name, value)
	}
	r.ContentLength = 66824
	s, err := ReadSignature(r, "", exampleTime)
	if err != nil || !s.Verify(exampleSecret) {
		t.Fatalf("the signature of the request does not pass: %v", err)
	}
	return s, "10000;chunk-signature=ad80c730a21e5b8d04586a2213dd63b9a0e99e0e2307b0ade35a65485a288648\r\n" + strings.Repeat("a", 65536) +
		"\r\n400;chunk-signature=0055627c9e194cb4542bae2aa5492e3c1575bbb81b612b7d234b86a503ef5497\r\n" + strings.Repeat("a", 1024) +
		"\r\n0;chunk-signature=b6c6ea8a5354eaf15b3cb7646744f4275b71ea724fed81ceb9323e279d449df9\r\n\r\n"
}

func TestSignedChunks(t *testing.T) {
	by, text := chunks(t)
	got, err := io.ReadAll(newChunked(strings.NewReader(text), by))
	if err != nil || string(got) != strings.Repeat("a", 66560) {
		t.Errorf("%d bytes, %v", len(got), err)
	}
	for name, changed := range map[string]string{
		"another byte":           strings.Replace(text, "aaa", "aab", 1),
		"without the last chunk": text[:strings.LastIndex(text, "0;chunk")],
		"without one chunk":      text[:strings.Index(text, "400;")] + text[strings.LastIndex(text, "0;chunk"):],
		"cut off":                text[:1000],
		"a negative length":      "-" + text,
		"without signatures":     "3\r\nabc\r\n0\r\n\r\n",
		"nothing":                "",
	} {
		if got, err := io.ReadAll(newChunked(strings.NewReader(changed), by)); err == nil {
			t.Errorf("%s: %d bytes are taken", name, len(got))
		}
	}
}

func TestTrailers(t *testing.T) {
	by, _ := chunks(t)
	signed := func(kind, last, text string) string { return by.next(kind, last, text) }
	one := signed(algorithm+"-PAYLOAD", by.Given, emptyHash+"\n"+hashOf("abc"))
	end := signed(algorithm+"-PAYLOAD", one, emptyHash+"\n"+emptyHash)
	trailer := "x-amz-checksum-crc32:NSRBwg=="
	last := signed(algorithm+"-TRAILER", end, hashOf(trailer+"\n"))
	text := "3;chunk-signature=" + one + "\r\nabc\r\n0;chunk-signature=" + end + "\r\n" + trailer + "\r\nx-amz-trailer-signature:" + last + "\r\n\r\n"
	behind := *by
	behind.payload = signedChunksTrailer
	c := newChunked(strings.NewReader(text), &behind)
	if got, err := io.ReadAll(c); err != nil || string(got) != "abc" || c.trailer.Get("X-Amz-Checksum-Crc32") != "NSRBwg==" {
		t.Errorf("%q, %v, %v", got, err, c.trailer)
	}
	for _, changed := range []string{strings.Replace(text, "NSRB", "NSRC", 1), strings.Replace(text, "x-amz-trailer-signature:"+last+"\r\n", "", 1)} {
		if _, err := io.ReadAll(newChunked(strings.NewReader(changed), &behind)); !errors.Is(err, ErrSignature) {
			t.Errorf("another trailer: %v, want %v", err, ErrSignature)
		}
	}
	plain := Signature{payload: unsignedChunksTrailer}
	c = newChunked(strings.NewReader("3\r\nabc\r\n2\r\nde\r\n0\r\n"+trailer+"\r\n\r\n"), &plain)
	if got, err := io.ReadAll(c); err != nil || string(got) != "abcde" || c.trailer.Get("X-Amz-Checksum-Crc32") != "NSRBwg==" {
		t.Errorf("without signatures: %q, %v, %v", got, err, c.trailer)
	}
}

func TestSums(t *testing.T) {
	for name, want := range map[string]string{"Crc32": "cbf43926", "Crc32c": "e3069283", "Crc64nvme": "ae8b14860a799888"} {
		sum := checksums[name]()
		io.WriteString(sum, "123456789")
		if got := hex.EncodeToString(sum.Sum(nil)); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}

func FuzzChunked(f *testing.F) {
	f.Add([]byte("3\r\nabc\r\n0\r\nx-amz-checksum-crc32:NSRBwg==\r\n\r\n"))
	f.Add([]byte("ffffffffffffffff\r\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		got, err := io.ReadAll(newChunked(bytes.NewReader(text), &Signature{payload: unsignedChunksTrailer}))
		if err == nil && len(got) >= len(text) {
			t.Errorf("%d bytes of %d are data", len(got), len(text))
		}
	})
}
