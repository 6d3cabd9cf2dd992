package apitest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"malla/httpapi/api"
	s3api "malla/httpapi/s3"
)

// Request is a request of a test. A body that is no text, bytes or reader is sent as JSON.
type Request struct {
	Method, Path string
	As           string // user; "" nobody
	Header       []string
	Body         any
}

// Reply is a complete response.
type Reply struct {
	T      testing.TB
	What   string
	Status int
	Header http.Header
	Body   []byte
}

// Do sends a request, and checks it and its response against the OpenAPI document.
func (r *Rig) Do(q Request) *Reply {
	r.T.Helper()
	var body io.Reader
	switch b := q.Body.(type) {
	case nil:
	case string:
		body = strings.NewReader(b)
	case []byte:
		body = bytes.NewReader(b)
	case io.Reader:
		body = b
	default:
		text, err := json.Marshal(b)
		if err != nil {
			r.T.Fatal(err)
		}
		body = bytes.NewReader(text)
	}
	request, err := http.NewRequest(q.Method, r.URL+q.Path, body)
	if err != nil {
		r.T.Fatal(err)
	}
	if q.As != "" {
		request.Header.Set("Authorization", "Bearer "+r.Token(q.As))
	}
	for i := 0; i+1 < len(q.Header); i += 2 {
		if q.Header[i] == "Host" {
			request.Host = q.Header[i+1]
			continue
		}
		request.Header.Set(q.Header[i], q.Header[i+1])
	}
	client := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	res, err := client.Do(request)
	if err != nil {
		r.T.Fatal(err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		r.T.Fatalf("%s %s: %v", q.Method, q.Path, err)
	}
	p := &Reply{r.T, q.Method + " " + q.Path, res.StatusCode, res.Header, text}
	p.documented(request, q.Body)
	return p
}

// Get sends a GET request as ana.
func (r *Rig) Get(path string) *Reply {
	r.T.Helper()
	return r.Do(Request{Method: "GET", Path: path, As: "ana"})
}

// SendHeader writes a request by hand, with a header that announces a body, and returns
// the connection.
func (r *Rig) SendHeader(q Request, announced string) net.Conn {
	r.T.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(r.URL, "http://"))
	if err != nil {
		r.T.Fatal(err)
	}
	r.T.Cleanup(func() { conn.Close() })
	fmt.Fprintf(conn, "%s %s HTTP/1.1\r\nHost: x\r\n%s\r\n", q.Method, q.Path, announced)
	if q.As != "" {
		fmt.Fprintf(conn, "Authorization: Bearer %s\r\n", r.Token(q.As))
	}
	for i := 0; i < len(q.Header); i += 2 {
		fmt.Fprintf(conn, "%s: %s\r\n", q.Header[i], q.Header[i+1])
	}
	io.WriteString(conn, "\r\n")
	return conn
}

// Want fails unless the status is that, and a refusal is a whole problem.
func (p *Reply) Want(status int) *Reply {
	p.T.Helper()
	if p.Status != status {
		p.T.Fatalf("%s: status %d, want %d; body %s", p.What, p.Status, status, p.Body)
	}
	if status < 400 || strings.HasPrefix(p.What, "HEAD") {
		return p
	}
	if s3api.Serves(strings.FieldsFunc(p.What, func(r rune) bool { return r == ' ' || r == '?' })[1]) {
		if p.Header.Get("Content-Type") != "application/xml" || !strings.Contains(string(p.Body), "<Error><Code>") {
			p.T.Errorf("%s: not an error of S3: %s %s", p.What, p.Header.Get("Content-Type"), p.Body)
		}
		return p
	}
	var problem api.Problem
	p.Read(&problem)
	if p.Header.Get("Content-Type") != "application/problem+json" || problem.Status != status ||
		problem.Type == "" || problem.Title == "" || problem.Detail == "" || problem.Instance == "" {
		p.T.Errorf("%s: not a whole problem: %s %s", p.What, p.Header.Get("Content-Type"), p.Body)
	}
	return p
}

// Refused is want for a problem that names a field, or says some words.
func (p *Reply) Refused(status int, field string) *Reply {
	p.T.Helper()
	p.Want(status)
	if got := Read[api.Problem](p).Field; got != field {
		p.T.Errorf("%s: field %q, want %q: %s", p.What, got, field, p.Body)
	}
	return p
}

// Read decodes the JSON body into v.
func (p *Reply) Read(v any) {
	p.T.Helper()
	if err := json.Unmarshal(p.Body, v); err != nil {
		p.T.Fatalf("%s: %v in %s", p.What, err, p.Body)
	}
}

// Read returns the JSON body of a reply.
func Read[T any](p *Reply) T {
	p.T.Helper()
	var v T
	p.Read(&v)
	return v
}

// WantParts fails unless text contains all parts.
func WantParts(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, p := range parts {
		if !strings.Contains(text, p) {
			t.Errorf("no %s in %s", p, text)
		}
	}
}

// Step is a request that has to work.
func Step(method, path, as string, body any) func(*Rig) {
	return func(r *Rig) { r.T.Helper(); r.Do(Request{Method: method, Path: path, As: as, Body: body}).Want(200) }
}
