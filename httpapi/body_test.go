package httpapi_test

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

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/transfer"
	"malla/node/nodetest/suite"
)

// TestBodyThatNeverComes announces a body to every address, and sends none.
func TestBodyThatNeverComes(t *testing.T) {
	suite.Slow(t)
	const soon = transfer.ReadStall / 2 // the machine may be busy, but nobody gets the time of those who began to send
	r := apitest.New(t)
	all := []apitest.Request{
		{Method: "GET", Path: "/"}, {Method: "GET", Path: "/none"}, {Method: "PUT", Path: "/media"}, {Method: "POST", Path: "/share/song.mp3"},
		{Method: "OPTIONS", Path: "/media", Header: []string{"Origin", "http://x", "Access-Control-Request-Method", "GET"}},
		{Method: "GET", Path: "/media", Header: []string{api.IndexHeader, "x"}},
		{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", "multipart/form-data; boundary=x"}},
		{Method: "POST", Path: "/auth/login", Header: []string{"Content-Type", "application/x-www-form-urlencoded"}},
	}
	for _, rt := range routes(t) {
		q := aRequest(r, rt)
		if q.As = "ana"; rt.Path == "/files/:id" {
			q.Header = append(q.Header, "Content-Type", "application/offset+octet-stream", "Upload-Offset", "0")
		}
		all = append(all, q)
	}
	var wg sync.WaitGroup
	for _, q := range all {
		for _, announced := range []string{"Content-Length: 10", fmt.Sprint("Content-Length: ", 1<<40),
			"Transfer-Encoding: chunked", "Content-Length: 10\r\nExpect: 100-continue"} {
			conn := r.SendHeader(q, announced)
			wg.Go(func() {
				what := fmt.Sprintf("%s %s with %s", q.Method, q.Path, announced)
				conn.SetReadDeadline(time.Now().Add(soon))
				answers, asked := bufio.NewReader(conn), &http.Request{Method: q.Method}
				res, err := http.ReadResponse(answers, asked)
				if err == nil && res.StatusCode == http.StatusContinue {
					res, err = http.ReadResponse(answers, asked)
				}
				if err != nil {
					t.Errorf("%s: %v", what, err)
					return
				}
				if q.Path == "/events" {
					return // goes on
				}
				conn.SetReadDeadline(time.Now().Add(soon + transfer.LingerTime))
				if _, err := io.Copy(io.Discard, res.Body); err != nil {
					t.Errorf("%s: after %s: %v", what, res.Status, err)
				}
				if n, err := conn.Read(make([]byte, 1)); err != io.EOF {
					t.Errorf("%s: after %s it goes on: %d bytes, %v, want %v", what, res.Status, n, err, io.EOF)
				}
			})
		}
	}
	wg.Wait()
}

// TestBodyIsNotAwaitedForARefusal sends nothing, or goes on sending after it was refused.
func TestBodyIsNotAwaitedForARefusal(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.Room = func() uint64 { return 73e9 } })
	r.Token("ana")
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
	if res := answer(r.SendHeader(apitest.Request{Method: "POST", Path: "/upload"}, large)); res.StatusCode != 401 {
		t.Errorf("without a token: %s", res.Status)
	}
	if res := answer(r.SendHeader(apitest.Request{Method: "POST", Path: "/convert", As: "ana"}, large)); res.StatusCode != 413 {
		t.Errorf("with a very long JSON: %s", res.Status)
	}
	const tib = "1099511627776"
	if res := answer(r.SendHeader(apitest.Request{
		Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", "multipart/form-data; boundary=x"},
	}, "Content-Length: "+tib)); res.StatusCode != 507 {
		t.Errorf("with a file that does not fit: %s", res.Status)
	}
	if p := apitest.Read[api.Problem](r.Tus("ana", "POST", "/files/", nil, "Upload-Length", tib, "Upload-Metadata", apitest.UploadMetadata("a.mp4")).
		Want(507)); !strings.Contains(p.Detail, "1.1 TB") || !strings.Contains(p.Detail, "73 GB") {
		t.Errorf("the refusal is %q, want \"1.1 TB\" and \"73 GB\" in it", p.Detail)
	}
	at := r.Tus("ana", "POST", "/files/", nil, "Upload-Defer-Length", "1", "Upload-Metadata", apitest.UploadMetadata("a.mp4")).Want(201).Header.Get("Location")
	r.Tus("ana", "PATCH", at, "sound", "Content-Type", api.OffsetType, "Upload-Offset", "0", "Upload-Length", tib).Want(507)
	for _, announced := range []string{"Content-Length: 20000000", "Content-Length: 20000000\r\nExpect: 100-continue"} {
		conn := r.SendHeader(apitest.Request{Method: "POST", Path: "/upload"}, announced)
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
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	conn := r.SendHeader(apitest.Request{Method: "GET", Path: "/media", As: "ana"}, "Content-Length: 2")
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
		fmt.Fprintf(conn, "POST /share/song.mp3 HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\nAuthorization: Bearer %s\r\n\r\n", r.Token("ana"))
	}
}
