package cli

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// withToken returns a shell on another machine, with a token of the user.
func (s *shell) withToken(scope string) *shell {
	script := newShell(s.t)
	script.env.Token = strings.TrimSpace(s.ok("tokens", "add", scope, "--scope", scope))
	return script
}

func withoutSlots(_ int, cfg *node.Config) { cfg.Slots = -1 }

// freezing returns another address of nd. It freezes for good at the first request that matches
// pattern, after passing on at most 1 MB of the request and half of the response.
func freezing(t *testing.T, nd *nodetest.Node, pattern string) string {
	to, _ := url.Parse(nd.URL())
	proxy := httputil.NewSingleHostReverseProxy(to)
	proxy.Transport, proxy.ErrorHandler = simnet.Client(t).Transport, func(http.ResponseWriter, *http.Request, error) {}
	var frozen atomic.Bool
	mux := http.NewServeMux()
	mux.Handle("/", proxy)
	mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		frozen.Store(true)
		answer, cut := httptest.NewRecorder(), r.Clone(r.Context())
		cut.Body = io.NopCloser(io.LimitReader(r.Body, 1<<20))
		if proxy.ServeHTTP(answer, cut); r.Method == http.MethodGet {
			w.Write(answer.Body.Bytes()[:answer.Body.Len()/2])
			w.(http.Flusher).Flush()
		}
	})
	server := simnet.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !frozen.Load() {
			mux.ServeHTTP(w, r)
		}
		if frozen.Load() {
			<-t.Context().Done()
		}
	}))
	t.Cleanup(func() {
		if server.Close(); !frozen.Load() {
			t.Errorf("no request matched %s", pattern)
		}
	})
	return server.URL
}

func TestFailoverListsOfServers(t *testing.T) {
	for list, want := range map[string]string{
		"a:1, b:2/,a:1,":     "http://a:1 http://b:2",
		"b,https://a":        "https://b https://a",
		"https://a,http://b": "https://a http://b",
		"a,ftp://b":          "",
		" , ":                "",
	} {
		if got, err := checkServers(list); strings.Join(got, " ") != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v, want %q", list, got, err, want)
		}
	}
}

func TestFailoverWithAToken(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3)
		first, both := m.Node(0).URL(), m.Node(0).URL()+","+m.Node(1).URL()
		s := signUpAt(t, first)
		learned, fresh := s.withToken("read"), s.withToken("upload")
		learned.ok("ls", "-s", first)
		m.Node(0).Kill()
		learned.ok("ls", "-s", first)
		fresh.fails(exit.Unavailable, "no answer", "ls", "-s", first)
		fresh.ok("put", nodetest.File(t, "a.wav", tone(1, 440)), "-s", both)
		s.ok("share", "/a.wav", "-s", both) // it has its path at once
		if saved, err := os.ReadFile(filepath.Join(learned.env.ConfigDir, "nodes.json")); err != nil || bytes.Contains(saved, []byte(learned.env.Token)) {
			t.Errorf("nodes.json: %s, %v", saved, err)
		}
	})
}

func TestFailoverFromAFrozenNode(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1, withoutSlots).Node(0)
		at := func(pattern string) string { return freezing(t, nd, pattern) + "," + nd.URL() }
		user := signUpAt(t, at("GET /version"))
		s, long := user.withToken("everything"), tone(600, 440)
		s.ok("put", nodetest.File(t, "long.wav", long), "-s", at("PATCH /files/{id}"))
		s.ok("put", nodetest.File(t, "short.wav", tone(1, 220)), "-s", at("POST /files/"))
		if out, want := s.ok("ls", "-1", "-s", at("GET /media")), "long.wav\nshort.wav\n"; out != want {
			t.Errorf("the library has %q, want %q", out, want)
		}
		if out := s.ok("get", "long.wav", "-o", "-", "-s", at("GET /media/{id}")); out != string(long) {
			t.Errorf("got %d bytes, want %d", len(out), len(long))
		}
		s.fails(exit.Unavailable, "may have been made", "presets", "save", "car", "mp3", "-s", at("POST /presets"))
		s.ok("convert", "short.wav", "mp3", "-s", at("POST /convert"))
		jobs := strings.Split(strings.TrimSpace(user.ok("jobs")), "\n")[1:]
		if len(jobs) != 1 {
			t.Fatalf("got the jobs %q, want one", jobs)
		}
		job := strings.Fields(jobs[0])[0]
		s.ok("cancel", job, "-s", at("GET /version"))
		s.fails(exit.Failed, "canceled", "job", job, "--watch", "-s", at("GET /jobs/{id}"))
	})
}

func TestFailoverWaitsForABusyNode(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		var changes atomic.Int32
		busy := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodDelete {
				changes.Add(1)
				time.Sleep(2 * time.Minute)
			}
		})
		one, two := simnet.NewServer(t, busy), simnet.NewServer(t, busy)
		defer one.Close()
		defer two.Close()
		s := newShell(t)
		s.env.Token = "token"
		if s.ok("cancel", "job", "-s", one.URL+","+two.URL); changes.Load() != 1 {
			t.Errorf("got %d changes, want 1", changes.Load())
		}
	})
}

func TestFailoverSendsNoSessionToAnotherMesh(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		other := func() string {
			server := simnet.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get("Authorization") != "" {
					t.Errorf("%s has the session", r.URL)
				}
				io.WriteString(w, `{"mesh": "other"}`)
			}))
			t.Cleanup(server.Close)
			return server.URL
		}
		nd, saved, unknown := nodetest.New(t, 1).Node(0), other(), other()
		s := signUpAt(t, nd.URL()+","+saved)
		s.ok("ls", "-s", unknown+","+nd.URL())
		s.fails(exit.Unavailable, "not in the mesh", "ls", "-s", saved)
		list := nd.URL() + "," + unknown
		nd.Kill()
		s.fails(exit.Unavailable, "no answer", "ls", "-s", list)
	})
}

func TestWatchOutlastsARestartAndFailsForACanceledJob(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1, withoutSlots).Node(0)
		s := signUpAt(t, nd.URL())
		s.ok("put", nodetest.File(t, "a.wav", tone(1, 440)))
		done := make(chan struct{}, 2)
		wait := func(args ...string) {
			s.fails(exit.Failed, "was canceled", args...)
			done <- struct{}{}
		}
		go wait("convert", "a.wav", "mp3", "--wait")
		time.Sleep(time.Second)
		job := strings.Fields(strings.Split(s.ok("jobs"), "\n")[1])[0]
		go wait("job", job, "--watch")
		time.Sleep(time.Second)
		nd.Change(func(cfg *node.Config) { cfg.HTTP = strings.TrimPrefix(nd.URL(), "http://") })
		nd.Kill()
		time.Sleep(3 * time.Second)
		nd.Restart()
		s.ok("cancel", job)
		<-done
		<-done
	})
}

func TestFailoverSendsNoTokenToAnAddressThatCannotBeChecked(t *testing.T) {
	for name, mesh := range map[string]string{"the node does not name its mesh": "", "the address is in its mesh": "ours"} {
		t.Run(name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T) {
				var hasToken atomic.Bool
				second := simnet.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if r.Header.Get("Authorization") != "" {
						hasToken.Store(true)
					}
					if r.URL.Path == "/version" {
						io.WriteString(w, `{"mesh": "ours"}`)
						return
					}
					w.WriteHeader(http.StatusServiceUnavailable)
				}))
				defer second.Close()
				var requests atomic.Int32
				first := simnet.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
					if requests.Add(1) > 1 {
						w.WriteHeader(http.StatusServiceUnavailable)
						return
					}
					w.Header().Set(api.NodesHeader, second.URL)
					if mesh != "" {
						w.Header().Set(api.MeshHeader, mesh)
					}
					io.WriteString(w, "{}")
				}))
				defer first.Close()

				s := newShell(t)
				s.env.Token = "token"
				for range 2 {
					s.fails(exit.Unavailable, "", "play", "--print", "a.wav", "-s", first.URL)
				}
				if got, want := hasToken.Load(), mesh != ""; got != want {
					t.Errorf("the second address has the token: got %v, want %v", got, want)
				}
			})
		})
	}
}

func TestFailoverWithATokenIgnoresALoginToAnEarlierMesh(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		otherSecret := func(_ int, cfg *node.Config) { cfg.Secret = strings.Repeat("0123456789abcdef", 3) + "fedcba9876543210" }
		earlier, now := nodetest.New(t, 1, otherSecret).Node(0), nodetest.New(t, 1).Node(0)
		s, both := signUpAt(t, earlier.URL()), earlier.URL()+","+now.URL()
		s.env.Token = signUpAt(t, now.URL()).withToken("read").env.Token
		earlier.Kill()
		s.ok("ls", "-s", both)
	})
}
