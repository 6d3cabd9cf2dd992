package clients_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// turns sends each request to the next node, as a proxy does that knows nothing of them, and
// passes by those that do not answer.
func turns(t *testing.T, nodes []string, seen func(*http.Request)) string {
	var n atomic.Int64
	server := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite:  func(r *httputil.ProxyRequest) { seen(r.In) },
		ErrorLog: log.New(io.Discard, "", 0), // the program tells what it means
		Transport: e2e.RoundTrip(func(r *http.Request) (*http.Response, error) {
			if r.Body != nil && r.Body != http.NoBody {
				r.Body = io.NopCloser(r.Body) // who does not answer must not close it
			}
			for range nodes {
				u, err := url.Parse(nodes[int(n.Add(1))%len(nodes)])
				if err != nil {
					return nil, err
				}
				r.URL.Scheme, r.URL.Host = u.Scheme, u.Host
				res, err := http.DefaultTransport.RoundTrip(r)
				if err == nil || !strings.Contains(err.Error(), "refused") {
					return res, err
				}
			}
			return nil, errors.New("no node answers")
		}),
	})
	t.Cleanup(server.Close)
	return server.URL
}

// run runs a program of this machine, in a home of its own.
func run(t *testing.T, home, input, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Env, cmd.Stdin = append(os.Environ(), "HOME="+home, "RCLONE_CONFIG="+filepath.Join(home, "rclone.conf")), strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}

// Programs write a folder of anything while a node dies, each request to another node, and
// read it back as it was.
func TestWebDAVRoundTripSurvivesTheDeathOfANode(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"rclone", "cadaver"} {
		suite.Tool(t, program)
	}
	m := nodetest.New(t, 3)
	ana := m.Node(0).User("ana")
	var made httpapi.App
	nodetest.Eventually(t, "an app gets a password", func() (err error) {
		made, err = ana.AddApp(t.Context(), httpapi.NewApp{Name: "backup", Files: true})
		return err
	})
	var writes atomic.Int64
	dying := make(chan struct{})
	server := turns(t, []string{m.Node(0).URL(), m.Node(1).URL(), m.Node(2).URL()}, func(r *http.Request) {
		if r.Method == http.MethodPut && writes.Add(1) == 12 {
			close(dying)
		}
	})

	home, here := t.TempDir(), filepath.Join(t.TempDir(), "here")
	large := make([]byte, 20<<20)
	rand.Read(large)
	e2e.WriteOld(t, filepath.Join(here, "Música", "Niños", "1.wav"), e2e.Sound(3))
	e2e.WriteOld(t, filepath.Join(here, "Música", "Niños", "cover & more.txt"), []byte("not a picture"))
	e2e.WriteOld(t, filepath.Join(here, "large"), large)
	e2e.WriteOld(t, filepath.Join(here, "fake.mp3"), []byte("no sound"))
	e2e.WriteOld(t, filepath.Join(here, "empty"), nil)
	for i := range 30 {
		e2e.WriteOld(t, filepath.Join(here, "notes", string(rune('a'+i%26))+strings.Repeat("x", i)+".txt"), bytes.Repeat([]byte{byte(i)}, i+1))
	}
	remote := []string{"--webdav-url", server + "/dav", "--webdav-vendor", "owncloud", "--webdav-user", "ana", "--webdav-pass", strings.TrimSpace(run(t, home, "", "rclone", "obscure", made.Password))}
	rclone := func(args ...string) { run(t, home, "", "rclone", append(args, remote...)...) }

	done := make(chan struct{})
	go func() {
		defer close(done)
		<-dying
		m.Node(2).Kill()
	}()
	rclone("sync", here, ":webdav:Backup", "--retries", "10")
	<-done
	rclone("check", here, ":webdav:Backup", "--download")
	back := filepath.Join(t.TempDir(), "back")
	rclone("sync", ":webdav:Backup", back)
	run(t, home, "", "diff", "-r", here, back)
	if again := run(t, home, "", "rclone", append([]string{"sync", here, ":webdav:Backup", "-v"}, remote...)...); strings.Contains(again, "Copied (") {
		t.Errorf("what was there is sent again: %s", again)
	}
	song, err := ana.Info(t.Context(), "1.wav")
	if err != nil || song.Duration != 3 {
		t.Errorf("the song is %+v, %v, want Duration 3", song, err)
	}

	// Another program, which locks what it writes.
	if err := os.WriteFile(filepath.Join(home, ".netrc"), []byte("machine 127.0.0.1 login ana password "+made.Password+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	got := filepath.Join(home, "got")
	said := run(t, home, strings.Join([]string{
		"cd Backup", "mkcol New", "put " + filepath.Join(here, "fake.mp3") + " New/a.txt", "lock New/a.txt", "put " + filepath.Join(here, "large") + " New/a.txt", "unlock New/a.txt",
		"copy New/a.txt New/b.txt", "move New Old", "ls Old", "get Old/b.txt " + got, "rmcol Old", "quit",
	}, "\n"), "cadaver", server+"/dav/")
	if text, err := os.ReadFile(got); err != nil || !bytes.Equal(text, large) || strings.Contains(said, "failed") {
		t.Errorf("cadaver read %d bytes, %v, and said %s", len(text), err, said)
	}
}

// A lock holds at all nodes, also when the one that made it is gone.
func TestWebDAVLockOutlivesItsNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3)
		ana := m.Node(0).User("ana")
		var made httpapi.App
		nodetest.Eventually(t, "an app gets a password", func() (err error) {
			made, err = ana.AddApp(t.Context(), httpapi.NewApp{Name: "office", Files: true})
			return err
		})
		ask := func(node int, method, body string, want int, header ...string) *http.Response {
			t.Helper()
			req, err := http.NewRequestWithContext(t.Context(), method, m.Node(node).URL()+"/dav/letter.txt", strings.NewReader(body))
			if err != nil {
				t.Fatal(err)
			}
			req.SetBasicAuth("ana", made.Password)
			for i := 0; i < len(header); i += 2 {
				req.Header.Set(header[i], header[i+1])
			}
			res, err := simnet.Client(t).Do(req)
			if err != nil {
				t.Fatal(err)
			}
			if text := nodetest.Read(t, res.Body); res.StatusCode != want {
				t.Errorf("%s at node %d: %s, want %d: %s", method, node, res.Status, want, text)
			}
			return res
		}
		const lock = `<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>`
		ask(0, "PUT", "one", 201)
		token := ask(2, "LOCK", lock, 200).Header.Get("Lock-Token")
		ask(2, "PUT", "two", 423)
		ask(0, "PUT", "two", 423)
		m.Node(2).Kill()
		nodetest.Eventually(t, "the others agree without it", func() error {
			_, err := ana.AddPlaylist(t.Context(), httpapi.NewPlaylist{Name: "any"})
			return err
		})
		ask(0, "PUT", "two", 423)
		ask(1, "LOCK", lock, 423)
		ask(1, "PUT", "three", 412, "If", "("+strings.Replace(token, ":", ":0", 1)+")")
		ask(1, "PUT", "four", 204, "If", "("+token+")")
		ask(0, "UNLOCK", "", 204, "Lock-Token", token)
		ask(1, "PUT", "five", 204)
	})
}
