package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// nginx puts a real one in front of a node, at that address and with that block
// of its configuration, and such as stand beside servers.
func nginx(t *testing.T, addr, location string, beside ...string) {
	t.Helper()
	dir := t.TempDir()
	user := ""
	if os.Geteuid() == 0 {
		user = "user root;" // else its workers could not write to the folder
	}
	config := fmt.Sprintf(`%s daemon off; pid %s/pid; error_log %[2]s/log;
events { }
http {
	access_log off; client_body_temp_path %[2]s/body; proxy_temp_path %[2]s/proxy; fastcgi_temp_path %[2]s/fastcgi; uwsgi_temp_path %[2]s/uwsgi; scgi_temp_path %[2]s/scgi;
	server { listen %s; %s }
	%s
}`, user, dir, addr, location, strings.Join(beside, "\n"))
	path := filepath.Join(dir, "conf")
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(nginxProgram(t), "-p", dir, "-c", path, "-e", filepath.Join(dir, "log"))
	var said bytes.Buffer
	cmd.Stderr = &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Signal(os.Interrupt)
		cmd.Wait()
		if log, _ := os.ReadFile(filepath.Join(dir, "log")); t.Failed() {
			t.Logf("nginx said: %s%s", said.String(), log)
		}
	})
	listens(t, "nginx", addr)
}

// listens waits until a proxy takes connections.
func listens(t *testing.T, proxy, addr string) {
	t.Helper()
	nodetest.Eventually(t, proxy+" listens", func() error {
		conn, err := net.Dial("tcp", addr)
		if err == nil {
			conn.Close()
		}
		return err
	})
}

// nginxProgram is where it is; without one the test is skipped.
func nginxProgram(t *testing.T) string {
	t.Helper()
	for _, name := range []string{"nginx", "/usr/sbin/nginx"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Skip("there is no nginx here")
	return ""
}

// from is a client of another address of this machine.
func from(t *testing.T, ip string) *http.Client {
	transport := &http.Transport{DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(ip)}}).DialContext}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

// TestBehindNginx uses a node through nginx as docs/https.md sets it up.
func TestBehindNginx(t *testing.T) {
	t.Parallel()
	nginxProgram(t)
	page, err := os.ReadFile("../docs/https.md")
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
	nginx(t, addr, strings.Replace(location, "http://127.0.0.1:8000", m.Node(0).URL(), 1))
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

	song := wavOf(3<<20, 5)
	if _, err := bob.UploadFile(t.Context(), httpapi.File{Name: "song.wav", Body: bytes.NewReader(song), Size: int64(len(song)), Limited: func(int64) { t.Error("the proxy has a limit") }}); err != nil {
		t.Fatal(err)
	}
	if err := download(bob, "song.wav", song); err != nil {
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

// TestProxyWithASimpleSetupInABrowser has a proxy in front that was told nothing but where
// the node is: it changes the host, and takes 1 MB of a request.
func TestProxyWithASimpleSetupInABrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	needsChromium(t)
	nginxProgram(t)
	addr := nodetest.ReserveAddr(t)
	_, port, _ := net.SplitHostPort(addr)
	public := "http://media.test:" + port // a browser tells less of its pages than on localhost
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.PublicURL = public })
	nginx(t, addr, "location / { proxy_pass "+m.Node(0).URL()+"; }")
	page := browser(t, chromedp.Flag("host-resolver-rules", "MAP media.test 127.0.0.1"))
	signUp(t, page, public)
	data := sound(60) // 5.8 MB
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, "long.wav", data)}),
		visible(row("long.wav", "done")), visible(in("long.wav", "more")))
	do(t, page, "ask why it took longer", click(`#toasts [data-action="toast"]`), visible("#sheet"))
	if said, want := eval[string](t, page, `document.querySelector('#sheet').innerText`), "client_max_body_size"; !strings.Contains(said, want) {
		t.Errorf("the page says %q, want %q in it", said, want)
	}
	do(t, page, "close that", chromedp.KeyEvent(kb.Escape), hidden("#sheet"))
	do(t, page, "share", click(in("long.wav", "more")), click(of("share")), click("#share-create"), visible("#share-link"))
	if link := eval[string](t, page, `document.querySelector('#share-link').value`); !strings.HasPrefix(link, public+"/w/") {
		t.Errorf("the link is %s, want the prefix %q", link, public+"/w/")
	}
	noComplaints(t, page)

	ana := m.Node(0).User("ana")
	ana.Base = "http://" + addr
	if err := download(ana, "long.wav", data); err != nil {
		t.Error(err)
	}
	refused := int64(0)
	again := wavOf(3<<20, 6)
	if _, err := ana.UploadFile(t.Context(), httpapi.File{Name: "again.wav", Body: bytes.NewReader(again), Size: int64(len(again)), Limited: func(size int64) { refused = size }}); err != nil || refused != int64(len(again)) {
		t.Errorf("the client was refused %d bytes, %v, want refused %v", refused, err, int64(len(again)))
	}
	if _, err := ana.Upload(t.Context(), "third.wav", bytes.NewReader(data), int64(len(data)), nil); err == nil || !strings.Contains(err.Error(), "client_max_body_size") {
		t.Errorf("whoever sends a file in one go hears %v, want an error and \"client_max_body_size\" in it", err)
	}
}
