package clients_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// from is a client of another address of this machine.
func from(t *testing.T, ip string) *http.Client {
	transport := &http.Transport{DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(ip)}}).DialContext}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

// TestBehindNginx uses a node through nginx as docs/https.md sets it up.
func TestBehindNginx(t *testing.T) {
	t.Parallel()
	suite.Tool(t, "nginx")
	page, err := os.ReadFile("../../../docs/https.md")
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile("(?s)```nginx(\n.*?\n)```").FindSubmatch(page)
	if found == nil || !bytes.Contains(found[1], []byte("127.0.0.1:8000")) {
		t.Fatal("docs/https.md has no configuration of nginx")
	}
	location := string(found[1])
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.TrustedProxies = []string{"127.0.0.1"} }) // other addresses here are visitors'
	addr := nodetest.ReserveAddr(t)
	e2e.Nginx(t, addr, strings.Replace(location, "http://127.0.0.1:8000", m.Node(0).URL(), 1))
	m.Node(0).User("ana")
	bob := m.Node(0).User("bob")
	bob.Base = "http://" + addr

	list, err := http.Get("http://" + addr + "/rest/ping?" + strings.Repeat("songId=JBSWY3DPEHPK3PXPJBSWY3DPEH&", state.MaxPlaylist))
	if err != nil {
		t.Fatal(err)
	}
	if list.Body.Close(); list.StatusCode != http.StatusOK {
		t.Errorf("the longest playlist of a music app is answered with %s", list.Status)
	}

	// As a browser signs in on a page without TLS.
	login := func(ip, name, password string) *http.Response {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), "POST", "http://"+addr+"/auth/login", strings.NewReader(fmt.Sprintf(`{"username":%q,"password":%q}`, name, password)))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Origin", "http://"+addr)
		req.Header.Set("X-Forwarded-For", "203.0.113.99") // what a visitor writes there changes nothing
		res, err := from(t, ip).Do(req)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		return res
	}
	for i := range 6 {
		login("127.0.0.2", "ana", fmt.Sprint("wrong horse ", i))
	}
	if res := login("127.0.0.2", "ana", "wrong horse"); res.StatusCode != http.StatusTooManyRequests {
		t.Errorf("one visitor may guess on: %s", res.Status)
	}
	if res := login("127.0.0.3", "ana", "correct horse"); res.StatusCode != 200 || len(res.Cookies()) == 0 {
		t.Errorf("another visitor signs in: %s, cookies %v", res.Status, res.Cookies())
	}

	song := e2e.Wave(3<<20, 5)
	if _, err := bob.UploadFile(t.Context(), httpapi.File{Name: "song.wav", Body: bytes.NewReader(song), Size: int64(len(song)), Limited: func(int64) { t.Error("the proxy has a limit") }}); err != nil {
		t.Fatal(err)
	}
	if err := e2e.Download(bob, "song.wav", song); err != nil {
		t.Error(err)
	}
	part, err := bob.Open(t.Context(), "song.wav", 2_000_000)
	if err != nil {
		t.Fatal(err)
	}
	defer part.Body.Close()
	if got, err := io.ReadAll(part.Body); err != nil || !bytes.Equal(got, song[2_000_000:]) {
		t.Errorf("a range has %d bytes, %v", len(got), err)
	}
	link, err := bob.Share(t.Context(), "song.wav", 60)
	if err != nil || !strings.HasPrefix(link.URL, "http://"+addr+"/s/") {
		t.Errorf("the link is %q, %v, want link.URL with the prefix %q", link.URL, err, "http://"+addr+"/s/")
	}
	stranger := &httpapi.Client{Base: "http://" + addr}
	if _, err := stranger.Upload(t.Context(), "song.wav", bytes.NewReader(song), int64(len(song)), nil); !errors.As(err, new(*httpapi.Problem)) {
		t.Errorf("whose upload is refused hears %v", err)
	}
}
