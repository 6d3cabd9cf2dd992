package httpapi

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/transfer"
)

// send writes a request by hand, with a header that announces a body, and returns
// the connection.
func (r *rig) send(q req, announced string) net.Conn {
	r.t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(r.url, "http://"))
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { conn.Close() })
	fmt.Fprintf(conn, "%s %s HTTP/1.1\r\nHost: x\r\n%s\r\n", q.method, q.path, announced)
	if q.as != "" {
		fmt.Fprintf(conn, "Authorization: Bearer %s\r\n", r.token(q.as))
	}
	for i := 0; i < len(q.header); i += 2 {
		fmt.Fprintf(conn, "%s: %s\r\n", q.header[i], q.header[i+1])
	}
	io.WriteString(conn, "\r\n")
	return conn
}

// TestBodyThatNeverComes announces a body to every address, and sends none.
func TestBodyThatNeverComes(t *testing.T) {
	const soon = transfer.ReadStall / 2 // the machine may be busy, but nobody gets the time of those who began to send
	r := newRig(t)
	all := []req{
		{method: "GET", path: "/"}, {method: "GET", path: "/none"}, {method: "PUT", path: "/media"}, {method: "POST", path: "/share/song.mp3"},
		{method: "OPTIONS", path: "/media", header: []string{"Origin", "http://x", "Access-Control-Request-Method", "GET"}},
		{method: "GET", path: "/media", header: []string{api.IndexHeader, "x"}},
		{method: "POST", path: "/upload", as: "ana", header: []string{"Content-Type", "multipart/form-data; boundary=x"}},
		{method: "POST", path: "/auth/login", header: []string{"Content-Type", "application/x-www-form-urlencoded"}},
	}
	for _, rt := range routes() {
		q := r.aRequest(rt)
		if q.as = "ana"; rt.path == "/files/:id" {
			q.header = append(q.header, "Content-Type", "application/offset+octet-stream", "Upload-Offset", "0")
		}
		all = append(all, q)
	}
	var wg sync.WaitGroup
	for _, q := range all {
		for _, announced := range []string{"Content-Length: 10", fmt.Sprint("Content-Length: ", 1<<40), "Transfer-Encoding: chunked", "Content-Length: 10\r\nExpect: 100-continue"} {
			conn := r.send(q, announced)
			wg.Go(func() {
				what := fmt.Sprintf("%s %s with %s", q.method, q.path, announced)
				conn.SetReadDeadline(time.Now().Add(soon))
				answers, asked := bufio.NewReader(conn), &http.Request{Method: q.method}
				res, err := http.ReadResponse(answers, asked)
				if err == nil && res.StatusCode == http.StatusContinue {
					res, err = http.ReadResponse(answers, asked)
				}
				if err != nil {
					t.Errorf("%s: %v", what, err)
					return
				}
				if q.path == "/events" {
					return // goes on
				}
				conn.SetReadDeadline(time.Now().Add(soon + transfer.LingerTime))
				if _, err := io.Copy(io.Discard, res.Body); err != nil {
					t.Errorf("%s: after %s: %v", what, res.Status, err)
				}
				if n, err := conn.Read(make([]byte, 1)); err != io.EOF {
					t.Errorf("%s: after %s it goes on: %d bytes, %v", what, res.Status, n, err)
				}
			})
		}
	}
	wg.Wait()
}

// TestBodyIsNotAwaitedForARefusal sends nothing, or goes on sending after it was refused.
func TestBodyIsNotAwaitedForARefusal(t *testing.T) {
	r := newRig(t, func(c *Config) { c.Room = func() uint64 { return 73e9 } })
	r.token("ana")
	answer := func(conn net.Conn) *http.Response {
		t.Helper()
		conn.SetReadDeadline(time.Now().Add(transfer.FirstByteTimeout))
		res, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatal(err)
		}
		return res
	}
	const large = "Content-Length: 1000000000"
	if res := answer(r.send(req{method: "POST", path: "/upload"}, large)); res.StatusCode != 401 {
		t.Errorf("without a token: %s", res.Status)
	}
	if res := answer(r.send(req{method: "POST", path: "/convert", as: "ana"}, large)); res.StatusCode != 413 {
		t.Errorf("with a very long JSON: %s", res.Status)
	}
	const tib = "1099511627776"
	if res := answer(r.send(req{method: "POST", path: "/upload", as: "ana", header: []string{"Content-Type", "multipart/form-data; boundary=x"}}, "Content-Length: "+tib)); res.StatusCode != 507 {
		t.Errorf("with a file that does not fit: %s", res.Status)
	}
	if p := read[api.Problem](r.tus("ana", "POST", "/files/", nil, "Upload-Length", tib, "Upload-Metadata", meta("a.mp4")).want(507)); !strings.Contains(p.Detail, "1.1 TB") || !strings.Contains(p.Detail, "73 GB") {
		t.Errorf("the refusal is %q", p.Detail)
	}
	at := r.tus("ana", "POST", "/files/", nil, "Upload-Defer-Length", "1", "Upload-Metadata", meta("a.mp4")).want(201).header.Get("Location")
	r.tus("ana", "PATCH", at, "sound", "Content-Type", api.OffsetType, "Upload-Offset", "0", "Upload-Length", tib).want(507)
	for _, announced := range []string{"Content-Length: 20000000", "Content-Length: 20000000\r\nExpect: 100-continue"} {
		conn := r.send(req{method: "POST", path: "/upload"}, announced)
		if n, err := io.Copy(conn, io.LimitReader(zeros{}, 20_000_000)); err != nil {
			t.Errorf("%q: who sends on is cut off after %d bytes: %v", announced, n, err)
		}
		if res := answer(conn); res.StatusCode != 401 || !res.Close {
			t.Errorf("%q: who sends on hears %s, and may use the connection again: %v", announced, res.Status, !res.Close)
		}
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

// TestBodyIsDrainedSoThatTheConnectionIsReused sends bodies that nobody asked for.
func TestBodyIsDrainedSoThatTheConnectionIsReused(t *testing.T) {
	r := newRig(t)
	r.put("ana", "song.mp3", "sound")
	conn := r.send(req{method: "GET", path: "/media", as: "ana"}, "Content-Length: 2")
	answers := bufio.NewReader(conn)
	for range 3 {
		io.WriteString(conn, "{}")
		res, err := http.ReadResponse(answers, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.Copy(io.Discard, res.Body); err != nil || res.StatusCode != 200 || res.Close {
			t.Fatalf("%s %v, %v", res.Status, res.Header, err)
		}
		fmt.Fprintf(conn, "POST /share/song.mp3 HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\nAuthorization: Bearer %s\r\n\r\n", r.token("ana"))
	}
}
